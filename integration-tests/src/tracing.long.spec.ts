/** E7: whole traces across real processes, Kafka, three coordinators and PostgreSQL. */
import { Collector, SECRET, until, WholeCluster } from '@muster/test-cluster';
import { findServers, type FoundServers, type OwnDatabase, ownDatabase } from '@muster/test-servers';
import { eventually } from '@muster/testing';

interface Described {
  readonly attributes: readonly { key: string; value: object }[];
}
interface Span extends Described {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly resource: Described;
}
interface Export {
  readonly resourceSpans?: { resource: Described; scopeSpans: { spans: Span[] }[] }[];
  readonly resourceLogs?: { scopeLogs: { logRecords: { body: { stringValue: string } }[] }[] }[];
}

const collector = new Collector();
const spans = new Map<string | undefined, Span>();
const lines: { trace_id?: string }[] = [];
let servers: FoundServers;
let database: OwnDatabase;
let cluster: WholeCluster;

beforeAll(async () => {
  servers = await findServers({ needed: ['kafka', 'postgres'], env: process.env });
  database = await ownDatabase(servers.postgres.url);
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: await collector.listen(),
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
    OTEL_RESOURCE_ATTRIBUTES: 'team=shop',
    OTEL_BSP_SCHEDULE_DELAY: '300',
    OTEL_LOGS_EXPORTER: 'otlp',
    MUSTER_LOG_LEVEL: 'info',
  };
  cluster = await WholeCluster.start({ coordinators: 3, brokers: servers.kafka.url, databaseUrl: database.url, env });
}, 300_000);

afterAll(async () => {
  collector.close();
  await cluster?.stop();
  await database?.drop();
  await servers?.stop();
}, 120_000);

function collect(): void {
  for (const { body } of collector.received.splice(0)) {
    const { resourceSpans = [], resourceLogs = [] } = JSON.parse(body.toString()) as Export;
    for (const { resource, scopeSpans } of resourceSpans)
      for (const span of scopeSpans.flatMap((scope) => scope.spans)) spans.set(span.spanId, { ...span, resource });
    const records = resourceLogs.flatMap(({ scopeLogs }) => scopeLogs).flatMap(({ logRecords }) => logRecords);
    lines.push(...records.map((record) => JSON.parse(record.body.stringValue) as object));
  }
}

const valueOf = (owner: Described | undefined, name: string): string =>
  Object.values(owner?.attributes.find(({ key }) => key === name)?.value ?? {}).join();
const lineage = (span: Span | undefined): Span[] =>
  span === undefined ? [] : [...lineage(spans.get(span.parentSpanId)), span];
const stepsOf = (way: readonly Span[]): string =>
  way.map(({ resource, name }) => `${valueOf(resource, 'service.name')}: ${name}`).join(' > ');

/** Waits for an unbroken line of parents from the first step down to an insert. */
async function wayToRow(steps: readonly string[], traceId?: string): Promise<Span[]> {
  const expected = steps.join(' > ');
  const ways = (): Span[][] =>
    [...spans.values()]
      .filter((span) => span.name === 'INSERT' && span.traceId === (traceId ?? span.traceId))
      .map(lineage);
  await eventually(
    expected,
    () => (collect(), [...new Set(ways().map(stepsOf))]),
    (seen) => seen.includes(expected),
  );
  const way = ways().find((one) => stepsOf(one) === expected) ?? [];
  expect(new Set(way.map((span) => span.traceId)).size).toBe(1);
  return way;
}

const COMMIT_TO_ROW = [
  'coordinator: raft commit',
  'coordinator: send cluster.events',
  'consumer: process cluster.events',
  'consumer: INSERT',
];
const traceparent = (traceId: string) => ({ traceparent: `00-${traceId}-${'1'.repeat(16)}-01` });

test('a request is one trace from its caller to the member that answered, and on to the row', async () => {
  const traceId = 'a'.repeat(32);
  const member = await cluster.post([{ service: 'traced', message: 'hello' }], traceparent(traceId));
  const [, attempt, answer] = await wayToRow(
    [
      'gateway: POST /api/logs',
      'gateway: POST producer',
      'producer: POST /logs',
      'producer: send logs.records',
      'consumer: process logs.records',
      'consumer: INSERT',
    ],
    traceId,
  );
  expect([valueOf(attempt, 'muster.member'), valueOf(answer?.resource, 'service.instance.id')]).toEqual([
    member,
    member,
  ]);
  expect(valueOf(answer?.resource, 'team')).toBe('shop');
  expect(await cluster.count('traced')).toBe(1);
});

test('a heartbeat is one trace through the commit to the row, and the log line of the change names it', async () => {
  // The first producer may have joined by a direct lane, before the coordinators read Kafka.
  await cluster.add('producer', 'producer-2');
  const [beat, , commit] = await wayToRow([
    'producer: send cluster.heartbeats',
    'coordinator: process cluster.heartbeats',
    ...COMMIT_TO_ROW,
  ]);
  expect(valueOf(commit, 'muster.member')).toBe(valueOf(beat?.resource, 'service.instance.id'));
  expect(Number(valueOf(commit, 'muster.raft.index'))).toBeGreaterThan(0);
  const line = await until(
    'the log line',
    30_000,
    async () => (collect(), lines.find((one) => one.trace_id === beat?.traceId)),
  );
  expect(line).toMatchObject({ service: 'coordinator', span_id: commit?.spanId });
});

test('an order to a follower is one trace through the leader to the row', async () => {
  const traceId = 'b'.repeat(32);
  const leader = await cluster.group.leader(30_000);
  const follower = cluster.group.seats.find((seat) => seat !== leader);
  const headers = { authorization: `Bearer ${SECRET}`, 'content-type': 'application/json', ...traceparent(traceId) };
  const url = `${follower?.url}/cluster/members/producer-1/cordon`;
  const response = await fetch(url, { method: 'POST', headers, body: '{}' });
  expect(await response.json()).toMatchObject({ changed: true });
  const order = 'coordinator: POST /cluster/members/:nodeId/cordon';
  await wayToRow([order, order, ...COMMIT_TO_ROW], traceId);
});

test('without the collector, services go on and say what is wrong', async () => {
  collector.close();
  const [gateway] = cluster.services;
  await eventually(
    'a warning',
    () => gateway?.output ?? '',
    (output) => output.includes('spans cannot be exported'),
  );
  expect(await cluster.count('start')).toBeGreaterThan(0);
});
