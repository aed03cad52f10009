/**
 * For each instrumentation, and each way in which work ends, compares Muster's count with what a real caller saw. It
 * needs Python, Go, Java, Maven and Redis, and installs the libraries.
 *
 * @minutes 8
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Span } from '@muster/contracts';
import { OtlpReceiver } from '@muster/otlp';
import { OwnServer } from '@muster/test-servers';
import { eventually, freePort, TestProcess, until } from '@muster/testing';
import { SpanSource } from './span-source.js';

type Seen = 'succeeded' | 'failed';
/** `nothing`: the work ends no span. The wrapper finds such work by the port's connections, or by its calls. */
type Counted = Seen | 'unknown' | 'nothing';

interface Program {
  readonly command: string;
  /** A command that exits with 0 if the work has succeeded. Absent: the caller is `fetch`. */
  readonly caller?: string;
  /** What Muster counts for each ending. The caller sees only `result` and `refusal` succeed. */
  readonly counts: Readonly<Record<string, Counted>>;
}

const PYTHON = 'venv/bin/opentelemetry-instrument';
const GUNICORN = `${PYTHON} venv/bin/gunicorn --bind 127.0.0.1:PORT --timeout 4`;
const CALL_GRPC = 'venv/bin/python on_grpc.py call PORT';
/** The span has ended, or looks sound, when the caller's failure happens. The guide on spans lists these endings. */
const HIDDEN = 'succeeded';
const USUAL = { result: 'succeeded', throw: 'failed', late_throw: 'failed', unencodable: 'failed' } as const;
const { late_throw: _, ...OF_TASKS } = USUAL;

const PROGRAMS: Readonly<Record<string, Program>> = {
  flask: {
    command: `${GUNICORN} on_flask:app`,
    counts: { ...USUAL, late_throw: HIDDEN, time_limit: 'failed', killed: 'nothing' },
  },
  django: {
    command: `${GUNICORN} django.core.wsgi:get_wsgi_application()`,
    counts: { ...USUAL, late_throw: HIDDEN, time_limit: 'failed', killed: 'nothing' },
  },
  fastapi: { command: `${PYTHON} venv/bin/uvicorn --port PORT on_fastapi:app`, counts: USUAL },
  'Python gRPC': {
    command: `${PYTHON} venv/bin/python on_grpc.py serve PORT`,
    caller: CALL_GRPC,
    counts: { ...USUAL, refusal: 'succeeded', plain_throw: 'failed', unencodable: HIDDEN, time_limit: HIDDEN },
  },
  celery: {
    command: `${PYTHON} venv/bin/celery --app on_celery worker --concurrency 1`,
    caller: 'venv/bin/python on_celery.py call',
    counts: { ...OF_TASKS, refusal: 'succeeded', time_limit: 'failed', killed: 'nothing' },
  },
  rq: {
    command: `${PYTHON} venv/bin/python on_rq.py serve`,
    caller: 'venv/bin/python on_rq.py call',
    counts: { ...OF_TASKS, time_limit: 'failed', killed: 'nothing' },
  },
  otelhttp: {
    command: './endings http PORT',
    counts: { result: 'succeeded', throw: 'failed', late_throw: 'failed', time_limit: 'failed' },
  },
  otelgrpc: {
    command: './endings grpc PORT',
    caller: CALL_GRPC,
    counts: { ...USUAL, refusal: 'succeeded', time_limit: 'failed' },
  },
  java: {
    command: 'java -XX:TieredStopAtLevel=1 -javaagent:opentelemetry-javaagent.jar Endings PORT',
    counts: { result: 'succeeded', throw: 'failed', late_throw: 'failed' },
  },
};

const STEP_MS_MAX = 120_000;
const INSTALL_MS_MAX = 900_000;
/** Some facts leave only in every tenth heartbeat. */
const BEATS = 11;
const ROOT = join(import.meta.dirname, '..', '..', '..', '..', '..', '..');
const folder = mkdtempSync(join(tmpdir(), 'muster-endings-'));
let redis: OwnServer;

function start(command: string, env: Record<string, string> = {}): TestProcess {
  const [program = '', ...args] = command.split(' ');
  return new TestProcess(program, args, { cwd: folder, env: { ...process.env, REDIS_URL: redis.url, ...env } });
}

async function run(command: string, limitMs: number): Promise<TestProcess> {
  const running = start(command);
  await until(`${command} has ended`, () => running.hasEnded, limitMs);
  return running;
}

beforeAll(async () => {
  cpSync(join(ROOT, 'apps/cli/testdata/endings'), folder, { recursive: true });
  for (const file of ['go.mod', 'go.sum'])
    cpSync(join(ROOT, 'benchmarks/applications/mixed/rates', file), join(folder, file));
  redis = await OwnServer.start('redis');
  for (const command of [
    'python3 -m venv venv',
    'venv/bin/pip install --quiet --no-compile --requirement requirements.txt',
    'go build -o endings .',
    'javac Endings.java',
    'mvn -B -q dependency:copy -Dartifact=io.opentelemetry.javaagent:opentelemetry-javaagent:2.34.0 -DoutputDirectory=. -Dmdep.stripVersion',
  ]) {
    const installing = await run(command, INSTALL_MS_MAX);
    if (installing.child.exitCode !== 0) throw new Error(`${command}: ${installing.report()}`);
  }
}, INSTALL_MS_MAX);

afterAll(async () => {
  await redis.stop();
  rmSync(folder, { recursive: true, force: true });
});

function count(spans: readonly Span[]): Counted {
  const endUnixMs = Math.max(0, ...spans.map((span) => span.endUnixMs));
  const clock = { ms: 0 };
  const source = new SpanSource({
    program: null,
    agent: {},
    say() {},
    now: () => ({ ms: clock.ms, unixMs: endUnixMs }),
  });
  source.take(spans);
  const work = Array.from({ length: BEATS }, () => ((clock.ms += 1000), source.takeFacts().results?.durations ?? []))
    .flat()
    .filter(({ of }) => !of.includes('://'));
  if (work.length === 0) return 'nothing';
  if (work.some(({ failed }) => failed)) return 'failed';
  return work.some(({ unknown }) => unknown) ? 'unknown' : 'succeeded';
}

const describeSpan = ({ name, kind, hasError, attributes, events }: Span): string =>
  JSON.stringify([
    name,
    kind,
    hasError,
    Object.fromEntries(attributes),
    events.map((event) => [
      event.name,
      event.attributes.get('exception.type'),
      event.attributes.get('exception.escaped'),
    ]),
  ]);

describe.each(Object.entries(PROGRAMS))('%s', (name, { command, caller, counts }) => {
  const spans: Span[] = [];
  let [port, receiver, program] = [0, undefined as OtlpReceiver | undefined, undefined as TestProcess | undefined];

  async function call(ending: string): Promise<Seen> {
    if (caller !== undefined) {
      const calling = await run(`${caller.replace('PORT', String(port))} ${ending}`, STEP_MS_MAX);
      return calling.child.exitCode === 0 ? 'succeeded' : 'failed';
    }
    return fetch(`http://127.0.0.1:${port}/${ending}`, { headers: { connection: 'close' } })
      .then(async (answer): Promise<Seen> => (await answer.text(), answer.ok ? 'succeeded' : 'failed'))
      .catch(() => 'failed');
  }

  const listMarkerTraces = (): string[] =>
    spans.filter((span) => describeSpan(span).includes('marker')).map(({ traceId }) => traceId);

  /** A worker ends its spans in order, so the span of later work shows that no earlier one is still to come. */
  async function untilIdle(): Promise<void> {
    await eventually(
      `${name} serves`,
      () => call('marker'),
      (seen) => seen === 'succeeded' || program?.hasEnded === true,
      STEP_MS_MAX,
    );
    await until(
      `a span of ${name} comes`,
      () => {
        if (program?.hasEnded) throw new Error(program.report());
        return listMarkerTraces().length > 0;
      },
      STEP_MS_MAX,
    );
  }

  beforeAll(async () => {
    const ignore = (): void => undefined;
    port = await freePort();
    receiver = await OtlpReceiver.listen({
      port: 0,
      onSpans: (taken) => spans.push(...taken),
      onExport: ignore,
      onRefusal: ignore,
      onError: ignore,
    });
    program = start(command.replace('PORT', String(port)), {
      OTEL_EXPORTER_OTLP_ENDPOINT: receiver.url,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
      OTEL_METRICS_EXPORTER: 'none',
      OTEL_LOGS_EXPORTER: 'none',
      OTEL_BSP_SCHEDULE_DELAY: '100',
      // The detectors of clouds would call metadata addresses.
      OTEL_EXPERIMENTAL_RESOURCE_DETECTORS: 'otel',
      DJANGO_SETTINGS_MODULE: 'on_django',
      C_FORCE_ROOT: '1',
    });
    await untilIdle();
  }, 2 * STEP_MS_MAX);

  afterAll(async () => {
    await program?.stop();
    receiver?.close();
  });

  test.each(Object.entries(counts))(
    '%s: Muster counts %s',
    async (ending, counted) => {
      spans.length = 0;
      expect(await call(ending)).toBe(['result', 'refusal'].includes(ending) ? 'succeeded' : 'failed');
      await untilIdle();
      const read = () => {
        const own = spans.filter(({ traceId }) => !listMarkerTraces().includes(traceId));
        return { counted: count(own), spans: own.map(describeSpan) };
      };
      await eventually(`Muster counts ${counted}`, read, (seen) => seen.counted === counted, 10_000);
    },
    3 * STEP_MS_MAX,
  );
});
