/** Entry point of the worker thread that `RaftNode` starts for the Raft loop. */
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '@muster/base';
import type { FromLoop, LoopSetup, ToLoop } from './messages.js';
import { PulseBoard } from './pulse-board.js';
import { RaftLoop } from './raft-loop.js';

const { setup, memory } = workerData as { setup: LoopSetup; memory: SharedArrayBuffer };
const board = new PulseBoard(memory);

function post(messages: readonly FromLoop[]): void {
  const [first] = messages;
  if (messages.length === 1 && first?.kind === 'pulse' && board.put(first.pulse)) return;
  board.countPost();
  parentPort?.postMessage(messages);
}

try {
  const loop = await RaftLoop.start(setup, post);
  parentPort?.on('message', (messages: readonly ToLoop[]) => {
    for (const message of messages) loop.receive(message);
    if (messages.some(({ kind }) => kind === 'stop')) parentPort?.close();
  });
} catch (error) {
  post([{ kind: 'failed', text: messageOf(error) }]);
}
