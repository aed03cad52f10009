/**
 * A member for `rates`, on the port that its argument names. It answers `/wait?MS` after that time, `/work?MS` likewise
 * but only ten at once, and `/hang` never.
 */
import { createServer } from 'node:http';

const WORKERS = 10;
/** When each worker is free again. A request is worked on also if its caller has left. */
const freeAtMs = Array.from({ length: WORKERS }, () => 0);

function waitForWorker(workMs: number): number {
  const nowMs = performance.now();
  const doneMs = Math.max(nowMs, freeAtMs.shift() ?? 0) + workMs;
  freeAtMs.push(doneMs);
  return doneMs - nowMs;
}

createServer({ keepAliveTimeout: 20_000 }, ({ url = '' }, response) => {
  const [path = '', ms = '0'] = url.split('?');
  if (path.endsWith('/hang')) return;
  setTimeout(() => response.end('ok'), path.endsWith('/work') ? waitForWorker(Number(ms)) : Number(ms));
}).listen(Number(process.argv[2]), '127.0.0.1');
