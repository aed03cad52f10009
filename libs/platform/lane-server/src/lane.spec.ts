import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { Timers } from '@muster/base';
import { type AgentMessage, agentMessageSchema } from '@muster/contracts';
import { damaged, TestTimers } from '@muster/testing';
import fc from 'fast-check';
import { sampleBeat } from '../testing/sample-beat.js';
import { type CutReason, DirectLane, type Lane, type LaneMemory } from './lane.js';

/** A socket on which time passes when the test says so. */
class StillSocket extends EventEmitter {
  destroyed = false;
  writableLength = 0;
  idleMs = 0;
  private onIdle: () => void = () => undefined;
  setNoDelay(): this {
    return this;
  }
  setKeepAlive(): this {
    return this;
  }
  setTimeout(idleMs: number, onIdle: () => void): this {
    this.idleMs = idleMs;
    this.onIdle = onIdle;
    return this;
  }
  write(): boolean {
    return true;
  }
  fallIdle(): void {
    this.onIdle();
  }
  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

test('a lane that brings nothing for three minutes is let go, with the reason, once', () => {
  const socket = new StillSocket();
  const ended: (CutReason | null)[] = [];
  new DirectLane(socket as unknown as Socket, {
    message: () => undefined,
    unreadable: () => undefined,
    closed: (_, cut) => void ended.push(cut),
  });
  expect([socket.idleMs, ended]).toEqual([180_000, []]);
  socket.fallIdle();
  expect([socket.destroyed, ended]).toEqual([true, ['idle']]);
});

function opened(memory?: LaneMemory, timers?: Timers) {
  const socket = new StillSocket();
  const seen = { messages: [] as AgentMessage[], reasons: [] as string[], cuts: [] as (CutReason | null)[] };
  const listener = {
    message: (from: DirectLane, message: AgentMessage) => {
      if (message.kind === 'hello') from.identity = message;
      if (message.kind === 'probed') from.answered(message.id, message);
      seen.messages.push(message);
    },
    unreadable: (_: Lane, reason: string) => void seen.reasons.push(reason),
    closed: (_: Lane, cut: CutReason | null) => void seen.cuts.push(cut),
  };
  const lane = new DirectLane(socket as unknown as Socket, listener, undefined, memory, timers);
  return { lane, socket, ...seen };
}

const TALK = [
  { v: 1, kind: 'hello', nodeId: 'n', incarnation: 7 },
  { v: 1, kind: 'beat', beat: sampleBeat },
  { v: 1, kind: 'probed', id: 0, result: 'refused', mainLagMs: 0, lateMs: 0 },
]
  .map((message) => `${JSON.stringify(message)}\n`)
  .join('');

test('damaged talk in any pieces yields only valid messages, and leaves no memory behind', () => {
  fc.assert(
    fc.property(damaged(fc, Buffer.from(TALK)), fc.integer({ min: 1, max: 300 }), (bytes, size) => {
      const memory = { unfinishedBytes: 0 };
      const { socket, messages, cuts } = opened(memory);
      for (let at = 0; at < bytes.length; at += size) socket.emit('data', bytes.subarray(at, at + size));
      socket.destroy();
      for (const message of messages) agentMessageSchema.parse(message);
      return cuts.length === 1 && memory.unfinishedBytes === 0;
    }),
    { numRuns: 1500 },
  );
});

test('a line of very many values is skipped unparsed', () => {
  const { lane, socket, messages, reasons } = opened();
  lane.begin(Buffer.from(`${TALK}[${'{},'.repeat(50_000)}\n`));
  socket.destroy();
  expect([messages.length, reasons]).toEqual([3, ['lane message of an agent has more than 2000 values']]);
});

test('long unfinished lines of many lanes have one limit, which spares an ordinary beat', () => {
  const memory = { unfinishedBytes: 0 };
  const all = Array.from({ length: 300 }, () => opened(memory));
  for (const { lane } of all) lane.begin(Buffer.from(TALK + 'x'.repeat(128 * 1024)));
  const ordinary = opened(memory);
  ordinary.lane.begin(Buffer.from(TALK.slice(0, 200)));
  expect([all.filter(({ cuts }) => cuts[0] === 'flood').length, ordinary.cuts]).toEqual([172, []]);
  for (const { socket } of [...all, ordinary]) socket.destroy();
});

test.each([
  ['a hello and an answer that have arrived are read first', TALK, 'refused', []],
  ['a witness that has not answered has no result', TALK.slice(0, TALK.indexOf('\n') + 1), undefined, []],
  ['a lane without a hello is cut', '', undefined, ['no-hello']],
])('when deadlines pass during a stall, %s', async (_name, arrived, result, cut) => {
  const timers = new TestTimers();
  const afterInput: (() => void)[] = [];
  timers.immediately = (run) => void afterInput.push(run);
  const { lane, socket, cuts } = opened(undefined, timers);
  const answer = lane.ask({ nodeId: 'other', incarnation: 1, probeUrl: null, httpUrl: null }, 500);
  await timers.advance(3000);
  socket.emit('data', Buffer.from(arrived));
  for (const run of afterInput) run();
  expect([(await answer)?.result, cuts]).toEqual([result, cut]);
});
