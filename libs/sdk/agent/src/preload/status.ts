/**
 * Reports the status of a preload to `muster doctor` and to child processes, on Linux only. It uses an abstract socket,
 * which only this host can reach and which leaves no file behind. The preload reads nothing from the socket.
 */
import { connect, createServer } from 'node:net';
import { jsonIn } from '@muster/base';
import { abstractPath, hasAbstractSockets } from '@muster/net';
import { fieldsOf, safely } from '../hooks/guards.js';

export interface PreloadStatus {
  /** The state is `passive` if another agent or process represents this process, or if joining is turned off. */
  readonly state: 'waiting' | 'joining' | 'joined' | 'failing' | 'passive';
  readonly service: string | undefined;
  /** Says what the preload has found, or why the process is not a member. */
  readonly text: string;
}

export const CAN_ASK_PRELOADS = hasAbstractSockets();
const ANSWER_LENGTH_MAX = 8192;

const pathOf = (pid: number): string => abstractPath(`preload/${pid}`);

export function serveStatus(status: () => PreloadStatus): void {
  if (!CAN_ASK_PRELOADS) return;
  createServer((socket) => {
    socket.unref().on('error', () => undefined);
    socket.end(safely(() => JSON.stringify(status())) ?? '', () => socket.destroy());
  })
    .on('error', () => undefined)
    .listen({ path: pathOf(process.pid), exclusive: true })
    .unref();
}

/**
 * Asks a process for its status. Returns `absent` if it has no preload, and `silent` if its preload does not answer.
 */
export function askPreload(pid: number, timeoutMs: number): Promise<PreloadStatus | 'absent' | 'silent'> {
  if (!CAN_ASK_PRELOADS) return Promise.resolve('absent');
  return new Promise((resolve) => {
    let answer = '';
    const socket = connect(pathOf(pid)).setEncoding('utf8');
    const deadline = setTimeout(() => socket.destroy(), timeoutMs);
    socket.on('data', (piece: string) => (answer += piece).length > ANSWER_LENGTH_MAX && socket.destroy());
    socket.on('error', () => resolve('absent'));
    socket.on('close', () => {
      clearTimeout(deadline);
      const { state, text, service } = fieldsOf(jsonIn(answer));
      const isStatus = [state, text, service ?? ''].every((field) => typeof field === 'string');
      resolve(isStatus ? ({ state, text, service } as PreloadStatus) : 'silent');
    });
  });
}
