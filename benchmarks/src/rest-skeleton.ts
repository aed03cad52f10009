/**
 * A lower bound for a local cluster at rest: one of eight processes that have the timers and messages on which
 * detection and failover times depend, and do no work. Every message is one byte over UDP.
 */
import { createSocket } from 'node:dgram';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';

/** Places 0 to 2 are coordinators, 3 to 6 other members. */
const [COORDINATORS, LEADER, MEMBERS, BUS] = [[0, 1, 2], 0, 7, 7];
const FIRST_PORT = isMainThread ? 29_100 : 29_110;
const place = Number(isMainThread ? process.argv[2] : workerData);
const isCoordinator = COORDINATORS.includes(place);

const socket = createSocket('udp4').bind(FIRST_PORT + place, '127.0.0.1');
const send = (kind: '?' | '!', to: number): void => socket.send(kind, FIRST_PORT + to, '127.0.0.1');
const every = (intervalMs: number, work = (): void => {}): void => void setInterval(work, intervalMs);

socket.on('message', (kind, { port }) => {
  if (String(kind) !== '?') return;
  send('!', port - FIRST_PORT);
  if (place === BUS) for (const to of COORDINATORS) send('!', to);
  // Raft tells the main thread that it is in contact.
  parentPort?.postMessage(0);
});

if (isMainThread && place !== BUS) {
  new Worker(import.meta.filename, { workerData: place }).on('message', () => {});
  every(50); // samples the delay of the event loop
  every(1000, () => send('?', BUS)); // heartbeat
  every(1000, () => send('?', (place + 1) % MEMBERS)); // probe of gossip
  if (isCoordinator) every(250); // a coordinator checks itself
}
if (!isMainThread && !isCoordinator) every(200); // the agent's thread watches the main loop
if (!isMainThread && place === LEADER)
  every(100, () => {
    for (const to of COORDINATORS.slice(1)) send('?', to);
    parentPort?.postMessage(0);
  });
