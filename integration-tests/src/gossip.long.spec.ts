/** A9: with the bus and all coordinators gone, a gateway of `npm start` goes on following its members. */
import type { ClusterStatus } from '@muster/contracts';
import { GATEWAY_PORT } from '../testing/free-offset.js';
import { StartedCluster } from '../testing/started-cluster.js';

const WAIT_MS = 90_000;
const COORDINATORS = ['coordinator-1', 'coordinator-2', 'coordinator-3'];
const cluster = new StartedCluster();

const urlOf = (port: number): string => `http://127.0.0.1:${port + cluster.portOffset}`;
const statusAt = (port: number): ClusterStatus =>
  JSON.parse(cluster.muster('status', '--json', '--url', urlOf(port)).out) as ClusterStatus;
const membersAt = (port: number): string =>
  Object.values(statusAt(port).membership)
    .map(({ nodeId, incarnation, status }) => `${nodeId} ${incarnation} ${status}`)
    .toSorted()
    .join();
const shows = (nodeId: string, status: string): Promise<void> =>
  cluster.eventually(
    `${nodeId} is ${status}`,
    () => statusAt(GATEWAY_PORT).membership[nodeId]?.status === status,
    WAIT_MS,
  );

/** Who answered twenty requests for a producer. */
async function answering(): Promise<string[]> {
  const names = new Set<string>();
  for (let request = 0; request < 20; request += 1) {
    const answer = await fetch(`${urlOf(GATEWAY_PORT)}/api/logs`, {
      method: 'POST',
      body: '{',
      headers: { 'content-type': 'application/json' },
    });
    await answer.arrayBuffer();
    // Without a bus a producer can take no record; it can refuse a broken one.
    expect(answer.status).toBe(400);
    names.add(answer.headers.get('x-muster-node') ?? 'nobody');
  }
  return [...names];
}

test('it routes around a member that is killed, to one that starts, and has the agreed view again later', async () => {
  for (const name of ['bus', ...COORDINATORS]) expect(cluster.muster('kill', name).code).toBe(0);
  await cluster.eventually('gossip counts', () => statusAt(GATEWAY_PORT).source === 'gossip', WAIT_MS);

  cluster.muster('kill', 'producer-1');
  await shows('producer-1', 'SUSPECT');
  expect(await answering()).toEqual(['producer-2']);

  // `muster start` waits until a producer is ready, which takes a bus.
  for (const name of ['bus', 'producer-1']) cluster.muster('start', name);
  await shows('producer-1', 'JOINING');
  cluster.muster('kill', 'producer-2');
  await shows('producer-2', 'SUSPECT');
  expect(await answering()).toEqual(['producer-1']);

  for (const name of COORDINATORS) cluster.muster('start', name);
  await shows('producer-2', 'DOWN');
  await cluster.eventually('there is one view', () => membersAt(GATEWAY_PORT) === membersAt(8081), WAIT_MS);
  await cluster.eventually('gossip counts no longer', () => statusAt(GATEWAY_PORT).source === undefined, WAIT_MS);
}, 600_000);
