/** Real sockets in front of a bus that can stall and fail. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { loadConfig } from '@muster/config';
import { BusError, type LogRecord } from '@muster/contracts';
import { freePort, until } from '@muster/testing';
import { Registry } from 'prom-client';
import { producerSchema } from '../config.js';
import { SyslogServer } from './syslog-server.js';

const ignore = (): void => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
let [port, metrics, stored] = [0, new Registry(), [] as LogRecord[]];
let beforeStoring: (records: readonly LogRecord[]) => Promise<void>;
let server: SyslogServer | null;

function newServer(registry: Registry): SyslogServer {
  const env = { MUSTER_SYSLOG_PORT: String(port), MUSTER_SYSLOG_QUEUE_MAX: '10', MUSTER_SYSLOG_CONNECTIONS_MAX: '1' };
  const publish = async (records: readonly LogRecord[]): Promise<void> => {
    await beforeStoring(records);
    stored.push(...records);
  };
  return new SyslogServer(loadConfig(producerSchema, { env }), { nodeId: 'p', logger, metrics: registry }, { publish });
}

beforeEach(async () => {
  [port, metrics, stored] = [await freePort(), new Registry(), []];
  beforeStoring = () => Promise.resolve();
  server = newServer(metrics);
  await server.onModuleInit();
});
afterEach(() => server?.onModuleDestroy());

const open = (): Socket => connect(port, '127.0.0.1').on('error', ignore).resume();
const shows = (line: string) =>
  until(line, async () => (await metrics.metrics()).includes(`producer_syslog_${line}\n`));
const messages = (count: number) =>
  until(`${count} records`, () => stored.length >= count && stored.map(({ message }) => message));

function sendUdp(text: string): void {
  const socket = createSocket('udp4');
  socket.send(text, port, '127.0.0.1', () => socket.close());
}

test.each([
  ['Python', '<12>disk full\0', { service: 'syslog', source: '127.0.0.1' }],
  ['a C library', '<12>Jan  2 03:04:05 cron[7]: disk full', { service: 'cron', source: '127.0.0.1' }],
  ['Go', '<12>2026-01-02T03:04:05Z web shop[7]: disk full\n', { source: 'web', timeUnixMs: 1_767_323_045_000 }],
  ['Docker', '<12>Jan  2 03:04:05 web 4f2a[7]: disk full', { attributes: { program: '4f2a' } }],
  ['a JSON logger', '<14>1 - web shop - - - {"level":"warn","msg":"disk full","free":0}', { attributes: { free: 0 } }],
])('a message in the form of %s is read', async (_sender, text, expected) => {
  sendUdp(text);
  await messages(1);
  expect(stored).toMatchObject([{ level: 'warn', message: 'disk full', ...expected }]);
});

test('while the bus stalls, TCP waits and loses nothing, and UDP is dropped and counted', async () => {
  const stall = Promise.withResolvers<void>();
  beforeStoring = () => stall.promise;
  const sent = Array.from({ length: 1000 }, (_, at) => `line ${at} ${'x'.repeat(300)}`);
  open().end(sent.map((text) => `<14>${text}`).join('\r\n'));
  await shows('queued 10');
  sendUdp('<14>lost');
  await shows('dropped_total{reason="queue-full"} 1');
  await shows('queued 10');
  stall.resolve();
  expect(await messages(1000)).toEqual(sent);
});

test('a failed batch is sent again with the same ids', async () => {
  const ids: string[] = [];
  beforeStoring = async ([record]) => {
    if (ids.push(record!.id) === 1) throw new BusError('BUS_TIMEOUT', true, 'late');
  };
  sendUdp('<14>once');
  await messages(1);
  expect(ids).toEqual([stored[0]?.id, stored[0]?.id]);
});

test('a message that is too large for the bus does not hold up the others', async () => {
  beforeStoring = async (records) => {
    await new Promise(setImmediate);
    if (records.some(({ message }) => message === 'large')) throw new BusError('BUS_RECORD_TOO_LARGE', false, 'no');
  };
  open().end('a\nb\nlarge\nc\n');
  expect(await messages(3)).toEqual(['a', 'b', 'c']);
  await shows('dropped_total{reason="too-large"} 1');
});

test.each(['http', 'https'])('a client that speaks %s is turned away', async (scheme) => {
  await expect(fetch(`${scheme}://127.0.0.1:${port}/`, { method: 'POST', body: '<14>a\n' })).rejects.toThrow(
    'fetch failed',
  );
  await shows('dropped_total{reason="not-syslog"} 1');
  expect(stored).toEqual([]);
});

test('connections beyond the limit are closed, and a shutdown still reads the open ones', async () => {
  open().write('<14>first\n<14>unfinished');
  await messages(1);
  await once(open(), 'close');
  await shows('dropped_total{reason="connections-max"} 1');
  await server?.onModuleDestroy();
  server = null;
  expect(await messages(2)).toEqual(['first', 'unfinished']);
});

test('a port that is taken is named with its setting', async () => {
  await expect(newServer(new Registry()).onModuleInit()).rejects.toThrow(/is taken.*MUSTER_SYSLOG_PORT/);
});
