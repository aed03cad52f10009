/** Tests with real libraries and servers which call a failing route is linked to, and who is blamed for the failure. */
import type { Beat } from '@muster/contracts';
import { until } from '@muster/testing';
import { programFixture } from '../testing/programs.js';

const run = programFixture();
const KIT = `import { once } from 'node:events'; import { createRequire } from 'node:module'; import { Agent } from '@muster/agent';
  const require = createRequire(import.meta.url), { env } = process, app = require('express')().set('env', 'test');
  await new Agent(options).start();
  const urlOf = async (server) => (await once(server.listen(0, '127.0.0.1'), 'listening'), 'http://127.0.0.1:' + server.address().port);
  const url = await urlOf(require('node:http').createServer(app));
  const ask = (path) => fetch(url + path).then((answer) => answer.text());
  const hiding = (work) => (_, response) => work().then(() => response.end(), () => response.sendStatus(500));
  const api = (status) => urlOf(require('node:net').createServer((socket) => socket.on('data', () => socket.write('HTTP/1.1 ' + status() + ' X\\r\\ncontent-length: 0\\r\\n\\r\\n'))));`;
const linksOf = ({ results }: Beat) =>
  results?.routes?.map(({ route, failures }) => `${route} ${failures.class} ${failures.via?.split(':')[0]}`).sort();
const callTo = ({ results }: Beat, scheme: string) => results?.calls?.find(({ to }) => to.startsWith(scheme));
const WITHOUT_CONTEXT = [process.execPath, '--no-async-context-frame'];

test('an axios error for a bad status is linked to its server, even without a context', async () => {
  const program = await run(
    `${KIT} const quota = await api(() => 429);
    app.get('/a', () => require('axios').get(quota, { proxy: false })).use((error, _, response, next) => response.sendStatus(500));
    await ask('/a'); await ask('/a');`,
    WITHOUT_CONTEXT,
  );
  const beat = await program.beat((one) => one.results?.failed === 2);
  expect(linksOf(beat)).toEqual(['GET /a overload http']);
  expect(beat.results?.calls?.map(({ failures }) => failures?.code)).toContain('429');
});

test.each([
  ['with', []],
  ['without', WITHOUT_CONTEXT],
])("a server that refuses customers' credentials is not reported as failing, %s a context", async (_, command) => {
  const program = await run(
    `${KIT} let status = 200; const login = await api(() => status); console.log('login at', login);
    app.get('/a', async (_, response) => response.sendStatus((await fetch(login)).status));
    for (let n = 0; n < 30; n++) await ask('/a');
    for (status = 401; ; await new Promise((go) => setTimeout(go, 100))) await ask('/a');`,
    command,
  );
  // The program's calls to itself do count as failed, because no route passes their refusals on.
  const beat = await program.beat((one) => one.results?.calls?.some(({ failures }) => (failures?.failed ?? 0) > 3));
  const login = /login at (\S+)/.exec(program.process.output)?.[1] ?? '';
  expect(callTo(beat, login)).not.toHaveProperty('failures');
});

test('a request body that arrives late is handled in the context of its own request', async () => {
  // The program also calls itself. If the handler ended that call, the call would be attributed to the request.
  const program = await run(`${KIT} const broken = await api(() => 500);
    app.post('/a', (request, response) => {
      request.resume().on('end', () => fetch(broken).then(() => response.sendStatus(500)));
      app.emit('begun');
    });
    const sent = require('node:http').request(url + '/a', { method: 'POST' }); sent.write('a');
    await once(app, 'begun'); sent.end('b');`);
  expect(linksOf(await program.beat(linksOf))).toEqual(['POST /a remote http']);
});

test('a request that passes a middleware ends the failure streak of the requests that failed in that middleware', async () => {
  const program = await run(`${KIT} let isBroken = true;
    app.use((_, response, next) => (isBroken ? response.sendStatus(500) : next())).get('/users/:id', (_, response) => response.end());
    await ask('/users/7'); isBroken = false; await ask('/users/7');`);
  const { results } = await program.beat((one) => one.results?.count === 2);
  expect(results?.routes).toMatchObject([{ route: 'GET /users/*', failures: { streak: 0 } }]);
});

/** Each of these pools has a single connection, which `leak` takes and never returns. */
const POOLS = Object.entries({
  pg: `const pool = new (require('pg').Pool)({ connectionString: env.DATABASE_URL, max: 1 });
    const query = (sql) => pool.query(sql), leak = async () => { await pool.connect(); pool.options.connectionTimeoutMillis = 200; };`,
  Knex: `const knex = require('knex')({ client: 'pg', connection: env.DATABASE_URL, pool: { min: 0, max: 1 } });
    const query = (sql) => knex.raw(sql), leak = async () => { await knex.transaction(); knex.client.pool.acquireTimeoutMillis = 200; };`,
  Sequelize: `const orm = new (require('sequelize'))(env.DATABASE_URL, { logging: false, pool: { max: 1 } });
    const query = (sql) => orm.query(sql), leak = async () => { await orm.transaction(); orm.connectionManager.pool.acquireTimeoutMillis = 200; };`,
});

if (!process.env['DATABASE_URL'] || !process.env['REDIS_URL'])
  test.todo('failures of drivers are linked (set DATABASE_URL and REDIS_URL to run it)');
else {
  test('a crash on an idle connection that the server has ended names that server', async () => {
    const { coordinator } =
      await run(`${KIT} const [idle, other] = [1, 2].map(() => new (require('pg').Client)(env.DATABASE_URL));
      await idle.connect(); await other.connect(); other.query('SELECT pg_terminate_backend($1)', [idle.processID]);`);
    await until('last words', () => coordinator.exits.length > 0);
    expect(coordinator.exits[0]).toMatchObject({ class: 'connect', via: expect.stringContaining('postgres://') });
  });

  test.each(POOLS)(
    'behind the pool of %s, an error about a missing column is attributed to the request that ran the query',
    async (_, pool) => {
      const program = await run(`${KIT} ${pool}
      app.get('/column', hiding(() => query('SELECT price'))).get('/own', hiding(() => query('SELECT 1/0')));
      await Promise.all(['/own', '/column', '/own', '/column', '/own', '/column'].map(ask));`);
      const beat = await program.beat((one) => one.results?.failed === 6);
      expect(linksOf(beat)).toEqual(['GET /column schema postgres', 'GET /own other ']);
      expect(JSON.stringify(beat.results?.routes)).toContain('42703');
      expect(callTo(beat, 'postgres')).not.toHaveProperty('failures');
    },
  );

  test.each(POOLS)(
    'a pool of %s with leaked connections is blamed on the caller, and not on the server',
    async (_, pool) => {
      const program = await run(`${KIT} ${pool} await leak();
      app.get('/a', hiding(() => query('SELECT 1'))); for (;;) await ask('/a');`);
      const beat = await program.beat((one) => one.results?.routes?.[0]?.failures.class === 'pool');
      expect(linksOf(beat)).toEqual(['GET /a pool postgres']);
      expect(callTo(beat, 'postgres')?.local?.failures).toMatchObject({ class: 'pool' });
    },
  );

  test.each([
    [
      'postgres',
      "const pool = new (require('pg').Pool)({ connectionString: env.DATABASE_URL }), use = () => pool.query('SELECT 1'); await use(); await pool.end();",
    ],
    [
      'redis',
      "const redis = new (require('ioredis'))(env.REDIS_URL), use = () => redis.ping(); await use(); await redis.quit();",
    ],
  ])(
    'calls on a client of %s that the program has closed are blamed on the caller, and not on the server',
    async (scheme, source) => {
      const program = await run(`${KIT} ${source} app.get('/a', use); await ask('/a');`);
      const beat = await program.beat(linksOf);
      expect(linksOf(beat)).toEqual([`GET /a local ${scheme}`]);
      expect(callTo(beat, scheme)).not.toHaveProperty('failures');
    },
  );
}

describe.each([
  ['fetch', `(to, stops) => fetch(to).then((answer) => (stops ? answer.body.cancel() : answer.text()))`],
  [
    'node:http',
    `(to, stops) => new Promise((go, fail) => {
      const request = require('node:http').get(to, (answer) => {
        answer.on('error', stops ? go : fail).on('end', go).resume();
        if (stops) request.destroy();
      });
    })`,
  ],
])('a download with %s', (_client, download) => {
  const UPSTREAM = `${KIT} const download = ${download}; let finish = () => {};
    const files = await urlOf(require('node:net').createServer((socket) => socket.on('error', () => {}).on('data', () =>
      socket.write('HTTP/1.1 200 OK\\r\\ncontent-length: 4\\r\\n\\r\\nab', () => finish(socket)))));
    console.log('files at', files);`;
  const filesOf = ({ process }: { process: { output: string } }): string =>
    /files at (\S+)/.exec(process.output)?.[1] ?? 'not yet';

  test("counts as the server's failure if the server cuts it after the status 200, until a download completes again", async () => {
    const program = await run(`${UPSTREAM} app.get('/a', hiding(() => download(files)));
      finish = (socket) => socket.end();
      for (let n = 0; n < 5; n++) await ask('/a');
      finish = (socket) => socket.write('cd');
      process.on('SIGHUP', () => ask('/a')); console.log('ready');`);
    const cut = await program.beat((one) => one.results?.failed === 5);
    await until('the handler of the signal', () => program.process.output.includes('ready'));
    expect(cut.results?.routes).toMatchObject([{ failures: { class: 'connect', via: filesOf(program) } }]);
    expect(callTo(cut, filesOf(program))?.failures).toMatchObject({ streak: 5 });
    program.process.signal('SIGHUP');
    const whole = await program.beat((one) => one.results?.count === 6);
    expect(callTo(whole, filesOf(program))?.failures?.streak ?? 0).toBe(0);
  });

  test('does not count as a failure if the program itself stops it', async () => {
    const program = await run(`${UPSTREAM} app.get('/a', hiding(() => download(files, true)));
      for (let n = 0; n < 3; n++) await ask('/a');`);
    const beat = await program.beat((one) => one.results?.count === 3);
    await until('the address', () => program.process.output.includes('files at'));
    expect(callTo(beat, filesOf(program))).toMatchObject({ n: 3 });
    expect(callTo(beat, filesOf(program))).not.toHaveProperty('failures');
  });
});
