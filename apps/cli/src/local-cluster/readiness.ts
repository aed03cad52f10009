/** Polls a starting process until it is ready or has ended. */
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { exchange } from '@muster/net';
import type { Readiness } from './process-spec.js';

const ASK_EVERY_MS = 100;
const ANSWER_MS_MAX = 2_000;
const ANSWER_BYTES_MAX = 1024 * 1024;

export function isReady(readiness: Readiness): Promise<boolean> {
  switch (readiness.kind) {
    case 'http':
      return answers2xx(readiness.url);
    case 'socket':
      return accepts(readiness.path);
  }
}

/** Resolves true once ready, false when `signal` aborts before. */
export async function untilReady(readiness: Readiness, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    if (await isReady(readiness)) return !signal.aborted;
    await pause(ASK_EVERY_MS);
  }
  return false;
}

const answers2xx = (url: string): Promise<boolean> =>
  exchange(url, { timeoutMs: ANSWER_MS_MAX, bytesMax: ANSWER_BYTES_MAX }).then(
    ({ status }) => status >= 200 && status < 300,
    () => false,
  );

function accepts(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.on('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}
