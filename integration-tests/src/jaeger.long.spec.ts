/** A real Jaeger keeps getting every span of a program that runs under `muster run --spans`, by HTTP and by gRPC. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { programOf, Service } from '@muster/test-cluster';
import { eventually, freePort, programIn, until } from '@muster/testing';
import { repositoryFile } from './repository.js';

const TEST_MS = 180_000;
const EXPORTS = repositoryFile('apps/cli/testdata/exports');
const SENDER = repositoryFile('integration-tests/testing/send-exports.mjs');
const FILES = readdirSync(EXPORTS).map((name) => join(EXPORTS, name));

interface Ports {
  readonly http: number;
  readonly grpc: number;
  readonly query: number;
}

const started: Service[] = [];
afterEach(() => Promise.all(started.splice(0).map((service) => service.stop())));

const freePorts = async (): Promise<Ports> => ({
  http: await freePort(),
  grpc: await freePort(),
  query: await freePort(),
});

async function startJaeger(ports: Ports): Promise<void> {
  const program = programIn('jaeger-all-in-one', process.env);
  if (program === null) throw new Error('no jaeger-all-in-one on the PATH: .ci/install-long builds it');
  const listeners = {
    'collector.otlp.http': ports.http,
    'collector.otlp.grpc': ports.grpc,
    'query.http-server': ports.query,
    'query.grpc-server': await freePort(),
    'collector.http-server': await freePort(),
    'collector.grpc-server': await freePort(),
    'admin.http': await freePort(),
  };
  const args = Object.entries(listeners).map(([name, port]) => `--${name}.host-port=127.0.0.1:${port}`);
  const jaeger = Service.run('jaeger', program, args, { OTEL_TRACES_SAMPLER: 'always_off' });
  started.push(jaeger);
  await eventually(
    'Jaeger is ready',
    () => jaeger.output,
    (output) => output.includes('"status":"ready"'),
  );
}

/** Starts a program that sends the recorded exports, and resolves once all have been taken from it. */
async function send(protocol: 'http' | 'grpc', ports: Ports, isWrapped: boolean): Promise<Service> {
  const wrapper = [programOf('cli'), 'run', '--spans', '--service', 'sender', '--', process.execPath];
  const sender = Service.start('sender', [...(isWrapped ? wrapper : []), SENDER, protocol, ...FILES], {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${ports[protocol]}`,
    MUSTER_CLUSTER_COORDINATORS: `http://127.0.0.1:${await freePort()}`,
  });
  started.push(sender);
  await eventually(
    'all is sent',
    () => sender.output,
    (output) => output.includes('all exports were taken'),
  );
  return sender;
}

/** Every span as Jaeger shows it, in a fixed order. The recordings are old, so the search begins in 1970. */
async function spansIn({ query }: Ports): Promise<string[]> {
  const list = async <T>(path: string): Promise<T[]> =>
    ((await (await fetch(`http://127.0.0.1:${query}/api/${path}`)).json()) as { data: T[] | null }).data ?? [];
  const spans = new Set<string>();
  for (const service of await list<string>('services')) {
    const traces = await list<{ spans: object[] }>(`traces?service=${service}&start=1&end=${2 ** 52}&limit=10000`);
    for (const span of traces.flatMap((trace) => trace.spans))
      spans.add(JSON.stringify({ ...span, processID: null, warnings: null }));
  }
  return [...spans].toSorted();
}

/** Counts spans without Muster's decoder, by the tags of their kind, start and end, which follow each other. */
const SPAN_COUNT = FILES.flatMap(
  (file) =>
    gunzipSync(readFileSync(file))
      .toString('latin1')
      .match(/0[^]9[^]{8}A/g) ?? [],
).length;

const allSpansIn = (ports: Ports): Promise<string[]> =>
  eventually(
    `Jaeger has ${SPAN_COUNT} spans`,
    () => spansIn(ports),
    (spans) => spans.length >= SPAN_COUNT,
  );

describe.each(['http', 'grpc'] as const)('by %s', (protocol) => {
  test(
    'Jaeger shows the same spans as without Muster',
    async () => {
      const [direct, behind] = [await freePorts(), await freePorts()];
      await Promise.all([startJaeger(direct), startJaeger(behind)]);
      await send(protocol, direct, false);
      const sender = await send(protocol, behind, true);
      expect(await allSpansIn(behind)).toEqual(await allSpansIn(direct));
      expect(sender.output).not.toMatch(/pass(ing)? on|dropp/);
    },
    TEST_MS,
  );

  test(
    'the program does not wait for a Jaeger that is away, which gets all spans when it is back',
    async () => {
      const ports = await freePorts();
      const sender = await send(protocol, ports, true);
      await until('the wrapper says that Jaeger is away', () => sender.output.includes('cannot pass on traces'));
      await startJaeger(ports);
      expect(await allSpansIn(ports)).toHaveLength(SPAN_COUNT);
      await until('the wrapper says that all is well', () => sender.output.includes('with 0 exports dropped'));
    },
    TEST_MS,
  );
});
