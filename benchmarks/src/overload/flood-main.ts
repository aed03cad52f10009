/**
 * `node flood-main.js URL TIMES [TOKEN]`: measures how many GETs a server answers, then sends so many times that, whatever it
 * answers. It uses bare sockets, because an HTTP client costs more than the server's refusal.
 */
import { connect, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

/** Requests a second. */
export type FloodRates = Readonly<Record<'capacity' | 'sent' | 'served' | 'refused', number>>;

const CONNECTIONS_MAX = 2000;
const CALIBRATION = { connections: 16, ms: 2000 };

const url = new URL(process.argv[2] ?? '');
const access = process.argv[4] === undefined ? '' : `Authorization: Bearer ${process.argv[4]}\r\n`;
const request = Buffer.from(`GET ${url.pathname} HTTP/1.1\r\nHost: ${url.host}\r\n${access}\r\n`);
const idle: Socket[] = [];
let counts = { sent: 0, served: 0, refused: 0 };
let [connections, isCalibrating] = [0, true];

function open(): Socket {
  connections += 1;
  const socket = connect(Number(url.port), url.hostname);
  socket.on('error', () => undefined).on('close', () => (connections -= 1));
  return socket.on('data', (bytes: Buffer) => {
    const at = bytes.indexOf('HTTP/1.1 ');
    if (at < 0) return;
    counts[bytes.toString('latin1', at + 9, at + 12) === '200' ? 'served' : 'refused'] += 1;
    if (isCalibrating) socket.write(request);
    else idle.push(socket);
  });
}

/** A request that finds every connection waiting is not sent. */
function send(): void {
  const socket = idle.pop() ?? (connections < CONNECTIONS_MAX ? open() : undefined);
  if (socket === undefined || socket.destroyed) return;
  counts.sent += 1;
  socket.write(request);
}

process.on('disconnect', () => process.exit());
for (let count = 0; count < CALIBRATION.connections; count++) send();
// The first period warms the server up.
await pause(CALIBRATION.ms);
counts.served = 0;
await pause(CALIBRATION.ms);
const capacity = (1000 * counts.served) / CALIBRATION.ms;
[counts, isCalibrating] = [{ sent: 0, served: 0, refused: 0 }, false];

const startedMs = performance.now();
const seconds = (): number => (performance.now() - startedMs) / 1000;
let due = 0;
setInterval(() => {
  for (const until = seconds() * capacity * Number(process.argv[3]); due < until; due++) send();
}, 2);
process.on('message', () => {
  const rates = Object.entries(counts).map(([name, count]) => [name, count / seconds()]);
  process.send?.({ capacity, ...Object.fromEntries(rates) });
});
process.send?.('flooding');
