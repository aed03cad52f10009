/** Two processes with one node id, as an id that is copied with the configuration makes them. Real processes. */
import { type MemberStatusView, type Why } from '@muster/contracts';
import { CoordinatorGroup, programOf, Service } from '@muster/test-cluster';
import { eventually } from '@muster/testing';

const INTERVAL_MS = '250';
const START_MS_MAX = 30_000;
const SECONDS_MS_MAX = 10_000;
const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

test('two processes with one node id are seen as two, and when the newer one leaves the older one is HEALTHY again within seconds, and back when it is killed', async () => {
  const group = await CoordinatorGroup.start({
    count: 1,
    isApart: false,
    env: { MUSTER_HEARTBEAT_INTERVAL_MS: INTERVAL_MS },
  });
  closers.push(() => group.stop());
  const { url } = await group.leader(START_MS_MAX);
  const start = (): Service => {
    const service = Service.start('copied', [programOf('cli'), 'node'], {
      MUSTER_NODE_ID: 'copied-1',
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: '0',
      MUSTER_BUS_URL: group.busUrl,
      MUSTER_CLUSTER_COORDINATORS: url,
      MUSTER_HEARTBEAT_INTERVAL_MS: INTERVAL_MS,
    });
    closers.push(() => service.stop('SIGKILL'));
    return service;
  };
  const get = async <T>(path: string): Promise<T> => (await (await fetch(`${url}${path}`)).json()) as T;
  const member = (): Promise<MemberStatusView> => get('/cluster/members/copied-1');

  start();
  const first = await eventually('the first is a member', member, ({ status }) => status === 'HEALTHY', START_MS_MAX);
  const second = start();
  const { doubled } = await eventually(
    'both are seen',
    () => get<Why>('/cluster/members/copied-1/why'),
    (why) => why.doubled?.isLive === true,
    START_MS_MAX,
  );
  const { httpUrl } = await member();
  expect(httpUrl).not.toBe(first.httpUrl);
  expect(doubled).toMatchObject({ older: { httpUrl: first.httpUrl }, newer: { httpUrl } });
  const listUpdates = async (): Promise<string[]> => {
    const { events } = await get<{ events: { data: { update?: string } }[] }>('/cluster/events?format=json&since=0');
    return events.flatMap(({ data }) => data.update ?? []);
  };
  // The event follows what the coordinator has seen, because it must be agreed first.
  const updates = await eventually('the event is listed', listUpdates, ({ length }) => length > 0, SECONDS_MS_MAX);
  expect(updates).toEqual([doubled?.detail]);
  expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/^cluster_node_ids_doubled_total(\{.*\})? 1$/m);
  expect(group.seats[0]?.output).toContain(doubled?.detail);

  await second.stop('SIGTERM');
  const again = await eventually(
    'the first has its place again',
    member,
    ({ status, httpUrl: at }) => status === 'HEALTHY' && at === first.httpUrl,
    SECONDS_MS_MAX,
  );
  expect(again.incarnation).toBeGreaterThan(first.incarnation);

  const third = start();
  await eventually('the third has the place', member, ({ httpUrl: at }) => at !== first.httpUrl, START_MS_MAX);
  await third.stop('SIGKILL');
  // The stabilisation period applies whichever process of the node failed.
  const { status } = await eventually(
    'the first is a member although the third was killed',
    member,
    ({ httpUrl: at }) => at === first.httpUrl,
    SECONDS_MS_MAX,
  );
  expect(status).toBe('JOINING');
});
