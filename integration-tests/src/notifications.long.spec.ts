/**
 * Real coordinators tell of a lost zone once, of a rollout never, and go on telling while their leaders are killed.
 *
 * @minutes 7
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { membersOfZone, NotifyingCluster, Service } from '@muster/test-cluster';
import { eventually, freePort, Inbox, until } from '@muster/testing';
import { parse } from 'yaml';
import { repositoryFile } from './repository.js';

const TEST_MS = 300_000;
const HASTY = { MUSTER_PROBLEMS_CLOSE_AFTER_MS: '0', MUSTER_STABILISATION_PERIOD_MS: '0' };
const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
}, 60_000);

async function started(env: Record<string, string>): Promise<NotifyingCluster> {
  const cluster = await NotifyingCluster.start(env);
  opened.push(() => cluster.stop());
  return cluster;
}

test(
  'a rollout says nothing; a zone of 100 members is one message when it dies and one when it is back, also without the bus',
  async () => {
    const cluster = await started({ ...HASTY, MUSTER_PROBLEMS_GRACE_MS: '600000' });
    await cluster.rollOut(await cluster.gather(membersOfZone('zone-a', 3)));
    const { child, members } = await cluster.gather(membersOfZone('zone-b', 100));
    child.kill('SIGKILL');
    expect((await cluster.untilNotified('opened', 'zone/zone-b')).title).toBe('All 100 members of zone-b are down');
    await cluster.gather(members);
    await cluster.untilNotified('closed', 'zone/zone-b');
    // Without a wait before closings, even the moment in which the zone only recovers counts as a lasting improvement.
    const changes = cluster.messages.map((told) =>
      told.map(({ key, change, improved }) => `${improved ? 'improved' : change} ${key}`).join(),
    );
    expect(changes.join(', ')).toMatch(/^opened zone\/zone-b, (improved zone\/zone-b, )?closed zone\/zone-b$/);
    cluster.group.pauseBus();
    opened.push(() => cluster.group.resumeBus());
    expect((await cluster.untilNotified('opened', 'cluster/bus')).severity).toBe('critical');
  },
  TEST_MS,
);

test(
  'killed leaders lose no opening and no closing, and the last coordinator tells that it is alone',
  async () => {
    const cluster = await started({ ...HASTY, MUSTER_NOTIFY_WAIT_MS: '0' });
    const crowd = await cluster.gather(membersOfZone('zone-a', 4));
    for (const { nodeId, service } of crowd.members) {
      crowd.send({ kind: 'fail', nodeId });
      await cluster.killLeader();
      await cluster.untilNotified('opened', `service/${service}`);
      crowd.send({ kind: 'recover', nodeId });
    }
    for (const { service } of crowd.members) await cluster.untilNotified('closed', `service/${service}`);
    expect(cluster.needlessRepeats).toEqual([]);
    const [last, ...others] = cluster.group.seats;
    for (const seat of others) await seat.stop('SIGKILL');
    expect((await cluster.untilNotified('opened', 'cluster/majority')).title).toContain(last?.nodeId);
    await cluster.group.startAll();
    await cluster.untilNotified('closed', 'cluster/majority');
  },
  TEST_MS,
);

test(
  'the last coordinator closes the loss of the majority also after it was killed',
  async () => {
    const cluster = await started({ ...HASTY, MUSTER_NOTIFY_WAIT_MS: '0' });
    const [last, ...others] = cluster.group.seats;
    for (const seat of others) await seat.stop('SIGKILL');
    const { openedAtUnixMs } = await cluster.untilNotified('opened', 'cluster/majority');
    await last?.stop('SIGKILL');
    await cluster.group.startAll();
    expect(await cluster.untilNotified('closed', 'cluster/majority')).toMatchObject({ openedAtUnixMs });
  },
  TEST_MS,
);

test(
  'a coordinator that was frozen blames neither the majority nor its disk',
  async () => {
    const cluster = await started(HASTY);
    await cluster.untilAll(cluster.group.seats, 'HEALTHY');
    const frozen = await cluster.group.leader(TEST_MS);
    frozen.pause();
    await cluster.untilNotified('opened', 'service/coordinator');
    frozen.resume();
    await cluster.untilNotified('closed', 'service/coordinator');
    expect(cluster.messages.flat().filter(({ key }) => key !== 'service/coordinator')).toEqual([]);
  },
  TEST_MS,
);

test(
  'a leader that is killed between sending and recording is repeated under the same id',
  async () => {
    const cluster = await started({ ...HASTY, MUSTER_NOTIFY_WAIT_MS: '0' });
    const crowd = await cluster.gather(membersOfZone('zone-a', 1));
    const leader = await cluster.group.leader(TEST_MS);
    const mute = { key: 'service/coordinator', forMs: TEST_MS };
    await fetch(`${leader.url}/cluster/problems/mute`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(mute),
    });
    cluster.inbox.answer = (response) => (cluster.inbox.received.length === 1 ? leader.kill() : response.end());
    crowd.send({ kind: 'fail', nodeId: 'zone-a-0' });
    const again = await until('the next leader tells it', () => cluster.inbox.received[1], 60_000);
    expect(again.headers['webhook-id']).toBe(cluster.inbox.received[0]?.headers['webhook-id']);
  },
  TEST_MS,
);

type Alert = { status: string; labels: Record<string, string>; annotations: Record<string, string> };
type Group = { groupKey: string; receiver: string; status: string; alerts: Alert[] };
const AT_ONCE = { group_wait: '0s', group_interval: '1s' };

/** Starts a cluster that sends to a real Alertmanager. `configure` gets the address of the pager behind it. */
async function startedWithAlertmanager(configure: (pagerUrl: string) => object, env: Record<string, string> = {}) {
  const [pager, port] = [await Inbox.open(), await freePort()];
  const folder = mkdtempSync(join(tmpdir(), 'muster-alertmanager-'));
  opened.push(
    () => rmSync(folder, { recursive: true }),
    () => pager.close(),
  );
  writeFileSync(join(folder, 'config.yml'), JSON.stringify(configure(pager.url)));
  const flags = [
    `--config.file=${folder}/config.yml`,
    `--storage.path=${folder}`,
    `--web.listen-address=127.0.0.1:${port}`,
    '--cluster.listen-address=',
  ];
  const alertmanager = Service.run('alertmanager', 'prometheus-alertmanager', flags, {});
  opened.push(() => alertmanager.stop());
  const url = `http://127.0.0.1:${port}`;
  const cluster = await started({ ...HASTY, ...env, MUSTER_NOTIFY_WAIT_MS: '0', MUSTER_NOTIFY_ALERTMANAGER_URL: url });
  return { cluster, pager };
}

/** kube-prometheus's default inhibition, and one route for each namespace, as the operator makes it of an AlertmanagerConfig. */
function configureAsOnKubernetes(url: string): object {
  const nameReceiver = (namespace: string): string => `${namespace}/alerts/pager`;
  const namespaces = ['shop', 'finance', 'muster'];
  const equal = ['namespace', 'alertname'];
  const routes = namespaces.map((namespace) => ({
    receiver: nameReceiver(namespace),
    matchers: [`namespace="${namespace}"`, ...(namespace === 'finance' ? ['team="payroll"'] : [])],
    continue: true,
  }));
  return {
    route: { receiver: 'null', group_by: ['namespace'], ...AT_ONCE, routes },
    receivers: [
      { name: 'null' },
      ...namespaces.map((name) => ({ name: nameReceiver(name), webhook_configs: [{ url }] })),
    ],
    inhibit_rules: [
      { source_matchers: ['severity = critical'], target_matchers: ['severity =~ warning|info'], equal },
      { source_matchers: ['severity = warning'], target_matchers: ['severity = info'], equal },
    ],
  };
}

test(
  'behind the Alertmanager of kube-prometheus, each namespace hears of its own problems, also during the outage of another',
  async () => {
    const { cluster, pager } = await startedWithAlertmanager(configureAsOnKubernetes, {
      MUSTER_NODE_TAGS: 'namespace=muster',
    });
    const shop = await cluster.gather([
      { nodeId: 'tills-1', service: 'tills', zone: 'zone-a', tags: { namespace: 'shop' } },
    ]);
    const tags = { namespace: 'finance', team: 'payroll' };
    const crowd = await cluster.gather(
      [1, 2].map((at) => ({ nodeId: `wages-${at}`, service: 'wages', zone: 'zone-a', tags })),
    );
    const listHeard = (): string[] =>
      pager.received
        .map(({ text }) => JSON.parse(text) as Group)
        .flatMap(({ receiver, alerts }) =>
          alerts.map(
            ({ status, labels }) =>
              `${receiver.split('/')[0]}: ${labels['problem'] ?? labels['alertname']} ${labels['severity']} ${status}`,
          ),
        );
    const untilHeard = (line: string): Promise<unknown> =>
      eventually(line, listHeard, (heard) => heard.includes(line), 60_000);
    // The two faults differ, because two services that fail the same check would be one problem.
    shop.child.kill('SIGKILL');
    await untilHeard('shop: service/tills critical firing');
    crowd.send({ kind: 'fail', nodeId: 'wages-1' });
    await untilHeard('finance: service/wages warning firing');
    crowd.send({ kind: 'recover', nodeId: 'wages-1' });
    await cluster.gather(shop.members);
    await untilHeard('shop: service/tills critical resolved');
    await untilHeard('finance: service/wages warning resolved');
    await fetch(`${cluster.group.urls[0]}/cluster/notifications/test`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    });
    await untilHeard('muster: MusterTrial warning firing');
    expect(listHeard().filter((line) => /^shop.*wages|^finance.*tills|^muster: service/.test(line))).toEqual([]);
  },
  TEST_MS,
);

test(
  'the real Alertmanager passes a problem on, replaces it when it worsens, pages for a relapse, and resolves it',
  async () => {
    const shipped = parse(readFileSync(repositoryFile('docker/full/alertmanager.yml'), 'utf8')) as { route: object };
    const { cluster, pager } = await startedWithAlertmanager((url) => ({
      route: { ...shipped.route, receiver: 'pager', ...AT_ONCE },
      receivers: [{ name: 'pager', webhook_configs: [{ url }] }],
    }));
    const crowd = await cluster.gather([1, 2].map((at) => ({ nodeId: `web-${at}`, service: 'web', zone: 'zone-a' })));
    const groups = (): Group[] => pager.received.map(({ text }) => JSON.parse(text) as Group);
    const paged = (status: string, labels: Record<string, string>): Promise<Alert> =>
      until(`${status} ${JSON.stringify(labels)}`, () =>
        groups()
          .flatMap(({ alerts }) => alerts)
          .find(
            (one) =>
              one.status === status && Object.entries(labels).every(([name, value]) => one.labels[name] === value),
          ),
      );
    crowd.send({ kind: 'fail', nodeId: 'web-1' });
    expect((await paged('firing', { service: 'web', severity: 'warning' })).annotations).toMatchObject({
      summary: 'web-1 is failing a critical health check',
      description: expect.stringContaining('database: refused'),
    });
    crowd.send({ kind: 'fail', nodeId: 'web-2' });
    await paged('firing', { service: 'web', severity: 'critical' });
    await paged('resolved', { service: 'web', severity: 'warning' });
    crowd.send({ kind: 'recover', nodeId: 'web-2' });
    await paged('resolved', { service: 'web', severity: 'critical' });
    crowd.send({ kind: 'fail', nodeId: 'web-2' });
    const relapse = await until(
      'the relapse is passed on',
      () =>
        groups().findIndex(({ alerts }) => alerts.some(({ labels }) => labels['page'] !== undefined)) + 1 || undefined,
    );
    // A pager opens an incident only for a group that it does not know as open.
    const keys = groups().map(({ groupKey }) => groupKey);
    expect(keys.slice(0, relapse - 1)).not.toContain(keys[relapse - 1]);
    for (const { nodeId } of crowd.members) crowd.send({ kind: 'recover', nodeId });
    await until('every group is resolved', () =>
      [...new Map(groups().map(({ groupKey, status }) => [groupKey, status])).values()].every(
        (it) => it === 'resolved',
      ),
    );
    await fetch(`${cluster.group.urls[0]}/cluster/notifications/test`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    });
    await paged('firing', { alertname: 'MusterTrial' });
  },
  TEST_MS,
);
