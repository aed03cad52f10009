/**
 * Runs in a pod of the drill. It calls `hello` through the Service of the gateways, or buys at `SHOP_URL`.
 * It never repeats a request, and receives the notifications. `GET /` reports what it saw.
 * Imports only Node's own modules: it travels in a ConfigMap.
 */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

export interface NotifiedProblem {
  readonly change: string;
  readonly key: string;
  readonly title: string;
  readonly reason?: string;
  readonly advice?: string;
}

export interface Seen {
  requests: number;
  failed: number;
  /** The newest failures, with their time. */
  readonly failures: string[];
  readonly notifications: NotifiedProblem[];
  /** Requests by the member that answered. */
  readonly answers: Record<string, number>;
}

const TARGET = 'http://muster-gateway:8080/svc/hello/';
const PORT = 9000;
const CALLERS = 4;
const PAUSE_MS = 80;
const SHOP_PAUSE_MS = 250;
const ANSWER_MS_MAX = 5000;
const FAILURES_KEPT = 20;
const seen: Seen = { requests: 0, failed: 0, failures: [], notifications: [], answers: {} };

const { SHOP_URL } = process.env;
/** Set by `GET /pause/MS`. */
let pausedUntilMs = 0;

async function buyOnce(): Promise<void> {
  const body = JSON.stringify({ productId: 1, email: 'a@example.com' });
  const isOrder = Math.random() < 0.5;
  const response = await fetch(`${SHOP_URL}${isOrder ? 'orders' : 'products/1'}`, {
    ...(isOrder && { method: 'POST', headers: { 'content-type': 'application/json' }, body }),
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}: ${answer.slice(0, 200)}`);
}

async function callOnce(): Promise<void> {
  const headers = { authorization: `Bearer ${process.env['TOKEN']}` };
  const response = await fetch(TARGET, { headers, signal: AbortSignal.timeout(ANSWER_MS_MAX) });
  const body = await response.text();
  const member = /^Hello from (\S+)/.exec(body)?.[1];
  if (!response.ok || member === undefined) throw new Error(`status ${response.status}: ${body.slice(0, 200)}`);
  seen.answers[member] = (seen.answers[member] ?? 0) + 1;
}

async function count(request: Promise<void>): Promise<void> {
  await request.catch((error: Error) => {
    seen.failed += 1;
    seen.failures.push(`${new Date().toISOString()} ${error.message} ${(error.cause as Error)?.message ?? ''}`);
    if (seen.failures.length > FAILURES_KEPT) seen.failures.shift();
  });
  seen.requests += 1;
}

async function call(): Promise<never> {
  for (;;) {
    // Customers keep coming while others wait.
    if (SHOP_URL) void count(buyOnce());
    else await count(callOnce());
    await pause(Math.max(SHOP_URL ? SHOP_PAUSE_MS : PAUSE_MS, pausedUntilMs - performance.now()));
  }
}

createServer((request, response) => {
  if (request.url?.startsWith('/pause/')) pausedUntilMs = performance.now() + parseInt(request.url.slice(7));
  if (request.method !== 'POST') return void response.end(JSON.stringify(seen));
  json(request)
    .then((message) => seen.notifications.push(...(message as { data: { problems: NotifiedProblem[] } }).data.problems))
    .catch(() => (response.statusCode = 400))
    .finally(() => response.end());
}).listen(PORT);
await Promise.all(Array.from({ length: CALLERS }, call));
