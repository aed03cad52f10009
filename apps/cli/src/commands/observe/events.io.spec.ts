/** `muster events` and `muster wait`, as they are typed. */
import { reasonFields } from '@muster/explain';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);

const member = (nodeId: string, service: string, zone: string, marks: readonly string[] = []): object => ({
  nodeId,
  service,
  zone,
  marks,
  ...reasonFields({ kind: 'text', text: 'silent' }),
});
const event = (index: number, data: object, type = 'io.muster.member.down.v1'): object => ({
  specversion: '1.0',
  id: `muster/1/${index}`,
  type,
  time: new Date(index * 1000).toISOString(),
  data,
});
const EVENTS = [
  event(1, { from: 'HEALTHY', to: 'DOWN', member: member('orders-1', 'orders', 'zone-a') }),
  event(2, { from: 'HEALTHY', to: 'SUSPECT', member: member('orders-2', 'orders', 'zone-b') }),
  event(3, { brake: { zone: 'zone-a', nodeIds: [] }, reason: 'many at once' }, 'io.muster.brake.engaged.v1'),
  event(4, {
    from: 'HEALTHY',
    to: 'HEALTHY',
    member: member('cart-1', 'cart', 'zone-a', ['draining']),
    update: 'drained by ada: new kernel',
    updateFacts: { kind: 'operator', action: 'drain', by: 'ada', comment: 'new kernel' },
  }),
];

/** A coordinator that gives two events a page. */
const coordinator = (): Promise<string> =>
  visit.serve(({ path }) => {
    const since = Number(/since=(\d+)/.exec(path)?.[1]);
    const events = EVENTS.slice(since, since + 2);
    return [200, { events, nextSince: since + events.length, missingUpToIndex: null }];
  });

test('events are told oldest first over all pages, as many as were asked for', async () => {
  const url = await coordinator();
  const { code, out } = await muster('events', '--url', url);
  expect(code).toBe(EXIT.ok);
  expect(out.trim().split('\n')).toEqual([
    expect.stringMatching(/orders-1 +HEALTHY → DOWN/),
    expect.stringMatching(/orders-2 +HEALTHY → SUSPECT/),
    expect.stringMatching(/zone-a +brake engaged/),
    expect.stringMatching(/cart-1 +draining +drained by ada: new kernel/),
  ]);
  expect((await muster('events', '--last', '1', '--json', '--url', url)).out).toBe(`${JSON.stringify(EVENTS[3])}\n`);
});

test.each([
  [
    ['--service', 'orders'],
    [1, 2],
  ],
  [
    ['--state', 'down', 'suspect'],
    [1, 2],
  ],
  [
    ['--zone', 'zone-a'],
    [1, 3, 4],
  ],
  [['--node', 'orders-2', '--zone', 'zone-b'], [2]],
])('%j leaves out all others', async (filter, indexes) => {
  const { out } = await muster('events', '--json', ...filter, '--url', await coordinator());
  const ids = out
    .trim()
    .split('\n')
    .map((line) => (JSON.parse(line) as { id: string }).id);
  expect(ids).toEqual(indexes.map((index) => `muster/1/${index}`));
});

test('a state that does not exist is a mistake of usage that lists the known ones', async () => {
  expect(await muster('events', '--state', 'DEAD')).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(/There are JOINING, HEALTHY/),
  });
});

/** Its members are HEALTHY from the third request on. */
async function recovering(): Promise<string> {
  let polls = 0;
  return visit.serve(() => {
    const status = ++polls < 3 ? 'JOINING' : 'HEALTHY';
    const membership = { 'orders-1': { nodeId: 'orders-1', service: 'orders', status, marks: [] } };
    return [200, { totalNodes: 1, healthyNodes: 1, hasQuorum: true, membership }];
  });
}

test('wait returns when all are HEALTHY, and says what is missing when the time is over', async () => {
  expect(await muster('wait', '--for', 'healthy', '--url', await recovering())).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/^The cluster is healthy, after \d/),
  });
  expect(await muster('wait', '--within', '0s', '--url', await recovering())).toMatchObject({
    code: EXIT.unhealthy,
    err: expect.stringMatching(/orders-1 is JOINING/),
  });
  const missing = await muster(
    'wait',
    '--service',
    'orders',
    '--count',
    '2',
    '--within',
    '1s',
    '--url',
    await recovering(),
  );
  expect(missing).toMatchObject({ code: EXIT.unhealthy, err: expect.stringMatching(/1 of 2 orders HEALTHY/) });
});
