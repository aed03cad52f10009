import { ALL_PARTS, partOf, partsOf } from '@muster/log-query';
import { eventually } from '@muster/testing';
import type { Report } from '../src/sharding/peers.js';
import { DATABASE_KINDS } from '../testing/databases.js';
import { Fleet } from '../testing/fleet.js';

const onServer = DATABASE_KINDS.includes('postgres') ? describe : describe.skip;

let fleet: Fleet;
beforeEach(async () => void (fleet = await new Fleet().open()));
afterEach(() => fleet.close());

const idsOf = (parts: readonly number[]): string[] => fleet.ids.filter((id) => parts.includes(partOf(id)));

/** Waits until each database has exactly its parts, and every record of them. */
async function untilPlaced(names: readonly string[]): Promise<void> {
  for (const name of names) {
    const parts = partsOf(name, names);
    await eventually(
      `${name} holds its parts`,
      () => fleet.get<Partial<Report>>(name, '/parts'),
      ({ complete }) => complete?.join() === parts.join(),
    );
    await fleet.untilCount(name, idsOf(parts).length, `/parts/count?parts=${parts.join()}`);
  }
}

onServer('a changing list of databases', () => {
  test('one database grows to five and loses two, with records that the bus no longer has', async () => {
    const five = ['a', 'b', 'c', 'd', 'e'];
    const urls = await Promise.all(five.map((name) => fleet.database(name === 'c' ? 'pglite' : 'postgres')));
    const start = (nodeId: string, names: readonly string[]) =>
      fleet.startNamed(nodeId, urls[five.indexOf(nodeId.charAt(0))] ?? '', names.join());
    await fleet.start('a', urls[0] ?? '');
    await fleet.publish(2500);
    await fleet.publishEvent(1);
    await fleet.untilCount('a');
    await eventually(
      'the event is stored',
      () => fleet.get<{ items: object[] }>('a', '/events'),
      ({ items }) => items.length === 1,
    );
    await fleet.emptyBus();

    for (const nodeId of [...five, 'd2']) await Promise.all([start(nodeId, five), fleet.publish(50)]);
    await untilPlaced(five);
    await fleet.untilStates('e', ...five.map(() => 'current'));
    expect(await fleet.list('e', '&consistency=quorum')).toEqual({ ids: fleet.ids, missing: [] });
    expect(await fleet.get('e', '/logs/count')).toEqual({ count: fleet.ids.length, missing: [] });
    expect(await fleet.get('e', `/parts/count?parts=${ALL_PARTS.join()}`)).toMatchObject({
      count: idsOf(partsOf('e', five)).length,
    });
    expect((await fleet.get('e', '/events'))['items']).toHaveLength(1);

    for (const name of ['a', 'b']) await fleet.stop(name);
    expect(await fleet.list('e')).toEqual({ ids: fleet.ids, missing: [] });
    await fleet.stop('c');
    const left = [...partsOf('d', five), ...partsOf('e', five)];
    const partial = await fleet.list('e');
    expect(partial.ids).toEqual(idsOf(left));
    expect(partial.missing[0]).toMatchObject({
      reason: 'unanswered',
      databases: ['a', 'b', 'c'],
      parts: ALL_PARTS.filter((part) => !left.includes(part)),
    });

    // d2 keeps the old list, and must store the parts that its database gains all the same.
    const three = five.slice(2);
    for (const name of three) await Promise.all([start(name, three), fleet.publish(50)]);
    await untilPlaced(three);
    await fleet.publish(300);
    await untilPlaced(three);
  });

  test('a database that was away for longer than the bus keeps records copies them from another', async () => {
    const [a, b] = [await fleet.database(), await fleet.database()];
    await fleet.startNamed('a', a, 'a,b');
    await fleet.startNamed('b', b, 'a,b');
    await fleet.publish(100);
    await untilPlaced(['a', 'b']);
    await fleet.stop('b');
    await fleet.publish(100);
    await fleet.untilCount('a');
    await fleet.emptyBus();
    await fleet.startNamed('b', b, 'a,b');
    await untilPlaced(['a', 'b']);
    await fleet.untilStates('a', 'current', 'current');

    await fleet.startNamed('b2', await fleet.database(), 'a,b');
    await fleet.untilStates('a', 'current', 'conflict');
    await fleet.startNamed('b2', a, 'a,b');
    const readiness = async () => JSON.stringify(await fleet.get('b2', '/health/ready'));
    await eventually('the wrong name is reported', readiness, (text) =>
      text.includes('database.url leads to the database'),
    );
    // It must not keep partitions from the real consumer of b.
    await fleet.publish(100);
    await untilPlaced(['a', 'b']);
  });
});
