/**
 * The largest and costliest requests, fifty at once, at real processes with the heap that compose leaves them. The
 * largest restores are not among them: see "Limits of requests" in docs/reference/logs.md.
 *
 * @alone It fills the machine, and allows no doubt about any member.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { gzipSync } from 'node:zlib';
import { clusterStatusSchema } from '@muster/contracts';
import { ROOT, SECRET, until, Verdicts, WholeCluster } from '@muster/test-cluster';
import { findServers, type FoundServers, type OwnDatabase, ownDatabase } from '@muster/test-servers';
import { parse } from 'yaml';

const MIB = 1024 * 1024;
const AT_ONCE = 50;
/** What Node chooses in a small container, unless the command in compose says otherwise. */
const HEAP = '--max-old-space-size=256 --max-semi-space-size=1';
const JSON_TYPE = { 'content-type': 'application/json' };
const PROTOBUF_TYPE = { 'content-type': 'application/x-protobuf' };
const NODES = ['coordinator-1', 'gateway-1', 'consumer-1', 'producer-1'] as const;
type Node = (typeof NODES)[number];

const compose = parse(readFileSync(join(ROOT, 'docker-compose.yml'), 'utf8'), { merge: true }) as {
  services: Record<string, { mem_limit: string; command: string[] } | undefined>;
};
/** The limits of compose hold for the image, which tells glibc to return large buffers to the system. */
const mallocSettings = parseEnv(
  (readFileSync(join(ROOT, 'docker/Dockerfile'), 'utf8').match(/\bMALLOC_\w+=\w+/g) ?? []).join('\n'),
);
const nodeArgs = (app: string): string[] =>
  compose.services[app]?.command.filter((word) => word.startsWith('--')) ?? [];
const verdicts = new Verdicts();
const urls = new Map<Node, string>();
let sinceMs = 0;
let servers: FoundServers;
let database: OwnDatabase;
let cluster: WholeCluster;

beforeAll(async () => {
  servers = await findServers({ needed: ['kafka', 'postgres'], env: process.env });
  database = await ownDatabase(servers.postgres.url);
  const env = { ...mallocSettings, NODE_OPTIONS: HEAP, MUSTER_LOG_LEVEL: 'warn' };
  cluster = await WholeCluster.start({
    coordinators: 1,
    brokers: servers.kafka.url,
    databaseUrl: database.url,
    env,
    nodeArgs,
  });
  verdicts.follow(cluster.gatewayUrl);
  await verdicts.untilHealthy(NODES, 120_000);
  const status = await (await fetch(`${cluster.gatewayUrl}/cluster/status`)).json();
  for (const node of NODES) urls.set(node, clusterStatusSchema.parse(status).membership[node]?.httpUrl ?? '');
}, 300_000);

beforeEach(() => void (sinceMs = performance.now()));

afterAll(async () => {
  verdicts.stop();
  await cluster?.stop();
  await database?.drop();
  await servers?.stop();
}, 120_000);

interface Post {
  readonly path: string;
  readonly body: Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The status; 0 if the connection was closed before the body was sent. */
const post = (node: Node, { path, body, headers = JSON_TYPE }: Post): Promise<number> =>
  new Promise((resolve) => {
    const options = { method: 'POST', agent: false, headers: { ...headers, authorization: `Bearer ${SECRET}` } };
    request(`${urls.get(node)}${path}`, options, (answer) => resolve(answer.resume().statusCode ?? 0))
      .on('error', () => resolve(0))
      .end(body);
  });

const plain = (path: string, text: string): Post => ({ path, body: Buffer.from(text) });
const packed = ({ path, body, headers = JSON_TYPE }: Post): Post => ({
  path,
  body: gzipSync(body),
  headers: { ...headers, 'content-encoding': 'gzip' },
});
const times = (count: number, item: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => item(n)).join();
const empties = (count: number): string => `[${'{},'.repeat(count - 1)}{}]`;
const keys = (count: number): string => `{${times(count, (n) => `"k${n}":0`)}}`;

/** A length-delimited field of protobuf. */
function field(number: number, ...content: readonly (Buffer | string)[]): Buffer {
  const bytes = Buffer.concat(content.map((piece) => Buffer.from(piece)));
  const head = [number * 8 + 2];
  let left = bytes.length;
  for (; left > 127; left >>>= 7) head.push((left & 127) | 128);
  return Buffer.concat([Buffer.from([...head, left]), bytes]);
}

/** The default batch of the OpenTelemetry Collector. */
function batch(form: 'JSON' | 'protobuf', service: string, chars: number, attributes: number): Post {
  const [text, names] = ['x'.repeat(chars), Array.from({ length: attributes }, (_, n) => `http.attribute.${n}`)];
  const value = 'an ordinary value';
  if (form === 'protobuf') {
    const pair = (key: string, held: string): Buffer => Buffer.concat([field(1, key), field(2, field(1, held))]);
    const record = field(2, field(5, field(1, text)), ...names.map((name) => field(6, pair(name, value))));
    const records = field(2, Buffer.alloc(8192 * record.length, record));
    const body = field(1, field(1, field(1, pair('service.name', service))), records);
    return { path: '/v1/logs', headers: PROTOBUF_TYPE, body };
  }
  const pair = (key: string, stringValue: string): object => ({ key, value: { stringValue } });
  const record = { body: { stringValue: text }, attributes: names.map((name) => pair(name, value)) };
  const resource = { attributes: [pair('service.name', service)] };
  const scopeLogs = [{ logRecords: Array<object>(8192).fill(record) }];
  return plain('/v1/logs', JSON.stringify({ resourceLogs: [{ resource, scopeLogs }] }));
}

const pidOf = (node: Node): number =>
  (cluster.services.find(({ name }) => name === node) ?? cluster.group.seats[0])?.pid ?? 0;

/** The most memory that a process has held, without the pages of its program files, which the kernel can drop. */
function peakMib(node: Node): number {
  const status = readFileSync(`/proc/${pidOf(node)}/status`, 'utf8');
  const kib = (name: string): number => Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)?.[1]);
  return Math.round((kib('VmHWM') - kib('RssFile')) / 1024);
}

/** Nothing, if all services run within their limits and none was suspected. */
function harm(): string[] {
  const tooLarge = NODES.flatMap((node) => {
    const service = compose.services[node] ?? compose.services[node.replace(/-\d+$/, '')];
    const [peak, limit] = [peakMib(node), Number.parseInt(service?.mem_limit ?? '')];
    return peak < limit ? [] : [`${node} took ${peak} of ${limit} MiB`];
  });
  return [
    ...tooLarge,
    ...verdicts
      .wrong()
      .filter(({ atMs }) => atMs >= sinceMs)
      .map(({ nodeId, status, reason }) => `${nodeId} ${status}: ${reason}`),
  ];
}

test.each([
  ['protobuf', 1100, 0],
  ['protobuf', 100, 31],
  ['JSON', 1100, 0],
  ['JSON', 100, 31],
] as const)(
  '8,192 records by OTLP in %s, of %d characters and %d attributes, are stored',
  async (form, chars, attributes) => {
    const service = `${form.toLowerCase()}-${chars}`;
    expect(await post('producer-1', packed(batch(form, service, chars, attributes)))).toBe(200);
    await until('the records', 60_000, async () => ((await cluster.count(service)) === 8192 ? true : undefined), 250);
    expect(harm()).toEqual([]);
  },
  90_000,
);

const LOGS = '/logs?service=large';
const resource = (attributes: string, records: number): string =>
  `{"resourceLogs":[{"resource":{"attributes":[${attributes}]},"scopeLogs":[{"logRecords":${empties(records)}}]}]}`;

const cases: readonly (readonly [name: string, node: Node, status: number, make: () => Post])[] = [
  ['millions of objects at the sign-in', 'gateway-1', 413, () => plain('/login', empties(5_500_000))],
  ['millions of objects as beats', 'coordinator-1', 413, () => plain('/cluster/beats', empties(2_700_000))],
  [
    'beats full of faults',
    'coordinator-1',
    200,
    () => plain('/cluster/beats', `[${times(1000, () => `{"v":1,"faulted":${empties(145)}}`)}]`),
  ],
  ['millions of objects as a state', 'coordinator-1', 413, () => plain('/raft/restore', empties(11_000_000))],
  ['faulty records to restore', 'consumer-1', 400, () => plain('/restore/logs', `{"items":${empties(149_000)}}`)],
  ['millions of objects in gzip', 'producer-1', 400, () => packed(plain(LOGS, `{"a":${empties(2_700_000)}}`))],
  ['millions of lines in gzip', 'producer-1', 400, () => packed(plain(LOGS, '{}\n'.repeat(6_900_000)))],
  ['more gzip than is taken', 'producer-1', 413, () => packed(plain(LOGS, ' '.repeat(200 * MIB)))],
  [
    'records of the most values',
    'producer-1',
    202,
    () => plain(LOGS, `[${times(14, () => `{"msg":"m","a":${keys(120_000)}}`)}]`),
  ],
  [
    'records of the most bytes',
    'producer-1',
    202,
    () => plain(LOGS, `[${times(2, () => `{"msg":"€${'x'.repeat(8 * MIB - 20)}"}`)}]`),
  ],
  ['the most records', 'producer-1', 202, () => plain(LOGS, '{"msg":"m"}\n'.repeat(1_000_000))],
  ['the longest lines', 'producer-1', 202, () => plain(LOGS, `{"msg":"${'x'.repeat(2000)}"}\n`.repeat(10_000))],
  ["the Collector's batch in JSON", 'producer-1', 200, () => batch('JSON', 'large', 100, 31)],
  ["the Collector's batch in protobuf", 'producer-1', 200, () => packed(batch('protobuf', 'large', 1100, 31))],
  [
    'a resource that every record repeats',
    'producer-1',
    200,
    () => plain('/v1/logs', resource(`{"key":"a","value":{"stringValue":"${'x'.repeat(30_000)}"}}`, 1000)),
  ],
  [
    'large records through the gateway',
    'gateway-1',
    202,
    () => plain(`/api${LOGS}`, `{"msg":"${'x'.repeat(800)}"}\n`.repeat(10_000)),
  ],
];

test.each(cases)(
  'fifty requests with %s harm nobody',
  async (_name, node, status, make) => {
    const sent = make();
    const statuses = await Promise.all(Array.from({ length: AT_ONCE }, () => post(node, sent)));
    expect(harm()).toEqual([]);
    expect(statuses.filter((one) => ![status, 503, 0].includes(one))).toEqual([]);
    expect(statuses).toContain(status);
  },
  120_000,
);

test.each(['gateway-1', 'coordinator-1'] as const)(
  '%s keeps 2,048 of 5,000 idle connections, and answers',
  async (node) => {
    const { hostname, port } = new URL(urls.get(node) ?? '');
    const sockets: Socket[] = [];
    try {
      for (let count = 0; count < 5000; count++) {
        const socket = connect(Number(port), hostname).on('error', () => undefined);
        sockets.push(socket.resume());
        await once(socket, 'connect');
        socket.write(`GET / HTTP/1.1\r\nX-Unfinished: ${'x'.repeat(15_000)}`);
      }
      await until('the limit', 30_000, async () => sockets.filter(({ closed }) => !closed).length <= 2048 || undefined);
      expect((await fetch(`${urls.get(node)}/health/live`)).status).toBe(200);
      expect(harm()).toEqual([]);
    } finally {
      for (const socket of sockets) socket.destroy();
    }
    // Node needs about half a second to close them all. That must not fall into the next flood.
    await fetch(`${urls.get(node)}/health/live`);
    await verdicts.untilHealthy(NODES, 60_000);
  },
  120_000,
);
