import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import * as http2 from 'node:http2';
import { createServer as createSecureServer } from 'node:https';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { freePort, TestAuthority, TestTimers, until } from '@muster/testing';
import type { OtlpExport, OtlpSignal } from '../otlp-export.js';
import { Forwarder } from './forwarder.js';
import type { Backend } from './sender.js';

type Transport = OtlpExport['transport'];
type Answer = 'takes' | 'rejects some' | 'is busy' | 'refuses' | 'hangs up' | 'is silent';

const STATUSES = {
  http: { takes: 200, 'rejects some': 200, 'is busy': 503, refuses: 400 },
  grpc: { takes: 0, 'rejects some': 0, 'is busy': 14, refuses: 3 },
};
const BODY = Buffer.from(Array.from({ length: 200_000 }, (_, index) => index % 251));
/** Says that 7 spans are rejected, with the reason `ada`. */
const PARTIAL_SUCCESS = Buffer.from('0a0708071203616461', 'hex');
const cleanUps: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp())));

/** A backend that gives the answers in turn, and then takes everything. */
async function listen(transport: Transport, port: number, answers: Answer[] = [], tls?: object) {
  const received: { path: string | undefined; headers: object; body: Buffer }[] = [];
  const sockets = new Set<Socket>();
  const hangUp = (): void => sockets.forEach((socket) => socket.destroy());
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    received.push({ path: request.url, headers: request.headers, body: await buffer(request) });
    const answer = answers.shift() ?? 'takes';
    if (answer === 'is silent') return;
    if (answer === 'hangs up') return hangUp();
    if (transport === 'http') response.statusCode = STATUSES.http[answer];
    else response.addTrailers({ 'grpc-status': STATUSES.grpc[answer] });
    const message = answer === 'rejects some' ? PARTIAL_SUCCESS : Buffer.alloc(0);
    response.end(transport === 'http' ? message : Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
  };
  const plain = (): Server => (transport === 'http' ? createServer() : http2.createServer());
  const secure = (options: object): Server =>
    transport === 'http' ? createSecureServer(options) : http2.createSecureServer(options);
  const server = tls === undefined ? plain() : secure(tls);
  server.on('request', (request: IncomingMessage, response: ServerResponse) => void handle(request, response));
  server.on('connection', (socket) => sockets.add(socket));
  cleanUps.push(hangUp, () => server.close());
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return received;
}

function forwarderTo(transport: Transport, origin: string, tls: Backend['tls'] = {}) {
  const [timers, lines] = [new TestTimers(), [] as string[]];
  const backendOf = (signal: OtlpSignal): Backend => ({ httpUrl: `${origin}/v1/${signal}`, grpcOrigin: origin, tls });
  const backends = { traces: backendOf('traces'), metrics: backendOf('metrics'), logs: backendOf('logs') };
  const forwarder = new Forwarder({ backends, timers, say: (line) => lines.push(line) });
  cleanUps.push(() => timers.result(forwarder.close()));
  const forward = (signal: OtlpSignal = 'traces', headers = {}): void =>
    forwarder.forward({ signal, transport, headers, body: BODY });
  const allAnswered = () => timers.until('nothing is held', () => forwarder.heldBytes === 0);
  return { forwarder, timers, lines, forward, allAnswered };
}

describe.each<Transport>(['http', 'grpc'])('forwarding by %s', (transport) => {
  it.each([
    ['traces', 'trace.v1.TraceService'],
    ['metrics', 'metrics.v1.MetricsService'],
    ['logs', 'logs.v1.LogsService'],
  ] as const)('passes %s on with their bytes and headers', async (signal, service) => {
    const port = await freePort();
    const received = await listen(transport, port);
    const { forward, allAnswered } = forwarderTo(transport, `http://127.0.0.1:${port}`);
    const own = { authorization: 'Bearer abc', 'content-type': 'a/b', 'content-encoding': 'gzip', 'x-tenant': 'shop' };
    forward(signal, { ...own, host: 'receiver', connection: 'x-hop', 'x-hop': '1', 'transfer-encoding': 'chunked' });
    await allAnswered();
    const path = transport === 'http' ? `/v1/${signal}` : `/opentelemetry.proto.collector.${service}/Export`;
    expect(received.map((request) => [request.path, request.body.equals(BODY)])).toEqual([[path, true]]);
    expect(received[0]?.headers).toMatchObject(own);
    expect(JSON.stringify(received[0]?.headers)).not.toMatch(/receiver|x-hop|chunked/);
  });

  it.each<[Answer, number]>([
    ['is busy', 2],
    ['hangs up', 2],
    ['refuses', 1],
  ])('to a backend that %s takes %d attempts', async (answer, attempts) => {
    const port = await freePort();
    const received = await listen(transport, port, [answer]);
    const { forward, allAnswered } = forwarderTo(transport, `http://127.0.0.1:${port}`);
    forward();
    await allAnswered();
    expect(received).toHaveLength(attempts);
  });

  it('says once that the backend rejects a part, without its reason, and repeats nothing', async () => {
    const port = await freePort();
    const received = await listen(transport, port, ['takes', 'rejects some', 'rejects some']);
    const { forward, allAnswered, lines } = forwarderTo(transport, `http://127.0.0.1:${port}`);
    for (const lineCount of [0, 1, 1]) {
      forward();
      await allAnswered();
      expect(lines).toHaveLength(lineCount);
    }
    expect([received.length, lines[0]]).toEqual([
      3,
      `the backend rejects a part of traces for 127.0.0.1:${port} (7 in one export); its own log may say why`,
    ]);
  });

  it('reaches a backend that starts late', async () => {
    const port = await freePort();
    const { forward, allAnswered, timers, lines } = forwarderTo(transport, `http://127.0.0.1:${port}`);
    forward();
    await timers.until('it has complained', () => lines.length > 0);
    const received = await listen(transport, port);
    await allAnswered();
    expect(received).toHaveLength(1);
    expect(lines).toEqual([expect.stringContaining('ECONNREFUSED'), expect.stringContaining('caught up')]);
  });

  it('ends although the backend is silent', async () => {
    const port = await freePort();
    const received = await listen(transport, port, ['is silent']);
    const { forward, forwarder, timers, lines } = forwarderTo(transport, `http://127.0.0.1:${port}`);
    forward();
    await until('the export has come', () => received.length > 0);
    await timers.result(forwarder.close());
    expect(lines).toEqual([`1 export of traces for 127.0.0.1:${port} could not be passed on before the end`]);
  });

  it('shows its client certificate, and sends nothing to a backend that it does not trust', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'muster-forwarding-'));
    cleanUps.push(() => rmSync(folder, { recursive: true }));
    const authority = await TestAuthority.create(folder);
    const [own, port] = [await authority.issue('backend'), await freePort()];
    const [ca, cert, key] = [authority.caFile, own.certFile, own.keyFile].map((file) => readFileSync(file));
    const received = await listen(transport, port, [], { ca, cert, key, requestCert: true, rejectUnauthorized: true });
    const distrusting = forwarderTo(transport, `https://127.0.0.1:${port}`, own);
    distrusting.forward();
    await distrusting.timers.until('it has complained', () => distrusting.lines.length > 0);
    expect([received.length, distrusting.lines[0]]).toEqual([0, expect.stringMatching(/CERT|SIGNATURE/)]);
    const trusting = forwarderTo(transport, `https://127.0.0.1:${port}`, { ...own, caFile: authority.caFile });
    trusting.forward();
    await trusting.allAnswered();
    expect(received).toHaveLength(1);
    const listing = forwarderTo(transport, `https://127.0.0.1:${port}`, {
      ...own,
      listAuthorities: () => [String(ca)],
    });
    listing.forward();
    await listing.allAnswered();
    expect(received).toHaveLength(2);
  });
});
