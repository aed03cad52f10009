import { ALL_PARTS } from '@muster/log-query';
import { Cable, eventually } from '@muster/testing';
import { DATABASE_KINDS } from '../testing/databases.js';
import { Fleet } from '../testing/fleet.js';

const onServer = DATABASE_KINDS.includes('postgres') ? describe : describe.skip;
const OWN_COUNT = `/parts/count?parts=${ALL_PARTS.join()}`;

let fleet: Fleet;
const cables: Cable[] = [];
beforeEach(async () => void (fleet = await new Fleet().open()));
afterEach(async () => {
  for (const cable of cables.splice(0)) cable.cut();
  await fleet.close();
});

/** Another address of the same database. */
async function cabled(url: string): Promise<string> {
  const cable = new Cable(new URL(url));
  cables.push(cable);
  await cable.mend();
  return Object.assign(new URL(url), { host: `127.0.0.1:${cable.port}` }).href;
}

onServer('several databases', () => {
  test('with one database of three lost, every consumer still returns every record', async () => {
    const names = ['a', 'b', 'c'];
    for (const name of names) await fleet.startNamed(name, await cabled(await fleet.database()), 'a,b,c');
    await fleet.publish(200);
    for (const name of names) await fleet.untilStates(name, 'current', 'current', 'current');

    cables[0]?.cut();
    const marked = await fleet.publish(10, { attributes: { orderId: 'A-4711', paid: true } });
    await fleet.publish(90, { attributes: { paid: true } });
    for (const name of ['b', 'c']) await fleet.untilCount(name, 300, OWN_COUNT);
    // On a slow machine, an answer may be marked as behind until the next reports arrive.
    const listed = (name: string, query: string) =>
      eventually(
        'no part is missing',
        () => fleet.list(name, query),
        ({ missing }) => missing.length === 0,
      );
    for (const name of names) {
      expect((await listed(name, '')).ids).toEqual(fleet.ids);
      expect((await listed(name, '&consistency=quorum')).ids).toEqual(fleet.ids);
      expect(await fleet.get(name, '/logs/count?consistency=quorum')).toMatchObject({ count: 300 });
      expect((await listed(name, '&attribute=paid=true&attribute=orderId=A-4711')).ids.toSorted()).toEqual(marked);
    }

    expect(await fleet.get('a', '/logs/count?from=0&to=9000-01-01&steps=2')).toMatchObject({
      count: 300,
      counts: [300, 0],
    });

    cables[1]?.cut();
    expect(await fleet.get('a', '/logs/count?consistency=quorum')).toMatchObject({
      count: 300,
      missing: [{ databases: names, parts: ALL_PARTS }],
    });
    cables[2]?.cut();
    expect(await fleet.get('a', '/logs')).toMatchObject({ code: 'DATABASE_DOWN' });
  });

  test('consumers that reach one database by different addresses answer as before', async () => {
    const url = await fleet.database();
    await fleet.start('one', url);
    await fleet.start('other', await cabled(url));
    await fleet.publish(100);
    await fleet.untilCount('one');
    await fleet.untilCount('other');
    expect(await fleet.get('other', '/logs/count?consistency=quorum')).toEqual({ count: 100 });
    expect(Object.keys(await fleet.get('one', '/logs'))).toEqual(['items', 'nextCursor']);
    expect(await fleet.get('one', '/logs?consistency=all')).toMatchObject({
      message: 'consistency: is "all": must be one or quorum',
    });
  });
});
