/** Records what the instrumentations of Django, Celery, RQ, pika and Python's drivers export for the application `library`. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, scratchFolder } from '@muster/test-cluster';
import { freePort, TestProcess, until } from '@muster/testing';
import { runnerIn } from '../corpus/deploy/install.js';
import { type Server, startServer } from '../corpus/deploy/servers.js';
import { ask, exportingTo, listen, record, type Recorded, WAIT_MS } from './recorder.js';

type Servers = Readonly<Record<'postgres' | 'redis' | 'rabbitmq', Server>>;

interface Scene extends Recorded {
  readonly program: string;
  readonly path: string;
  readonly harm?: (servers: Servers) => unknown;
}

const ofQueue = (program: string, outcome: string, mark: string): Scene => ({
  name: `python-${program}-${outcome}`,
  program,
  path: `/remind/${program}/${outcome}`,
  until: [mark, 1],
});

const ofDjango = (name: string, path: string, harm?: Scene['harm']): Scene => ({
  name: `python-django-${name}`,
  program: 'django',
  path,
  until: ['http.route', 1],
  ...(harm && { harm }),
});

/** Each harm stays. */
const SCENES: readonly Scene[] = [
  ...['good', 'throws', 'refuses', 'retries'].map((outcome) => ofQueue('celery', outcome, 'run/tasks.remind')),
  ...['good', 'throws'].map((outcome) => ofQueue('rq', outcome, 'consume reminders')),
  ...['good', 'throws'].map((outcome) => ofQueue('pika', outcome, 'reminders receive')),
  ofDjango('good', '/north/books/7/'),
  ofDjango('callee-dead', '/catalogue'),
  ofDjango('redis-full', '/visits', ({ redis }) =>
    runnerIn(ROOT)('redis-cli', ['-u', redis.url, 'config', 'set', 'maxmemory', '1']),
  ),
  ofDjango('no-connection', '/north/books/7/', ({ postgres }) =>
    postgres.administer?.('ALTER USER app CONNECTION LIMIT 0'),
  ),
];

/** Each program has a command, and a text that it prints when it is ready. */
const listPrograms = (port: number): Record<string, readonly [command: string, ready: string]> => ({
  django: [`venv/bin/gunicorn --bind 127.0.0.1:${port} django.core.wsgi:get_wsgi_application()`, 'Booting worker'],
  celery: ['venv/bin/celery --app tasks worker --concurrency 1 --loglevel info', 'ready.'],
  rq: ['venv/bin/python tasks.py rq', 'Listening on'],
  pika: ['venv/bin/python tasks.py pika', 'is ready'],
});

export async function recordLibrary(): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const folder = scratchFolder('library');
  cleanup.defer(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(join(ROOT, 'benchmarks', 'applications', 'library'), folder, { recursive: true });
  await runnerIn(folder)('python3', ['-m', 'venv', 'venv']);
  await runnerIn(folder)('venv/bin/pip', ['install', '--quiet', '--no-compile', '--requirement', 'requirements.txt']);
  const servers = {
    postgres: await startServer('postgres', cleanup),
    redis: await startServer('redis', cleanup),
    rabbitmq: await startServer('rabbitmq', cleanup),
  };
  const [port, exportsOf] = [await freePort(), new Map<string, Buffer[]>()];
  for (const [name, [command, ready]] of Object.entries(listPrograms(port))) {
    const received: Buffer[] = [];
    exportsOf.set(name, received);
    const env = { ...describe(servers), ...exportingTo(await listen(false, received, cleanup), name) };
    const running = new TestProcess('venv/bin/opentelemetry-instrument', command.split(' '), { cwd: folder, env });
    cleanup.defer(() => running.stop());
    const isReady = (): boolean => {
      if (running.hasEnded) throw new Error(`${name} has ended: ${running.report()}`);
      return running.output.includes(ready);
    };
    await until(`${name} has started`, isReady, WAIT_MS);
  }
  for (const scene of SCENES)
    await record(scene, folder, exportsOf.get(scene.program) ?? [], async () => {
      await scene.harm?.(servers);
      await ask(`http://127.0.0.1:${port}${scene.path}`);
    });
}

/** No program has a cloud's resource detector switched on, because those call metadata addresses. */
const describe = ({ postgres, redis, rabbitmq }: Servers): Record<string, string> => ({
  DATABASE_URL: postgres.url,
  REDIS_URL: redis.url,
  AMQP_URL: rabbitmq.url,
  DJANGO_SETTINGS_MODULE: 'config',
  C_FORCE_ROOT: '1',
  OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
  OTEL_EXPERIMENTAL_RESOURCE_DETECTORS: 'otel',
  OTEL_RESOURCE_ATTRIBUTES: 'service.version=1.0.0',
});
