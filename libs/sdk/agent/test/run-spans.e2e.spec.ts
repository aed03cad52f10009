/** Tests `muster run --spans` with a small program that exports spans as OpenTelemetry would. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { freePort, Inbox, until } from '@muster/testing';
import { NODE, type Preloaded, preloadFixture, ROOT } from '../testing/preloaded.js';

const start = preloadFixture();
/** The fixture names its coordinator in `MUSTER_URL`, which a wrapper that is a member does not read. */
const WITH_COORDINATOR = ['sh', '-c', 'export MUSTER_CLUSTER_COORDINATORS="$MUSTER_URL"; exec "$@"', 'sh'];
const MUSTER = [...WITH_COORDINATOR, process.execPath, join(ROOT, 'apps', 'cli', 'dist', 'main.js'), 'run'];
const SPANS = ['--spans', '--service', 'orders'];

/** Sends one bad export, and then a span every 200 ms. It sends a last one when it is stopped. */
const SENDER = `
const { randomBytes } = require('node:crypto');
const endpoint = process.argv[2] ?? process.env.OTEL_EXPORTER_OTLP_ENDPOINT;
const post = (body) => fetch(endpoint + '/v1/traces', { method: 'POST', body, headers: { 'content-type': 'application/json' } });
const texts = (all) => Object.entries(all).map(([key, stringValue]) => ({ key, value: { stringValue } }));
const span = () => ({
  traceId: randomBytes(16).toString('hex'), spanId: randomBytes(8).toString('hex'), name: 'GET /orders/:id', kind: 2,
  startTimeUnixNano: Date.now() - 5 + '000000', endTimeUnixNano: Date.now() + '000000',
  attributes: [...texts({ 'http.request.method': 'GET', 'http.route': '/orders/:id' }), { key: 'http.response.status_code', value: { intValue: 200 } }],
});
const resource = { attributes: texts({ 'telemetry.sdk.language': 'python' }) };
const send = () => post(JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span()] }] }] }));
process.on('SIGTERM', () => send().then(({ status }) => { console.log('last export: ' + status); process.exit(0); }));
post('{"resourceSpans":[').then(({ status }) => console.log('bad export: ' + status), () => {});
setInterval(() => send().catch(() => {}), 200);
`;

const run = (args: readonly string[], env = {}): Promise<Preloaded> =>
  start({ 'sender.cjs': SENDER }, { command: [...MUSTER, ...args], env: { NODE_OPTIONS: '', ...env } });
const reportsRoute = (program: Preloaded): Promise<unknown> =>
  program.beat((beat) => JSON.stringify(beat).includes('GET /orders/:id'));

test("a program's spans reach its heartbeats, also after bad input, and its last export is taken", async () => {
  const program = await run([...SPANS, '--', NODE, 'sender.cjs']);
  await program.prints('bad export: 400');
  await program.prints('an export was refused: it cannot be read as OTLP');
  await reportsRoute(program);
  await program.prints('spans arrive from Python');
  const counting = program.coordinator.beats.find(({ observes }) => observes?.includes('work'));
  expect([counting?.runtime?.name, counting?.vitals.unmeasured]).toEqual(['python', { eventLoop: true }]);
  program.process.signal('SIGTERM');
  expect(await program.ended()).toBe(0);
  expect(program.process.output).toContain('last export: 200');
});

test("a program's former backend still gets its exports, and the heartbeats get its spans", async () => {
  const backend = await Inbox.open();
  const former = { OTEL_EXPORTER_OTLP_ENDPOINT: `${new URL(backend.url).origin}/otlp` };
  const program = await run([...SPANS, '--', NODE, 'sender.cjs'], former);
  await reportsRoute(program);
  const passedOn = await until('an export is passed on', () =>
    backend.received.find(({ text }) => /orders/.test(text)),
  );
  expect(passedOn.path).toBe('/otlp/v1/traces');
  program.process.signal('SIGTERM');
  expect(await program.ended()).toBe(0);
  await backend.close();
});

test('a sidecar reports the spans of a program that it did not start', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server.unref(), 'listening');
  const [port, spansPort] = [(server.address() as AddressInfo).port, await freePort()];
  const sidecar = await run([...SPANS, '--host', '127.0.0.1', '--port', `${port}`, '--spans-port', `${spansPort}`]);
  const endpoint = `http://127.0.0.1:${spansPort}`;
  await sidecar.prints(`spans are received at ${endpoint}`);
  await start({ 'sender.cjs': SENDER }, { command: [NODE, 'sender.cjs', endpoint], env: { NODE_OPTIONS: '' } });
  await reportsRoute(sidecar);
  const second = await run([...SPANS, '--spans-port', `${spansPort}`, '--', NODE, 'sender.cjs']);
  expect(await second.ended()).toBe(1);
  expect(second.process.output).toContain('give another --spans-port');
  sidecar.process.signal('SIGTERM');
  expect(await sidecar.ended()).toBe(0);
  server.close();
});

// Only Linux shows the connections of another process.
if (process.platform === 'linux')
  test('a request that the program does not read fails in its heartbeats', async () => {
    const server = createServer({ pauseOnConnect: true }, (socket) => socket.unref()).listen(0, '127.0.0.1');
    await once(server.unref(), 'listening');
    const [port, spansPort] = [(server.address() as AddressInfo).port, await freePort()];
    const sidecar = await run([...SPANS, '--host', '127.0.0.1', '--port', `${port}`, '--spans-port', `${spansPort}`]);
    await sidecar.prints('joins the service');
    connect(port, '127.0.0.1').end('GET / HTTP/1.0\r\n\r\n').unref();
    await sidecar.beat(({ results }) => results?.routes !== undefined);
    // The wrapper's own checks wait unread too, and must not count.
    const routes = [{ route: 'work without a span', total: 1, failures: { code: 'hung' } }];
    expect(sidecar.coordinator.beats.find(({ results }) => results?.routes)?.results?.routes).toMatchObject(routes);
    sidecar.process.signal('SIGTERM');
    expect(await sidecar.ended()).toBe(0);
    server.close();
  });

test.each([
  ['fails', [NODE, '-e', 'process.exit(3)'], 3],
  ['is missing', ['no-such-program'], 127],
])('the wrapper ends with the code of a program that %s', async (_name, command, code) => {
  expect(await (await run([...SPANS, '--', ...command])).ended()).toBe(code);
});

test.each([
  [['--spans'], '--spans needs --service'],
  [[...SPANS, '--preload'], 'leave out --spans or --preload'],
  [[...SPANS, '--job', 'tax'], 'leave out --spans or --job'],
  [['--service', 'orders', '--spans-port', '4318'], '--spans-port needs --spans'],
])('%j is refused with the reason', async (flags, reason) => {
  const program = await run([...flags, '--', NODE, '-e', '']);
  expect(await program.ended()).toBe(2);
  expect(program.process.output).toContain(reason);
});

test('a job that the environment declares runs without its spans', async () => {
  const program = await run([...SPANS, '--', NODE, '-e', ''], { MUSTER_JOB: 'tax' });
  expect(await program.ended()).toBe(0);
  expect(program.process.output).toContain('its spans are not read');
});
