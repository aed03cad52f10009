import { until } from '@muster/testing';
import { errorsByRoute, expectedOf, LINE, NEST_PACKAGES, RANGE_ERROR, serving } from '../../testing/logged-errors.js';
import { behaviourOf } from '../../testing/work.js';
import { contractFixture } from './harness.js';

const run = contractFixture();
const packages = ['pino@10.4.0', 'pino-http@11.0.0'];

test.each([
  ['', undefined],
  ['context', true],
])(
  "a 500 quotes the error that the program logged, and not the error of pino-http, with the hooks '%s' off",
  async (hooks, isByTime) => {
    const source = `const log = require('pino-http')();
    require('node:http').createServer((request, response) => {
      log(request, response); request.log.error(new RangeError('sold out')); response.writeHead(500).end();
    }).listen(0, '127.0.0.1');`;
    const program = await run({ packages, files: { 'main.cjs': source }, env: { MUSTER_DISABLE_HOOKS: hooks } });
    const url = await program.joined();
    await fetch(url);
    // Without the context only a few milliseconds tie the error to its request, which a busy machine may exceed.
    const handled = await until('an error is quoted', async () => {
      if (isByTime) await fetch(url);
      return program.coordinator.beats.at(-1)?.results?.routes?.[0]?.failures.handled;
    });
    expect([handled.error, handled.isByTime]).toEqual(['RangeError: sold out', isByTime]);
  },
);

test('a program logs and ends as it does without the agent', async () => {
  const source = `const log = require('pino')({ base: null, timestamp: false, redact: ['err.stack'] }, process.stdout);
    log.warn({ get error() { return log.info('getter'); } }); log.fatal({ err: new RangeError('sold out') }); process.exit(2);`;
  const start = (isBare: boolean) => run({ packages, files: { 'server.js': source }, isBare });
  const program = await start(false);
  expect(await behaviourOf(program)).toEqual(await behaviourOf(await start(true)));
  expect(program.coordinator.exits).toMatchObject([{ code: 2, handled: { error: 'RangeError: sold out' } }]);
});

describe.each(['pino@7.0.0', 'pino@8.21.0', 'pino@9.9.5', 'pino@9.10.0', 'pino@10.4.0'])('%s', (pino) => {
  const setup = `const log = require('pino')({ base: null, timestamp: false, customLevels: { audit: 70, crit: 55 } }, process.stdout);`;

  test('whether a log call counts as an error depends on the name of its level', async () => {
    const ways = {
      error: ['log.error(error)', RANGE_ERROR],
      record: ["log.child({ part: 'tax' }).fatal({ err: error }, 'failed')", RANGE_ERROR],
      warning: ['log.warn(error)', RANGE_ERROR],
      line: ["log.error('no rate for %s', 'EUR')", LINE],
      crit: ["log.crit('no rate')", LINE],
      audit: ["log.audit('paid'); log.audit(error)", []],
      quiet: ["log.info(error); log.warn('slow'); log.child({}, { level: 'silent' }).error(error)", []],
    } as const;
    const program = await run({ packages: [pino], files: { 'main.cjs': serving(setup, ways) } });
    expect(await errorsByRoute(program, ways)).toEqual(expectedOf(ways));
    expect(program.process.output).not.toContain('errors logged with');
  });

  test('a plugin that prints the place of a call prints the same as without the agent', async () => {
    const source = `${setup} const traced = require('pino-caller')(log, { relativeTo: __dirname });
      traced.info('%d items', 2); traced.error('no rate for %s', 'EUR');`;
    const start = (isBare: boolean) =>
      run({ packages: [pino, 'pino-caller@3.4.0'], files: { 'server.js': source }, isBare });
    const bare = await behaviourOf(await start(true));
    expect(bare).toEqual([0, expect.stringMatching(/server\.js:2.*no rate for EUR/)]);
    expect(await behaviourOf(await start(false))).toEqual(bare);
  });
});

test('an error that is logged through nestjs-pino is counted once', async () => {
  const setup = `const { Logger } = require('@nestjs/common'), adapter = require('nestjs-pino');
    const injected = new adapter.PinoLogger({}), service = new adapter.Logger(injected, {});
    injected.setContext('Orders'); Logger.overrideLogger(service); const nest = new Logger('Orders');`;
  const ways = {
    nest: ['nest.error(error)', RANGE_ERROR],
    stack: ["nest.error('failed', error.stack)", RANGE_ERROR],
    line: ["nest.error('no rate')", LINE],
    service: ["service.error(error, 'Orders')", RANGE_ERROR],
    injected: ["injected.error(error, 'failed')", RANGE_ERROR],
  } as const;
  const program = await run({
    packages: [...packages, ...NEST_PACKAGES, 'nestjs-pino@4.6.1'],
    files: { 'main.cjs': serving(setup, ways) },
  });
  expect(await errorsByRoute(program, ways)).toEqual(expectedOf(ways));
});
