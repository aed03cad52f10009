/**
 * A lower bound for a local cluster at rest: one of eight processes that have the timers and messages on which
 * detection and failover times depend, and store what a cluster stores. They check nothing and decide nothing, and every
 * message is one UDP packet of JSON.
 */
import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { freemem } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { beatOf } from './sample-beat.js';

export interface SkeletonSetup {
  readonly place: number;
  readonly folder: string;
  readonly logs: boolean;
}

type Kind = 'ask' | 'tell' | 'beat' | 'logs';

const [COORDINATORS, LEADER, PRODUCERS, CONSUMER, GATEWAY, MEMBERS, BUS] = [[0, 1, 2], 0, [3, 4], 5, 6, 7, 7];
const [MAIN_PORT, THREAD_PORT] = [29_100, 29_110];
const setup = (isMainThread ? JSON.parse(process.argv[2]!) : workerData) as SkeletonSetup;
const { place, folder, logs } = setup;
const isCoordinator = COORDINATORS.includes(place);

const store = isMainThread ? await openStore() : undefined;
const socket = createSocket('udp4').bind((isMainThread ? MAIN_PORT : THREAD_PORT) + place, '127.0.0.1');
const send = (kind: Kind, port: number, body?: unknown): void =>
  socket.send(JSON.stringify({ kind, body }), port, '127.0.0.1');

socket.on('message', (bytes, { port }) => {
  const { kind, body } = JSON.parse(String(bytes)) as { kind: Kind; body: unknown };
  if (kind === 'ask' || place === BUS) send('tell', port);
  if (kind === 'logs' || place === BUS) store?.(JSON.stringify(body));
  if (place === BUS) for (const to of kind === 'beat' ? COORDINATORS : [CONSUMER]) send(kind, MAIN_PORT + to, body);
});

if (isMainThread && place !== BUS) {
  const publish = (beat: unknown): void => send('beat', MAIN_PORT + BUS, beat);
  new Worker(import.meta.filename, { workerData: setup }).on('message', publish);
  every(100); // samples the delay of the event loop
  every(1000, () => send('ask', MAIN_PORT + ((place + 1) % MEMBERS))); // probe of gossip
  if (isCoordinator) every(250); // a coordinator checks itself
  if (isCoordinator) beatEverySecond(publish);
  if (place === LEADER) every(1000, () => send('tell', MAIN_PORT + GATEWAY)); // pulse of the live view
  if (logs && PRODUCERS.includes(place))
    every(1000, () => send('logs', MAIN_PORT + BUS, Array.from({ length: 5 }, logRecord)));
}
if (!isMainThread && !isCoordinator) {
  every(200); // the agent's thread watches the main loop
  beatEverySecond((beat) => parentPort?.postMessage(beat));
}
if (!isMainThread && place === LEADER)
  every(100, () => {
    for (const to of COORDINATORS.slice(1)) send('ask', THREAD_PORT + to); // heartbeat of Raft
  });

/** On a grid like the cluster's timers, but between their ticks, so that neither warms the caches for the other. */
function every(intervalMs: number, work = (): void => {}): void {
  const sinceTickMs = (Math.floor(Number(process.hrtime.bigint()) / 1e6) + 25) % intervalMs;
  const delayMs = intervalMs - sinceTickMs;
  // A timer can fire a little early.
  setTimeout(
    () => {
      every(intervalMs, work);
      work();
    },
    delayMs > 2 ? delayMs : delayMs + intervalMs,
  );
}

/** Every sixth beat also checks the direct lanes. */
function beatEverySecond(publish: (beat: unknown) => void): void {
  let seq = 0;
  every(1000, () => {
    const readings = [readFileSync('/proc/stat').length, freemem(), process.cpuUsage()];
    const beat = { ...beatOf(place, ++seq, 1000), readings };
    publish(beat);
    if (seq % 6 === 0) for (const to of COORDINATORS) if (to !== place) send('ask', MAIN_PORT + to, beat);
  });
}

function logRecord(): object {
  return { id: randomUUID(), message: 'cache refreshed, 200 entries' };
}

/** The bus appends to SQLite, and the consumer inserts into the embedded PostgreSQL. */
async function openStore(): Promise<((json: string) => unknown) | undefined> {
  if (place === BUS) {
    const database = new (await import('node:sqlite')).DatabaseSync(join(folder, 'bus.sqlite'));
    database.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
    database.exec('CREATE TABLE record (value TEXT)');
    const insert = database.prepare('INSERT INTO record VALUES (?)');
    return (json) => insert.run(json);
  }
  if (place !== CONSUMER) return undefined;
  // As in the consumer: no compiling in the background.
  for (const flag of ['--liftoff-only', '--no-wasm-tier-up', '--no-wasm-dynamic-tiering']) setFlagsFromString(flag);
  const database = await (await import('@electric-sql/pglite')).PGlite.create(join(folder, 'pglite'));
  await database.exec('CREATE TABLE log (id uuid PRIMARY KEY, message text)');
  return (json) => database.query('INSERT INTO log SELECT * FROM json_populate_recordset(NULL::log, $1)', [json]);
}
