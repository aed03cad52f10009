/** Consumers of one group on the embedded bus, with one database or with one each. */
import { until } from '@muster/testing';
import type { ConsumerStats } from '../src/stats/consumer-state.js';
import { DATABASE_KINDS } from '../testing/databases.js';
import { Fleet } from '../testing/fleet.js';

let fleet: Fleet;
beforeEach(async () => void (fleet = await new Fleet().open()));
afterEach(() => fleet.close(), 60_000);

const read = async <T>(nodeId: string, path: string): Promise<T> =>
  (await (await fetch(fleet.url(nodeId) + path)).json()) as T;
const partitionsOf = async (nodeId: string): Promise<number> =>
  (await read<ConsumerStats>(nodeId, '/stats')).partitions.length;
const untilStored = (nodeId: string, count: number) =>
  until(
    `${nodeId} has ${count}`,
    async () => (await read<{ count: number }>(nodeId, '/logs/count')).count === count,
    60_000,
  );

test('one with another database stays out, and takes over with all records once the group has stopped', async () => {
  await fleet.start('first', await fleet.database('pglite'));
  await fleet.publish(50);
  await untilStored('first', 50);
  const other = await fleet.database('pglite');
  await fleet.start('second', other);
  const isRefused = async () =>
    JSON.stringify(await read('second', '/health/ready')).includes('another database than first');
  await until('it is refused', isRefused, 60_000);
  await fleet.publish(50);
  await untilStored('first', 100);
  expect(await partitionsOf('second')).toBe(0);
  for (const path of ['/logs', '/logs/count', '/logs/tail', '/events', '/history/services', '/backup'])
    expect(await read('second', path)).toMatchObject({
      statusCode: 503,
      message: expect.stringContaining('database.url'),
    });

  await fleet.stop('first');
  await fleet.start('second', other);
  await untilStored('second', 100);
}, 180_000);

if (DATABASE_KINDS.includes('postgres'))
  test('two with one database share the partitions', async () => {
    const url = await fleet.database();
    await fleet.start('first', url);
    await fleet.start('second', url);
    await until(
      'both hold some',
      async () => (await partitionsOf('first')) > 0 && (await partitionsOf('second')) > 0,
      60_000,
    );
    await fleet.publish(50);
    await untilStored('second', 50);
    expect((await partitionsOf('first')) + (await partitionsOf('second'))).toBe(13);
  }, 120_000);
