/** The Helm chart as `helm template` renders it, and the scripts of its pods. `npm run drill:kubernetes` runs it. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, Inbox, TestProcess, until } from '@muster/testing';
import type { Deployment } from 'kubernetes-types/apps/v1.js';
import type { Job } from 'kubernetes-types/batch/v1.js';
import type { PodSpec, PodTemplateSpec } from 'kubernetes-types/core/v1.js';
import type { NetworkPolicy } from 'kubernetes-types/networking/v1.js';
import { parse, parseAllDocuments } from 'yaml';
import { schemaErrors } from '../testing/kubernetes-schemas.js';
import { repositoryFile } from './repository.js';

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Record<string, string> };
  readonly data?: Record<string, string>;
  readonly spec?: object;
}

const read = (path: string): string => readFileSync(repositoryFile(path), 'utf8');

function render(values: object, release = 'muster'): Resource[] {
  const args = ['template', release, repositoryFile('kubernetes/chart'), '--values', '-'];
  const { stdout, stderr, status, error } = spawnSync('helm', args, {
    input: JSON.stringify(values),
    encoding: 'utf8',
    timeout: 60_000,
  });
  if (error !== undefined) throw new Error(`these tests need helm on the PATH: ${error.message}`);
  if (status !== 0) throw new Error(stderr);
  return parseAllDocuments(stdout).flatMap((document) => (document.toJS() as Resource | null) ?? []);
}

function find(all: readonly Resource[], kind: string, name: string): Resource {
  const found = all.find((one) => one.kind === kind && one.metadata.name === name);
  if (found === undefined) throw new Error(`there is no ${kind} ${name}`);
  return found;
}

const templates = (all: readonly Resource[]): Record<string, PodTemplateSpec | undefined> =>
  Object.fromEntries(
    all
      .filter(({ apiVersion }) => apiVersion === 'apps/v1')
      .map((one) => [one.metadata.name, (one as Deployment).spec?.template]),
  );
const decoded = (secret: Resource, key: string): string => Buffer.from(secret.data?.[key] ?? '', 'base64').toString();

/** `SECRET/KEY` of all that a pod cannot start without. */
function secretsOf({ containers, volumes = [] }: PodSpec): string[] {
  const variables = containers.flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []));
  const files = volumes.flatMap(({ projected }) => projected?.sources ?? []).flatMap(({ secret }) => secret ?? []);
  return [
    ...variables.filter(({ optional }) => optional !== true).map(({ name, key }) => `${name}/${key}`),
    ...files.flatMap(({ name, items = [] }) => items.map(({ key }) => `${name}/${key}`)),
  ];
}

const isHook = ({ metadata }: Resource): boolean =>
  metadata.annotations?.['helm.sh/hook']?.startsWith('pre-install,pre-upgrade') === true;

/** Runs the command of the Job against a stand-in for the API server, and returns the Secret that it writes. */
async function secretAfterJob(all: Resource[], stored?: Resource, status = stored ? 200 : 404): Promise<Resource> {
  const job = all.find(({ kind }) => kind === 'Job') as Job;
  const { command = [], env = [] } = job.spec?.template.spec?.containers[0] ?? {};
  const [api, folder] = [await Inbox.open(), mkdtempSync(join(tmpdir(), 'muster-job-'))];
  try {
    writeFileSync(join(folder, 'token'), 'of-the-account');
    api.answer = (response) =>
      response.writeHead(response.req.method === 'GET' ? status : 200).end(JSON.stringify(stored ?? {}));
    const { SECRET, TOKENS } = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    const variables = { SECRET, TOKENS, API_URL: api.url, API_FOLDER: folder, NAMESPACE: 'ops' };
    const pod = new TestProcess(process.execPath, command.slice(1), { env: variables });
    if (!(await pod.succeeds(30_000))) throw new Error(pod.output);
    const written = api.at(`/api/v1/namespaces/ops/secrets${stored ? '/muster' : ''}`).at(-1);
    return JSON.parse(written?.text ?? '') as Resource;
  } finally {
    await api.close();
    rmSync(folder, { recursive: true });
  }
}

const EVERYTHING = {
  producer: { enabled: true, nodeSelector: { pool: 'system' }, podAnnotations: { a: 'b' }, podLabels: { c: 'd' } },
  consumer: { enabled: true, extraEnv: [{ name: 'MUSTER_NODE_ZONE', value: 'rack-7' }] },
  gateway: { routes: [{ prefix: '/shop', service: 'shop', allow: 'anyone' }] },
  kafka: {
    brokers: ['a:9093', 'b:9093'],
    tls: { enabled: true, caSecret: 'theirs-ca', clientSecret: 'theirs-client' },
    sasl: { mechanism: 'scram-sha-512', username: 'muster', password: 'hidden-1' },
  },
  redis: { url: 'redis://:hidden-2@redis:6379' },
  database: { url: 'postgres://muster:hidden-3@postgres/muster' },
  notifications: {
    slackUrl: 'https://slack.example/hidden-4',
    webhookSecret: 'whsec_hidden-5',
    smtpUrl: 'smtp://muster@mail.example',
    smtpPassword: 'hidden-6',
    emailFrom: 'muster@example.com',
    receivers: { pay: { team: ['pay'], emailTo: 'pay@example.com', slackUrl: 'https://slack.example/hidden-7?a&b' } },
    existingSecret: 'theirs',
  },
  secrets: { tokens: { agent: null, billing: 'agent,service:billing' } },
  config: { access: { openPosts: true }, reap: { afterMs: 86_400_000 } },
  image: { pullSecrets: ['registry'] },
  zoneFromNode: true,
  priority: { className: 'muster', create: true },
  ingress: { enabled: true, host: 'muster.example', className: 'nginx', tlsSecret: 'muster-tls' },
  networkPolicy: { enabled: true, monitoring: [{ namespaceSelector: { matchLabels: { team: 'monitoring' } } }] },
  monitoring: { podMonitor: { enabled: true }, prometheusRule: { enabled: true }, dashboards: { enabled: true } },
};
const trial = render({});
const everything = render(EVERYTHING);

test('every resource of Kubernetes itself fits its schema', () => {
  const builtIn = [...trial, ...everything].filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.'));
  expect(schemaErrors(builtIn)).toEqual([]);
});

test('the PodMonitor sends the token for metrics, unless they are open', () => {
  const monitorOf = (values: object): string =>
    JSON.stringify(find(render({ ...values, monitoring: { podMonitor: { enabled: true } } }), 'PodMonitor', 'muster'));
  expect(monitorOf({})).toContain('"authorization":{"credentials":{"name":"muster","key":"metrics-token"}}');
  expect(monitorOf({ secrets: { existingSecret: 'mine' } })).toContain('"name":"mine"');
  expect(monitorOf({ config: { access: { openMetrics: true } } })).not.toContain('authorization');
});

test.each([false, true])('only coordinators may get pods, and only where named (zoneFromNode: %s)', (zoneFromNode) => {
  const all = render({ zoneFromNode, podFacts: { namespaces: ['shop', '123'] } });
  const ofKind = (wanted: string): Resource[] =>
    all.filter((resource) => resource.kind === wanted && !isHook(resource));
  const inBoth = (more: object): object[] => ['shop', '123'].map((namespace) => ({ metadata: { namespace }, ...more }));
  const account = { name: find(all, 'ServiceAccount', 'muster-coordinator').metadata.name };
  expect(schemaErrors(all)).toEqual([]);
  expect(ofKind('Role')).toMatchObject(inBoth({ rules: [{ resources: ['pods'], verbs: ['get'] }] }));
  expect(ofKind('RoleBinding')).toMatchObject(inBoth({ subjects: [account] }));
  expect(ofKind('ClusterRoleBinding')).toMatchObject(zoneFromNode ? [{ subjects: [{}, account] }] : []);
  const withToken = [...Object.values(templates(all)), ...Object.values(templates(trial))]
    .flatMap((one) => one?.spec ?? [])
    .filter(({ containers }) => containers[0]?.volumeMounts?.some(({ name }) => name === 'api'));
  expect(withToken).toMatchObject([{ serviceAccountName: account.name }]);
  expect(withToken[0]?.volumes?.filter(({ name }) => name === 'api')).toHaveLength(1);
  expect(withToken[0]?.containers[0]?.env).toContainEqual({ name: 'MUSTER_POD_FACTS_NAMESPACES', value: 'shop,123' });
});

test('a trial brings its own Kafka and Redis, and an installation that names them does not', () => {
  const names = (all: Resource[]): string[] =>
    Object.keys(templates(all))
      .map((name) => name.replace('muster-', ''))
      .toSorted();
  expect(names(trial)).toEqual(['coordinator', 'gateway', 'kafka', 'redis']);
  expect(names(everything)).toEqual(['consumer', 'coordinator', 'gateway', 'producer']);
  expect(find(everything, 'ConfigMap', 'muster').data?.['KAFKA_BROKERS']).toBe('a:9093,b:9093');
});

test.each([
  ['a trial', trial],
  ['everything', everything],
])('in %s, pods set only variables that exist, and need only secrets that exist', async (_, all) => {
  const pods = Object.values(templates(all)).flatMap((template) => template?.spec ?? []);
  const variables = pods.flatMap(({ containers }) => containers[0]?.env ?? []).map(({ name }) => name);
  const reference = read('docs/reference/configuration.md');
  expect(variables.filter((name) => name.startsWith('MUSTER_') && !reference.includes(`\`${name}\``))).toEqual([]);
  const made = [...all, await secretAfterJob(all)]
    .filter(({ kind }) => kind === 'Secret')
    .flatMap(({ metadata, data = {} }) => Object.keys(data).map((key) => `${metadata.name}/${key}`));
  const needed = pods.flatMap(secretsOf);
  expect(needed).toContain('muster/cluster-secret');
  expect(needed.filter((key) => !made.includes(key) && !key.startsWith('theirs'))).toEqual([]);
});

test('passwords and addresses of receivers are in Secrets alone, and only coordinators get the secret of the cluster', () => {
  expect(JSON.stringify(everything)).not.toContain('hidden');
  expect(decoded(find(everything, 'Secret', 'muster-values'), 'slack-url')).toBe('https://slack.example/hidden-4');
  const holders = (key: string): string[] =>
    Object.entries(templates(everything)).flatMap(([name, pod]) =>
      pod?.spec && secretsOf(pod.spec).includes(key) ? name : [],
    );
  expect(holders('muster-values/slack-url')).toEqual(['muster-coordinator']);
  expect(holders('muster/cluster-secret')).toEqual(['muster-coordinator']);
});

test('only the container that reads the zone gets a token for the API server', () => {
  for (const pod of Object.values(templates(everything))) {
    const { initContainers = [], containers = [], automountServiceAccountToken } = pod?.spec ?? {};
    const holders = [...initContainers, ...containers].filter((one) =>
      one.volumeMounts?.some(({ name }) => name === 'api'),
    );
    expect([automountServiceAccountToken, holders.map(({ name }) => name)]).toEqual([false, ['zone']]);
  }
});

describe('the Job that makes the Secret', () => {
  test('is the same at every rendering, and is done before any other resource exists', () => {
    expect(render(EVERYTHING)).toEqual(everything);
    const own = everything.filter(({ metadata }) => metadata.name.startsWith('muster-secret'));
    expect(own.map(({ kind }) => kind).toSorted()).toEqual(['Job', 'Role', 'RoleBinding', 'ServiceAccount']);
    expect(everything.filter(isHook)).toEqual(own);
    expect(JSON.stringify(own)).not.toContain('priorityClassName');
  });

  test('gives each token its line among the roles, and no two installations the same one', async () => {
    const secret = await secretAfterJob(everything);
    expect(decoded(secret, 'roles')).toContain(`agent,service:billing ${decoded(secret, 'billing-token')}\n`);
    expect(decoded(secret, 'roles').split('\n')).toContain(`metrics ${decoded(secret, 'metrics-token')}`);
    expect(decoded(secret, 'roles')).not.toMatch(/^agent /m);
    expect(decoded(secret, 'operator-token')).not.toBe(decoded(await secretAfterJob(trial), 'operator-token'));
  });

  test('keeps every value, adds what is missing, and withdraws a token that is no longer listed', async () => {
    const first = await secretAfterJob(trial);
    const { 'metrics-token': _metrics, 'agent-token': agent = '', roles = '', ...rest } = first.data ?? {};
    const kept = { ...rest, 'their-token': Buffer.from('by hand').toString('base64') };
    const second = await secretAfterJob(everything, { ...first, data: { ...kept, roles, 'agent-token': agent } });
    const made = expect.any(String);
    expect(second.data).toEqual({ ...kept, roles: made, 'metrics-token': made, 'billing-token': made });
    expect(await secretAfterJob(everything, second)).toEqual(second);
  });

  test('writes nothing if it cannot read the Secret', async () => {
    await expect(secretAfterJob(trial, undefined, 500)).rejects.toThrow(/GET .* answered with 500/);
  });
});

test('with a Secret of your own, every rendering is the same, and all names follow the release', () => {
  const values = { secrets: { existingSecret: 'theirs' }, coordinator: { replicas: 1 } };
  const all = render(values, 'blue');
  expect(render(values, 'blue')).toEqual(all);
  expect(
    all.filter(({ kind, metadata }) => ['Secret', 'Job'].includes(kind) || !metadata.name.startsWith('blue')),
  ).toEqual([]);
  expect(find(all, 'ConfigMap', 'blue').data).toEqual({
    MUSTER_CLUSTER_COORDINATORS: 'http://blue-coordinator-0.blue-coordinator:8081',
    KAFKA_BROKERS: 'blue-kafka:9092',
  });
});

test('named receivers are kept in the Secret as JSON', () => {
  const stored = find(everything, 'Secret', 'muster-values').data?.['receivers'] ?? '';
  expect(parse(Buffer.from(stored, 'base64').toString())).toEqual(EVERYTHING.notifications.receivers);
});

test('an Ingress names the page and trusts no proxy unasked, and `config` and `extraEnv` have the last word', () => {
  expect(parse(find(everything, 'ConfigMap', 'muster-files').data?.['muster.yaml'] ?? '')).toEqual({
    access: { openPosts: true },
    http: { names: ['muster.example'] },
    notify: { pageUrl: 'https://muster.example' },
    reap: { afterMs: 86_400_000 },
  });
  const env = templates(everything)['muster-consumer']?.spec?.containers[0]?.env ?? [];
  expect(env.filter(({ name }) => name === 'MUSTER_NODE_ZONE')).toEqual(EVERYTHING.consumer.extraEnv);
});

test.each<[object, string | undefined]>([
  [{}, 'http://127.0.0.1:8080'],
  [{ config: { notify: { pageUrl: 'https://mine.example' } } }, undefined],
  [{ ingress: EVERYTHING.ingress }, undefined],
])('with %j, the variable for links in messages is %s', (values, url) => {
  const pod = templates(render({ notifications: { aliveUrl: 'https://alive.example' }, ...values }))[
    'muster-coordinator'
  ];
  expect(pod?.spec?.containers[0]?.env?.find(({ name }) => name === 'MUSTER_NOTIFY_PAGE_URL')?.value).toBe(url);
});

test.each<[object, string[]]>([
  [{ notifications: { slackUrl: 'https://slack.example/other' } }, ['muster-coordinator']],
  [{ config: { log: { level: 'debug' } } }, ['muster-coordinator', 'muster-gateway']],
  [{ secrets: { tokens: { billing: 'agent' } } }, []],
])('%j replaces the pods of %j', (values, replaced) => {
  const [before, after] = [templates(trial), templates(render(values))];
  const changed = Object.keys(after).filter((name) => JSON.stringify(after[name]) !== JSON.stringify(before[name]));
  expect(changed.toSorted()).toEqual(replaced);
});

test('policies open every port of a pod, Raft to coordinators alone and only the gateways to everybody', () => {
  const open = Object.entries(templates(everything)).flatMap(([name, pod]) => {
    const rules = (find(everything, 'NetworkPolicy', name) as NetworkPolicy).spec?.ingress ?? [];
    const ports = rules.flatMap((rule) => rule.ports ?? []).map(({ port }) => port);
    expect(new Set(ports)).toEqual(new Set(pod?.spec?.containers[0]?.ports?.map((one) => one.containerPort)));
    return rules.filter(({ from = [] }) => from.length === 0).flatMap((rule) => rule.ports);
  });
  expect(open).toEqual([{ port: 8080 }]);
  expect((find(everything, 'NetworkPolicy', 'muster-coordinator') as NetworkPolicy).spec?.ingress).toContainEqual({
    ports: [{ port: 7081 }],
    from: [{ podSelector: { matchLabels: { 'app.kubernetes.io/name': 'muster-coordinator' } } }],
  });
});

/** What a resource of the release `muster` says without the selection of its series. */
const unselected = (json: string): unknown =>
  JSON.parse(
    json.replaceAll(/\{muster_release=~\\"default\/muster\|\\"\}|muster_release=~\\"default\/muster\|\\",/g, ''),
  );

test('alerts and dashboards are those of the compose stack', () => {
  expect(unselected(JSON.stringify(find(everything, 'PrometheusRule', 'muster').spec))).toMatchObject(
    parse(read('docker/prometheus/alerts.yml')) as object,
  );
  const { data = {} } = find(everything, 'ConfigMap', 'muster-dashboards');
  for (const name of readdirSync(repositoryFile('docker/grafana/dashboards'))) {
    const { uid, title, panels, templating } = JSON.parse(read(`docker/grafana/dashboards/${name}`)) as Record<
      string,
      string
    >;
    const [, json = ''] = Object.entries(data).find(([file]) => file.startsWith(`${uid}-`)) ?? [];
    expect(unselected(json)).toMatchObject({ title: `${title} (default/muster)`, panels, templating });
  }
  // `kubectl apply` keeps a copy in an annotation, which holds 256 KiB.
  expect(JSON.stringify(data).length).toBeLessThan(250 * 1024);
});

test.each<[object, string]>([
  [{ gatway: {} }, 'gatway'],
  [{ coordinator: { replicas: 2 } }, 'replicas'],
  [{ kafka: { brokers: ['kafka'] } }, 'brokers'],
  [{ notifications: { slackUrl: 'hooks.slack.com' } }, 'slackUrl'],
  [{ gateway: { users: ['operator ada a-plain-password'] } }, 'users'],
  [{ consumer: { enabled: true } }, 'set database.url'],
  [{ kafka: { brokers: ['a:1'], sasl: { username: 'u' } } }, 'kafka.sasl.password'],
  [{ kafka: { tls: { enabled: true } } }, 'set kafka.brokers'],
  [{ ingress: { enabled: true } }, 'set ingress.host'],
  [{ networkPolicy: { enabled: true }, probePort: 0 }, 'set probePort'],
  [{ secrets: { tokens: { gateway: null } } }, 'set secrets.tokens.gateway'],
])('%j is refused', (values, words) => {
  expect(() => render(values)).toThrow(words);
});

describe('a new pod', () => {
  const images = new Map<Inbox, string>();
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'muster-chart-'));
    writeFileSync(join(folder, 'token'), 'a-token\n');
  });
  afterEach(async () => {
    await Promise.all([...images.keys()].map((inbox) => inbox.close()));
    images.clear();
    rmSync(folder, { recursive: true });
  });

  async function coordinator(image: string): Promise<Inbox> {
    const inbox = await Inbox.open();
    images.set(inbox, image);
    inbox.answer = (response) => response.end(JSON.stringify({ nodeId: 'c', tags: { image: images.get(inbox) } }));
    return inbox;
  }

  const waiting = (urls: readonly string[], seconds: number): TestProcess =>
    new TestProcess(
      process.execPath,
      [repositoryFile('kubernetes/chart/files/await-coordinators.mts'), 'new', String(seconds), join(folder, 'token')],
      { env: { ...process.env, MUSTER_CLUSTER_COORDINATORS: urls.join(',') } },
    );

  test('waits for a coordinator with another image, and not for one that is away', async () => {
    const [upgraded, old] = [await coordinator('new'), await coordinator('old')];
    const pod = waiting([upgraded.url, old.url, `http://127.0.0.1:${await freePort()}`], 600);
    await until('it asks again', () => old.at('/cluster/members/c').length >= 2);
    expect(old.at('/cluster/members/c')[0]?.headers.authorization).toBe('Bearer a-token');
    images.set(old, 'new');
    expect(await pod.succeeds(30_000)).toBe(true);
    expect(pod.output).toContain(`another image: ${old.url}\n`);
  });

  test('starts all the same when its time is up', async () => {
    const pod = waiting([(await coordinator('old')).url], 0);
    expect(await pod.succeeds(30_000)).toBe(true);
    expect(pod.output).toContain('starting after 0 s');
  });

  test('of a gateway writes the same users as every other one, in the form that `muster user` reads', () => {
    writeFileSync(join(folder, 'operator-password'), 'correct horse battery');
    writeFileSync(join(folder, 'operator-salt'), 'S'.repeat(32));
    writeFileSync(join(folder, 'others'), `viewer grafana sha256:${'a'.repeat(64)}`);
    const node = (script: string, ...args: string[]): string =>
      spawnSync(process.execPath, [repositoryFile(script), ...args], { cwd: folder, encoding: 'utf8', timeout: 60_000 })
        .stdout;
    for (const target of ['a', 'b']) node('kubernetes/chart/files/write-users.mts', '.', 'others', target);
    expect(readFileSync(join(folder, 'a'), 'utf8')).toBe(readFileSync(join(folder, 'b'), 'utf8'));
    const listed = node('apps/cli/dist/main.js', 'user', 'list', '--file', 'a');
    expect(listed).toMatch(/operator\s+operator/);
    expect(listed).toMatch(/grafana\s+viewer/);
  });
});

test('pods may leave their ids to OpenShift, or take others', () => {
  const contexts = (podSecurityContext: object): unknown[] =>
    Object.values(templates(render({ podSecurityContext }))).map((pod) => pod?.spec?.securityContext);
  const rest = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  expect(contexts({ runAsUser: null, fsGroup: null })).toEqual([rest, rest, rest, rest]);
  const ids = { runAsUser: 1_000_680_000, runAsGroup: 0, fsGroup: 2000 };
  expect(contexts(ids)[0]).toEqual({ ...rest, ...ids });
});

describe('two releases under one Prometheus', () => {
  const { monitoring } = EVERYTHING;
  const both = [everything, render({ monitoring }, 'other')];
  const ofKind = (kind: string): Resource[] => both.flat().filter((one) => one.kind === kind);
  const boards = ofKind('ConfigMap').flatMap(({ metadata, data = {} }) =>
    metadata.name.endsWith('-dashboards') ? Object.entries(data) : [],
  );

  function promtool(files: Readonly<Record<string, unknown>>, ...args: string[]): string {
    const cwd = mkdtempSync(join(tmpdir(), 'muster-promtool-'));
    for (const [name, value] of Object.entries(files)) writeFileSync(join(cwd, name), JSON.stringify(value));
    const { status, stdout, stderr } = spawnSync('promtool', args, { cwd, encoding: 'utf8', timeout: 60_000 });
    rmSync(cwd, { recursive: true });
    return status === 0 ? 'passed' : `${stdout}${stderr}`;
  }

  test('have dashboards of their own', () => {
    expect(new Set(boards.map(([, json]) => (JSON.parse(json) as { uid: string }).uid)).size).toBe(boards.length);
    expect(new Set(boards.map(([file]) => file)).size).toBe(boards.length);
    expect(JSON.stringify(ofKind('PodMonitor')[1])).toContain('"replacement":"default/other"');
  });

  if (spawnSync('promtool', ['--version']).status !== 0) {
    test.todo('have alerts and queries of their own (install promtool to run it)');
    return;
  }

  test('have valid queries in their dashboards', () => {
    const rules = boards
      .flatMap(([, json]) => [...json.matchAll(/"expr":("(?:[^"\\]|\\.)*")/g)])
      .map(([, text = '']) => ({ record: 'panel', expr: (JSON.parse(text) as string).replaceAll(/\$__\w+/g, '5m') }));
    expect(rules.filter(({ expr }) => !expr.includes('muster_release'))).toEqual([]);
    expect(promtool({ rules: { groups: [{ name: 'all', rules }] } }, 'check', 'rules', '--lint=none', 'rules')).toBe(
      'passed',
    );
  });

  test.each([
    ['two leaders are no split brain', 1, []],
    ['the leader of one does not hide that the other has none', 0, ['MusterNoLeader']],
  ])('%s', (_, leaders, firing) => {
    const series = (release: string, leads: number): object[] =>
      Object.entries({ coordinator_is_leader: leads, raft_term: 1, coordinator_judging: 1 }).map(([name, value]) => ({
        series: `${name}{instance="${release}",muster_release="default/${release}"}`,
        values: `${value}x30`,
      }));
    const [muster, other] = ofKind('PrometheusRule').map(({ spec }) => spec);
    const labels = (name: string): string => `{alertname="${name}",muster_release="default/other",namespace="default"}`;
    const expected = {
      expr: 'count by (alertname, muster_release, namespace) (ALERTS)',
      eval_time: '2m',
      exp_samples: firing.map((name) => ({ labels: labels(name), value: 1 })),
    };
    const input = [...series('muster', 1), ...series('other', leaders)];
    const tests = [{ interval: '5s', input_series: input, promql_expr_test: [expected] }];
    const cases = { rule_files: ['muster', 'other'], evaluation_interval: '5s', tests };
    const renamed = JSON.parse(JSON.stringify(other).replaceAll('"name":"muster', '"name":"other')) as unknown;
    expect(promtool({ muster, other: renamed, cases }, 'test', 'rules', 'cases')).toBe('passed');
  });
});

describe('a coordinator that is deleted', () => {
  const { spec } = templates(trial)['muster-coordinator'] ?? {};
  const [, , script = '', ...args] = spec?.containers[0]?.lifecycle?.preStop?.exec?.command ?? [];

  /** Runs the hook of the third coordinator. Each pause leads to the next round, which names those that are ready. */
  function roundsOf(rounds: readonly string[]): number {
    const standIns = `rounds=(${rounds.join(' ')}); at=0
      timeout() { local host=\${6%%.*}; [[ \${rounds[at]} == *\${host#c-}* ]]; }
      sleep() { at=$((at + 1)); echo -n .; ((at <= \${#rounds[@]})) || exit; }\n`;
    const coordinators = [0, 1, 2].map((at) => `http://c-${at}.c:8081`).join();
    const env = { PATH: process.env['PATH'], MUSTER_CLUSTER_COORDINATORS: coordinators, MUSTER_NODE_ID: 'c-2' };
    return spawnSync('bash', ['-c', standIns + script, ...args], { env, encoding: 'utf8', timeout: 60_000 }).stdout
      .length;
  }

  test.each([
    ['stops while both others are ready', ['012', '012'], 1],
    ['stays until the first is ready again', ['12', '12', '012', '012'], 3],
    ['stops when it is not ready itself', ['1', '1'], 1],
  ])('%s', (_, rounds, count) => expect(roundsOf(rounds)).toBe(count));

  test('has the time for it, unless it no longer answers', () => {
    expect(spec?.terminationGracePeriodSeconds).toBe(Number(args[1]) + 30);
    expect(spec?.containers[0]?.livenessProbe?.terminationGracePeriodSeconds).toBe(30);
  });
});

test.each([
  [{}, 75],
  [{ config: { gateway: { headersTimeoutMs: 10_500 } } }, 26],
  [{ gateway: { routes: [{ prefix: '/exports', service: 'exports', headersTimeoutMs: 1_800_000 }] } }, 1815],
  [{ extraEnv: [{ name: 'MUSTER_GATEWAY_HEADERS_TIMEOUT_MS', value: '120000' }] }, 135],
])('with %j, a gateway has %i s to let its requests finish', (values, seconds) => {
  const { spec } = templates(render(values))['muster-gateway'] ?? {};
  expect(spec?.terminationGracePeriodSeconds).toBe(seconds);
});
