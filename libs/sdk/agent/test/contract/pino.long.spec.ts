import { behaviourOf, routeOf } from '../../testing/work.js';
import { contractFixture } from './harness.js';

const run = contractFixture();
const packages = ['pino@10.4.0', 'pino-http@11.0.0'];

test.each([
  ['', undefined],
  ['context', true],
])(
  "a 500 quotes the error that was logged, not that of pino-http, with the hooks '%s' off",
  async (hooks, isByTime) => {
    const source = `const log = require('pino-http')();
    require('node:http').createServer((request, response) => {
      log(request, response); request.log.error(new RangeError('sold out')); response.writeHead(500).end();
    }).listen(0, '127.0.0.1');`;
    const program = await run({ packages, files: { 'main.cjs': source }, env: { MUSTER_DISABLE_HOOKS: hooks } });
    await fetch(await program.joined());
    const { handled } = (await routeOf(program, 'GET /')).failures;
    expect([handled?.error, handled?.isByTime]).toEqual(['RangeError: sold out', isByTime]);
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
