/** Real sockets in front of a bus that can stall and fail. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { loadConfig } from '@muster/config';
import { BusError, decodeLog, encodeLog, type LogRecord } from '@muster/contracts';
import { damaged, freePort, until } from '@muster/testing';
import fc from 'fast-check';
import { Registry } from 'prom-client';
import { producerSchema } from '../config.js';
import { SyslogServer } from './syslog-server.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };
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

const DATA = '[exampleSDID@32473 iut="3" eventSource="Application" eventID="1011"]';
const PRIORITY = '[examplePriority@32473 class="high"]';
const EVENT = '<165>1 2003-10-11T22:14:15.003Z mymachine.example.com evntslog - ID47';
const SU = "'su root' failed for lonvick on /dev/pts/8";
const DONUTS = "%% It's time to make the do-nuts.";
const FOLKS = "1990 Oct 22 10:52:01 TZ-6 scapegoat.dmz.example.org 10.1.2.3 sched[0]: That's All Folks!";
const OCTOBER = Date.parse('2003-10-11T22:14:15.003Z');

/** RFC 5424, sections 6.2.3.1, 6.3.5 and 6.5; RFC 3164, section 5.4; then what real senders write. */
const EXAMPLES: readonly (readonly [string, object])[] = [
  [
    `<34>1 2003-10-11T22:14:15.003Z mymachine.example.com su - ID47 - \uFEFF${SU}`,
    { message: SU, service: 'su', timeUnixMs: OCTOBER },
  ],
  [
    `<165>1 2003-08-24T05:14:15.000003-07:00 192.0.2.1 myproc 8710 - - ${DONUTS}`,
    { message: DONUTS, source: '192.0.2.1', timeUnixMs: Date.parse('2003-08-24T12:14:15Z') },
  ],
  [
    `${EVENT} ${DATA} \uFEFFAn application event log entry...`,
    { message: 'An application event log entry...', attributes: { data: DATA } },
  ],
  [`${EVENT} ${DATA}${PRIORITY}`, { message: DATA + PRIORITY, service: 'evntslog', timeUnixMs: OCTOBER }],
  [`${EVENT} ${DATA} ${PRIORITY}`, { message: PRIORITY, attributes: { data: DATA } }],
  [`${EVENT} [ ${DATA.slice(1)}${PRIORITY}`, { service: 'evntslog' }],
  ['<14>1 1985-04-12T23:20:50.52Z h a - - - m', { timeUnixMs: Date.parse('1985-04-12T23:20:50.520Z') }],
  ['<14>1 1985-04-12T19:20:50.52-04:00 h a - - - m', { timeUnixMs: Date.parse('1985-04-12T23:20:50.520Z') }],
  ['<14>1 2003-08-24T05:14:15.000000003-07:00 h a - - - m', { message: 'm' }],
  [`<34>Oct 11 22:14:15 mymachine su: ${SU}`, { message: SU, service: 'su', source: 'mymachine', level: 'fatal' }],
  ['Use the BFG!', { message: 'Use the BFG!', source: '127.0.0.1' }],
  ['<13>Feb  5 17:32:18 10.0.0.99 Use the BFG!', { message: 'Use the BFG!', source: '10.0.0.99' }],
  [
    `<165>Aug 24 05:34:00 CST 1987 mymachine myproc[10]: ${DONUTS}`,
    { message: DONUTS, source: 'mymachine', service: 'myproc', timeUnixMs: new Date(1987, 7, 24, 5, 34).getTime() },
  ],
  [`<0>${FOLKS}`, { message: FOLKS, level: 'fatal' }],
  [`<0>Oct 22 10:52:12 scapegoat ${FOLKS}`, { message: FOLKS, source: 'scapegoat' }],
  ['<14>1 - - - - - -', { message: '(no message)' }],
  ['<14>Oct 11 22:14:15 web cron[7]:', { message: '(no message)', service: 'cron' }],
  [`${EVENT} -  {"msg":"from rsyslog"}`, { message: 'from rsyslog' }],
  ['<14>1 of 3 disks failed', { message: '1 of 3 disks failed' }],
  [`${EVENT} - 2019-03-01T10:00:00Z was the last good backup`, { timeUnixMs: OCTOBER }],
  [`${EVENT} - {"time":"2019-03-01T10:00:00Z","msg":"a#012b"}`, { message: 'a#012b', timeUnixMs: 1_551_434_400_000 }],
  [`${EVENT} - Error: no#012#011at a.js #012  at #033[31mb.js`, { message: 'Error: no\n\tat a.js \n  at b.js' }],
  [`${EVENT} - tickets #012, #0123 (#011) and #015`, { message: 'tickets #012, #0123 (#011) and #015' }],
];

test.each(EXAMPLES)('%j is stored', async (text, expected) => {
  sendUdp(text);
  await messages(1);
  expect(stored).toMatchObject([expected]);
});

test.each([
  ['a delayed message keeps it', -7, true],
  ['a sender in a zone to the west gets the time of arrival', -300, false],
  ['a sender in a zone to the east gets the time of arrival', 345, false],
])('a time without a zone: %s', async (_claim, minutes, isKept) => {
  const [beforeMs, written] = [Date.now(), new Date(Date.now() + minutes * 60_000)];
  const stamp = `${written.toString().slice(4, 10)} ${written.toTimeString().slice(0, 8)}`;
  sendUdp(`<14>${stamp} web app: 2019-03-01T10:00:00Z was the last good backup`);
  await messages(1);
  const { timeUnixMs, attributes } = stored[0]!;
  expect([timeUnixMs === written.setMilliseconds(0), timeUnixMs >= beforeMs]).toEqual([isKept, !isKept]);
  expect(attributes['time']).toBe(isKept ? undefined : stamp);
});

async function dropped(): Promise<number> {
  const counted = await metrics.getSingleMetric('producer_syslog_dropped_total')?.get();
  return counted?.values.reduce((sum, { value }) => sum + value, 0) ?? 0;
}

test('of damaged and blank messages each is stored or counted', async () => {
  const samples = [...EXAMPLES.map(([text]) => Buffer.from(text)), Buffer.from(' ')];
  const sent = fc
    .sample(damaged(fc, ...samples), 3000)
    .map((bytes) => (bytes[0] === 0x3c ? bytes : Buffer.concat([Buffer.from('<'), bytes])));
  open().end(Buffer.concat([...sent.flatMap((bytes) => [Buffer.from(`${bytes.length} `), bytes]), Buffer.from(' \n')]));
  await shows('dropped_total{reason="empty"} 1');
  await messages(sent.length);
  expect(stored.filter((record) => decodeLog(encodeLog(record)).kind === 'ok')).toHaveLength(sent.length);
});

if (process.platform === 'linux')
  test('a burst of UDP that overflows the buffer of the kernel is counted', async () => {
    const [socket, count] = [createSocket('udp4'), 500];
    socket.connect(port, '127.0.0.1');
    await once(socket, 'connect');
    // A connected socket sends at once, so the server cannot read in between.
    for (let at = 0; at < count; at++) socket.send(`<14>${'x'.repeat(60_000)}`);
    await until('each is stored or counted', async () => stored.length + (await dropped()) === count);
    socket.close();
    expect(await metrics.metrics()).toMatch(/reason="receive-buffer"\} [1-9]/);
  });

test('at the limit, a connection that was silent for a minute gives way', async () => {
  const silent = open();
  silent.write('<14>first\n');
  await messages(1);
  const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now() + 61_000);
  open().end('<14>second\n');
  await once(silent, 'close').finally(() => clock.mockRestore());
  expect(await messages(2)).toEqual(['first', 'second']);
});
