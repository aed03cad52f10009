/** What the heartbeats of a strained process say. The differential suite shows that gathering it changes nothing. */
import type { Beat } from '@muster/contracts';
import { NODE, preloadFixture } from '../testing/preloaded.js';

const start = preloadFixture();

/** Serves `handle`, and asks it one request after the other. */
const loaded = (handle: string): string => `const http = require('node:http');
  const server = http.createServer((_, to) => { (${handle})(); to.end(); }).listen(0, '127.0.0.1', function ask() {
    http.get({ host: '127.0.0.1', port: server.address().port }, (answer) => answer.resume().on('end', ask));
  });`;
const INSTALLED = {
  'main.cjs': loaded("require('shop').listItems"),
  'node_modules/shop/package.json': '{ "name": "shop", "dependencies": { "express": "5" } }',
  'node_modules/shop/index.js': "exports.listItems = function listItems() {\n  require('sorter').sortAll();\n};",
  'node_modules/sorter/index.js':
    'exports.sortAll = () => {\n  for (const end = Date.now() + 200; Date.now() < end; );\n};',
};
/** Long after a sample would have ended. */
const isLate = ({ seq }: Beat): boolean => seq >= 10;

test('an application below node_modules is named with its library, and a busy loop is no full pool', async () => {
  const program = await start(INSTALLED);
  const { hotFunction, threadPool } = await program.beat((beat) => beat.hotFunction && beat.threadPool);
  expect(hotFunction).toMatchObject({ at: 'listItems (shop/index.js:2)', library: 'sorter' });
  expect(threadPool).toEqual({ size: 4, waitMs: expect.any(Number) });
  expect(threadPool?.waitMs).toBeLessThan(100);
});

test.each([
  ['a debugger may attach', { command: [NODE, '--inspect=127.0.0.1:0', 'main.cjs'] }],
  ['a profiler runs', { command: [NODE, '--cpu-prof', 'main.cjs'] }],
  ['it is switched off', { env: { MUSTER_DISABLE_HOOKS: 'hot-function' } }],
])('no function is named while %s', async (_, launch) => {
  const beat = await (await start(INSTALLED, launch)).beat(isLate);
  expect([beat.hotFunction, beat.threadPool?.size]).toEqual([undefined, 4]);
});

test('the pool is not probed while that is switched off', async () => {
  const program = await start(INSTALLED, { env: { MUSTER_DISABLE_HOOKS: 'thread-pool' } });
  expect((await program.beat(({ hotFunction }) => hotFunction)).threadPool).toBeUndefined();
});
