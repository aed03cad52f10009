/**
 * Runs a peer in a worker thread, for example of the command line. `workerData` holds its options. It posts events to
 * the parent, and leaves and exits on any message.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '@muster/base';
import { startPeer, type PeerOptions } from './peer.js';

export type PeerMessage =
  | { readonly kind: 'ready'; readonly url: string }
  /** `isUsage`: an option is invalid; else the port is taken, or cannot be used. */
  | { readonly kind: 'failed'; readonly isUsage: boolean; readonly reason: string }
  | { readonly kind: 'said'; readonly what: string; readonly sentence: string };

const say = (message: PeerMessage): void => parentPort?.postMessage(message);

try {
  const peer = await startPeer(workerData as PeerOptions, (what, sentence) => say({ kind: 'said', what, sentence }));
  say({ kind: 'ready', url: peer.url });
  parentPort?.once('message', () => void peer.leave());
} catch (error) {
  const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
  const reason = isTaken ? 'something listens there already' : messageOf(error);
  say({ kind: 'failed', isUsage: error instanceof RangeError, reason });
}
