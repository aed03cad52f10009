/** The record of a closed problem, in a group of three coordinators. */
import type { Problem } from '@muster/contracts';
import { until } from '@muster/testing';
import { CoordinatorTrio, type Place } from '../testing/coordinator-trio.js';

const closed = (name: string, severity: Problem['severity'], openedAtUnixMs: number): Problem => ({
  key: `service/${name}`,
  kind: 'down',
  severity,
  title: `${name} is down`,
  reason: 'It has crashed.',
  advice: '',
  nodeIds: [],
  memberCount: 1,
  openedAtUnixMs,
  closedAtUnixMs: openedAtUnixMs + 1000,
  timeline: [{ atUnixMs: openedAtUnixMs, kind: 'operator', text: 'Acknowledged by ada' }],
});

test('a problem opens after sixty later ones, at a leader that was away, and after restarts; without a majority nothing is denied', async () => {
  const trio = await CoordinatorTrio.start();
  try {
    const outage = closed('shop', 'critical', Date.now() - 7 * 86_400_000);
    const read = (at: Place, query = `key=service/shop&opened=${outage.openedAtUnixMs}`): Promise<Response> =>
      fetch(`${at.url}/cluster/problems/record?${query}`);
    const first = await trio.leader();
    await until('problems are agreed on', () => first.cluster.hasProblemState);
    const [away, other] = trio.others(first);
    await trio.end(away);
    const later = Array.from({ length: 60 }, (_, at) => closed(`web-${at}`, 'warning', Date.now() - 9000));
    const edits = [outage, ...later].map((problem) => ({ kind: 'close', problem }) as const);
    await first.cluster.propose({ kind: 'problems', term: first.cluster.leaderState().term, edits });
    expect(first.cluster.problemState.closed).not.toContainEqual(outage);
    expect(await (await read(first)).json()).toEqual(outage);

    const back = await trio.handOver(await trio.open(away.nodeId));
    await trio.end(first);
    const restarted = await trio.open(first.nodeId);
    await trio.leader();
    for (const place of [back, restarted]) expect(await (await read(place)).json()).toEqual(outage);
    await until(
      'an unknown problem is denied',
      async () => (await read(back, 'key=service/shop&opened=5')).status === 404,
    );
    expect((await read(back, 'key=shop')).status).toBe(400);

    await Promise.all([other, restarted].map((place) => trio.cutOff(place)));
    await until('the majority is lost', () => !back.cluster.status().hasQuorum);
    expect([(await read(back)).status, (await read(back, 'key=service/new')).status]).toEqual([200, 503]);
  } finally {
    await trio.close();
  }
}, 90_000);
