/** `muster-agent` as it is packed. `packages.long.spec.ts` installs it and runs it against a cluster. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UserProject } from '../testing/user-project.js';
import { repositoryFile } from './repository.js';

const OPTIONS =
  "{ service: 'packed', httpUrl: () => 'http://127.0.0.1:2', coordinators: ['http://127.0.0.1:1'], logger: false }";
const user = new UserProject(mkdtempSync(join(tmpdir(), 'muster-agent-')));
const installed = (name: string): string => join(user.folder, 'node_modules', name);
const run = (code: string): Promise<string> => user.run('node', '--eval', `(async () => { ${code} })()`);

beforeAll(async () => {
  await run(`const { draftAgent } = await import('${pathToFileURL(repositoryFile('tools/release/draft-agent.mjs')).href}');
    await draftAgent(...${JSON.stringify([repositoryFile(''), installed('muster-agent'), '1.0.0'])});`);
  symlinkSync(repositoryFile('node_modules/zod'), installed('zod'));
}, 120_000);
afterAll(() => rmSync(user.folder, { recursive: true, force: true }));

test('require and import give the same agent and the same client', async () => {
  const printed = await run(`const all = require('muster-agent');
    const [{ Agent }, { connect }] = [await import('muster-agent'), await import('muster-agent/client')];
    console.log(all.Agent === Agent, all.connect === connect, Agent.name, connect('http://127.0.0.1:1').status().source);`);
  expect(printed).toBe('true true Agent null\n');
});

test('it loads as in a bundle that is an ES module: without __filename, __dirname and a require for built-in modules', async () => {
  const printed = await run(`const Module = require('node:module');
    globalThis.bundled = (load) => (name) => Module.isBuiltin(name) ? assert.fail('require of ' + name) : load(name);
    Module.wrap = (code) => '((exports, load, module) => ((require) => {' + code + '\\n})(bundled(load)))';
    delete globalThis.__filename;
    delete globalThis.__dirname;
    const redis = await require('muster-agent/sessions').openStore({ url: 'redis://127.0.0.1:1', namespace: 'sessions' });
    console.log(require('muster-agent').Agent.name, await redis.ping().catch((error) => error.name));
    await redis.close();`);
  expect(printed).toBe('Agent StoreError\n');
});

test('no version of a peer makes npm refuse the package', () => {
  const manifest = JSON.parse(readFileSync(installed('muster-agent/package.json'), 'utf8')) as Record<string, object>;
  expect(new Set(Object.values(manifest['peerDependencies'] ?? {}))).toEqual(new Set(['*']));
});

test('zod is loaded only to explain an invalid option', async () => {
  const printed = await run(`const { Agent } = require('muster-agent');
    const agent = new Agent({ ...${OPTIONS}, httpUrl: 'http://127.0.0.1:9000' });
    await agent.start();
    const server = require('node:http').createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    agent.countRequests(server);
    await require('node:events').once(server, 'listening');
    await fetch('http://127.0.0.1:' + server.address().port);
    server.close().closeAllConnections();
    agent.stop();
    console.log(require.resolve('zod') in require.cache);
    try { new Agent({ ...${OPTIONS}, service: 'Billing' }); } catch (error) { console.log(error.message); }`);
  expect(printed).toMatch(/^false\nthis node cannot be a member: service: must be 1-63 lower-case.*\n$/);
});

test('two copies in one process run side by side, each under its own node id', async () => {
  cpSync(installed('muster-agent'), installed('other-agent'), { recursive: true });
  const printed =
    await run(`const agents = ['muster-agent', 'other-agent'].map((name) => new (require(name).Agent)(${OPTIONS}));
    for (const agent of agents) await agent.start();
    console.log(new Set(agents.map(({ nodeId }) => nodeId)).size);
    for (const agent of agents) agent.stop();`);
  expect(printed).toBe('2\n');
});

test('gossip is loaded only by its own entry, and runs from there', async () => {
  const printed = await run(`require('muster-agent');
    console.log(Object.keys(require.cache).some((file) => file.endsWith('gossip-node.cjs')));
    const { startGossip } = await import('muster-agent/gossip');
    const seed = require('node:net').createServer().listen(0, '127.0.0.1');
    const { once } = require('node:events');
    await once(seed, 'listening');
    const gossip = startGossip({ nodeId: 'packed', incarnation: 1, isDraining: false }, {
      service: 'packed', httpUrl: 'http://127.0.0.1:2', port: 0,
      key: Buffer.alloc(32).toString('base64'), join: ['127.0.0.1:' + seed.address().port] });
    await once(seed.on('connection', (socket) => socket.destroy()), 'connection');
    await gossip.leave();
    seed.close(() => console.log('it called its seed'));`);
  expect(printed).toBe('false\nit called its seed\n');
});

test('what `npm pack -w` writes needs no private library of the workspace', async () => {
  const checkout = new UserProject(repositoryFile(''));
  const file = await checkout.run('npm', 'pack', '--silent', '-w', '@muster/agent', '--pack-destination', user.folder);
  const manifest = await user.run('tar', '-xzOf', /\S+\.tgz/.exec(file)?.[0] ?? file, 'package/package.json');
  expect(manifest.match(/@muster\/\w+/g)).toEqual(['@muster/agent', '@muster/contracts']);
}, 120_000);

test('without kafkajs, heartbeat.kafka says what to install', async () => {
  const printed = await run(`const { Agent } = require('muster-agent');
    const logger = { warn: (text) => text.includes('Kafka') && (console.log(text), agent.stop()), log() {}, error() {} };
    const agent = new Agent({ ...${OPTIONS}, logger, heartbeat: { kafka: { brokers: ['127.0.0.1:1'] } } });
    await agent.start();`);
  expect(printed).toContain('heartbeat.kafka needs the package kafkajs: run npm install kafkajs');
});

test('sessions work from their own entry without NestJS, and bring their Redis client', async () => {
  const printed = await run(`const { openStore, Sessions } = await import('muster-agent/sessions');
    const store = await openStore({ url: 'sqlite:sessions.db', namespace: 'sessions' });
    const sessions = new Sessions({ store });
    await sessions.start();
    console.log(await sessions.count());
    await sessions.close();
    const redis = await openStore({ url: 'redis://127.0.0.1:1', namespace: 'sessions' });
    console.log(await redis.ping().catch((error) => error.name));
    await Promise.all([store.close(), redis.close()]);`);
  expect(printed).toBe('0\nStoreError\n');
});

test.each(['--require', '--import'])('%s muster-agent/register loads the preload', async (option) => {
  const code = "console.log(Symbol.for('muster.preload') in process)";
  expect(await user.run('node', option, 'muster-agent/register', '--eval', code)).toBe('true\n');
});
