/**
 * The newest release of every hooked library is counted, or is named as not observed. This is the one test whose packages
 * are not pinned, so it may fail although nothing here has changed.
 * @minutes 12
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@muster/testing';
import { isSupported } from '../../src/integrations/integration.js';
import { INTEGRATIONS } from '../../src/integrations/list.js';
import type { Preloaded } from '../../testing/preloaded.js';
import { routeOf } from '../../testing/work.js';
import { brokerFixture, expectCountsOfCaller, startServer, SUBJECTS } from './callers/judge.js';
import { PACKAGES_OF_SUBJECTS } from './callers/packages.js';
import { filesOf, ROWS } from './driver-rows.js';
import { SERVERS } from './driver-servers.js';
import { contractFixture, type Run } from './harness.js';
import { findLatest, INSTALL_MS, installed } from './packages.js';

interface Probe {
  readonly hooks: readonly string[];
  /** This ES module uses the library for as long as it runs. */
  readonly source: string;
  /** Resolves once a heartbeat has a fact that only the library's hook can give. */
  readonly seen: (program: Preloaded) => Promise<unknown>;
}

const LISTEN = "await once(require('node:http').createServer(serve).listen(PORT, HOST), 'listening');";
const ASK = 'setInterval(() => fetch(URL_OF_SERVER + PATH).catch(() => {}), 200);';
const mentions = (text: string) => (program: Preloaded) =>
  program.beat(({ results }) => JSON.stringify(results ?? {}).includes(text));

/** Maps each hook of a database client to the title of its row in the drivers' contract. */
const DRIVERS = {
  pg: 'pg',
  mysql2: 'mysql2 with promises',
  mariadb: 'mariadb',
  knex: 'Knex',
  'sequelize-pool': 'Sequelize',
  mongodb: 'mongodb',
  mongoose: 'Mongoose',
  ioredis: 'ioredis',
  '@redis/client': 'node-redis',
  nodemailer: 'nodemailer',
};

const PROBES: readonly Probe[] = [
  {
    hooks: ['jsonwebtoken'],
    source: `import jwt from 'jsonwebtoken'; const token = jwt.sign({ exp: 1 }, 'test-only'), PATH = '/';
      const serve = (_, to) => jwt.verify(token, 'test-only', () => to.writeHead(401).end()); ${LISTEN} ${ASK}`,
    seen: mentions('TokenExpiredError'),
  },
  {
    hooks: ['undici'],
    source: `import { Pool } from 'undici'; const pool = new Pool(URL_OF_SERVER, { connections: 1 });
      const serve = (_, to) => setTimeout(() => to.end(), 100); ${LISTEN}
      setInterval(() => [1, 2].map(() => pool.request({ method: 'GET', path: '/' }).then(({ body }) => body.dump())), 400);`,
    seen: (program) => program.beat(({ results }) => results?.calls?.some(({ poolMs }) => poolMs)),
  },
  {
    hooks: ['@nestjs/schedule', '@nestjs/microservices'],
    source: `import 'reflect-metadata'; import { Module } from '@nestjs/common'; import { NestFactory } from '@nestjs/core';
      import { Interval, ScheduleModule } from '@nestjs/schedule'; import { ClientProxyFactory, ClientsModule } from '@nestjs/microservices';
      class Reports { send() { ClientProxyFactory.create({ options: { port: PORT } }).emit('paid', 1); bug(); } }
      Interval(300)(Reports.prototype, 'send', Object.getOwnPropertyDescriptor(Reports.prototype, 'send'));
      class Root {}
      Module({ imports: [ScheduleModule.forRoot(), ClientsModule.register([])], providers: [Reports] })(Root);
      await (await NestFactory.createMicroservice(Root, { options: { host: HOST, port: PORT }, logger: false })).listen();`,
    seen: (program) => Promise.all([routeOf(program, 'job Reports.send'), mentions('msg-dest://')(program)]),
  },
  {
    hooks: ['next'],
    source: `import { execFileSync } from 'node:child_process'; import { mkdirSync, writeFileSync } from 'node:fs';
      mkdirSync('app/[shop]', { recursive: true });
      writeFileSync('app/[shop]/route.js', "export const dynamic = 'force-dynamic'; export function GET() { throw new RangeError('sold out'); }");
      Object.assign(process.env, { NODE_ENV: 'production', NEXT_TELEMETRY_DISABLED: '1' });
      execFileSync(process.execPath, ['node_modules/next/dist/bin/next', 'build', '--webpack'], { env: { ...process.env, NODE_OPTIONS: '' } });
      const app = require('next')({}), PATH = '/tea';
      await app.prepare();
      const serve = app.getRequestHandler(); ${LISTEN} ${ASK}`,
    seen: (program) => routeOf(program, 'GET /[shop]', ({ failures }) => failures.error?.includes('sold out')),
  },
  ...[
    ['pino', "require('pino')({}, { write() {} }).error(error)"],
    [
      'winston',
      "require('winston').createLogger({ transports: [new (require('winston').transports.File)({ filename: 'log' })] }).error(error)",
    ],
  ].map(([name = '', log]) => ({
    hooks: [name],
    source: `const PATH = '/', serve = (_, to) => { const error = new RangeError('sold out'); ${log}; to.end(); }; ${LISTEN} ${ASK}`,
    seen: mentions('RangeError'),
  })),
];

/** Confluent's client cannot be loaded without the script that fetches its binary, so only its files are looked for. */
const CONFLUENT = '@confluentinc/kafka-javascript';
const HOOKED = INTEGRATIONS.map(({ module }): string => module);
const COMPANIONS = ['redis', 'sequelize', 'react', 'react-dom', 'pino', 'winston'];

const run = contractFixture();
const brokerOf = brokerFixture();
let packages: string[] = [];
const start = (program: Omit<Run, 'packages'>): Promise<Preloaded> => run({ ...program, packages });

beforeAll(async () => {
  const names = PACKAGES_OF_SUBJECTS.map((name) => name.replace(/@[\d.]+$/, ''));
  packages = await findLatest([...new Set([...HOOKED, ...names, ...COMPANIONS])]);
  await installed(packages);
}, 2 * INSTALL_MS);

/** Runs the check, unless a library has a version that the agent does not support. Then its start line must say so. */
async function expectCountedOrNamed(hooks: readonly string[], check: () => Promise<unknown>): Promise<void> {
  const unsupported = INTEGRATIONS.filter((integration) => hooks.includes(integration.module)).flatMap(
    (integration) => {
      const version = packages
        .find((name) => name.startsWith(`${integration.module}@`))
        ?.split('@')
        .at(-1);
      return isSupported(integration, version) ? [] : { module: integration.module, version };
    },
  );
  if (unsupported.length === 0) return void (await check());
  const imports = unsupported.map(({ module }) => `await import('${module}');`).join('');
  const program = await startServer(start, `${imports} const serve = () => {}; ${LISTEN}`, { PORT: '0' });
  for (const { module, version } of unsupported)
    expect(program.process.output).toContain(`${module} ${version} (unsupported version)`);
}

test('every integration has a check here', () => {
  const checked = [...[...SUBJECTS, ...PROBES].flatMap(({ hooks }) => hooks), ...Object.keys(DRIVERS), CONFLUENT];
  expect(HOOKED.filter((name) => !checked.includes(name))).toEqual([]);
});

test('the latest releases have the files that the agent patches', async () => {
  const modules = await installed(packages);
  const lacking = INTEGRATIONS.filter(({ module, patches }) => {
    const files = Object.keys(patches);
    return files.length > 0 && !files.some((file) => existsSync(join(modules, module, file)));
  });
  expect(lacking.map(({ module }) => module)).toEqual([]);
});

test.each(SUBJECTS)(
  'with the latest releases, $title is counted as its caller sees it',
  (subject) =>
    expectCountedOrNamed(subject.hooks, async () =>
      expectCountsOfCaller(start, subject, subject.broker && (await brokerOf(subject.broker))),
    ),
  300_000,
);

test.each(PROBES)(
  'the latest $hooks is observed',
  ({ hooks, source, seen }) =>
    expectCountedOrNamed(hooks, async () => seen(await startServer(start, source, { PORT: String(await freePort()) }))),
  300_000,
);

test.each(Object.entries(DRIVERS))('the calls of the latest %s are counted', (hook, title) =>
  expectCountedOrNamed([hook], async () => {
    const row = ROWS.find((one) => one.title === `the newest ${title}`)!;
    const server = await SERVERS[row.scheme]();
    try {
      const main = `await act('work'); (await load('node:http')).createServer().listen(0, '127.0.0.1'); setInterval(() => act('work'), 200);`;
      const files = filesOf(row, main);
      const program = await start({ files, env: { SERVER: server.url } });
      await program.joined();
      expect(program.process.output).toContain(hook);
      await program.beat(({ results }) => results?.calls?.some(({ to, n }) => to.startsWith(row.scheme) && n > 1));
    } finally {
      await server.own.stop();
    }
  }),
);
