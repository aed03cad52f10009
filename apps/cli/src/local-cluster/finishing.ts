/** Tells a gateway that lets its last requests finish from one that hangs. */
import { connect } from 'node:net';
import type { ProcessRow } from './state-file.js';

/** A gateway ends by itself within this time, because no route allows a request more than an hour. Milliseconds. */
export const FINISHING_MS_MAX = 3_620_000;
const ASK_MS_MAX = 1000;

/** A gateway that has been asked to stop closes its port first. One that hangs still has it open. */
export function isFinishingRequests({ role, httpUrl }: Pick<ProcessRow, 'role' | 'httpUrl'>): Promise<boolean> {
  if (role !== 'gateway' || httpUrl === null) return Promise.resolve(false);
  const { hostname, port, protocol } = new URL(httpUrl);
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port) || (protocol === 'https:' ? 443 : 80), timeout: ASK_MS_MAX });
    const end = (isClosed: boolean): void => {
      socket.destroy();
      resolve(isClosed);
    };
    socket.on('connect', () => end(false)).on('timeout', () => end(false));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'));
  });
}
