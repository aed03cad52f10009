/** Keeps the recent inputs of `step`, compressed, in bounded memory and at a bounded cost for each second. */
import type { Beat } from '@muster/contracts';
import type { ProblemEdit } from '../state/problem-state.js';
import type { Input, StepState } from '../step/step.js';
import type { Line } from './lines.js';
import { TickEncoder } from './tick-encoder.js';

export interface Chunk {
  readonly id: number;
  readonly fromMs: number;
  /** Its first tick is a checkpoint, so a replay can begin here. */
  readonly isStart: boolean;
  readonly bytes: Uint8Array;
}

export const RECORDER_LIMITS = {
  /** Compressed. */
  bytesMax: 12_000_000,
  keptMs: 6 * 3_600_000,
  /** Characters of heartbeats and exits. Those that report no trouble may use two thirds. */
  lengthPerSecond: 300_000,
};
const CHECKPOINT_EVERY_MS = 60_000;
/** Compressing this much blocks for a few milliseconds. */
const CHUNK_LENGTH = 256_000;
/** Rules compare versions for an hour after a rollout. */
const HISTORY = { keptMs: 3_600_000, lengthMax: 1_000_000 };

const reportsTrouble = ({ results, nearLimits, mainLagMs }: Beat): boolean =>
  mainLagMs > 0 ||
  (nearLimits ?? results?.routes ?? results?.waiting) !== undefined ||
  results?.calls?.some(({ failures, overdue, slow, local }) => (failures ?? overdue ?? slow ?? local) !== undefined) ===
    true;

export class Recorder {
  private readonly chunks: Chunk[] = [];
  private byteCount = 0;
  private pending = { id: 1, fromMs: -Infinity, isStart: true, text: '' };
  private ticks: TickEncoder;
  private checkpointMs = -Infinity;
  private nowMs = 0;
  private second = { fromMs: -Infinity, length: 0, droppedCount: 0 };
  /** Starts, leaves and exits. They show rollouts and crash loops that began before a recording does. */
  private readonly history: { readonly chunkId: number; readonly atMs: number; readonly text: string }[] = [];
  private historyLength = 0;

  constructor(
    private readonly compress: (text: string) => Uint8Array,
    private readonly redact: StepState['redact'],
    private readonly limits = RECORDER_LIMITS,
  ) {
    this.ticks = new TickEncoder(redact);
  }

  /** `edits`: what `step` has returned for it. */
  take(input: Input, edits: readonly ProblemEdit[]): void {
    if ('nowMs' in input) this.advance(input.nowMs);
    if (input.kind === 'beat' || input.kind === 'exit') return this.takeReport(input);
    // Another leader may change the stored problems.
    if (input.kind === 'election') this.ticks = new TickEncoder(this.redact);
    this.append(input.kind === 'tick' ? this.ticks.encode(input, edits) : input);
  }

  /** The chunks that cover as much of this time as is kept. The first holds the earlier history. */
  between({ fromMs, untilMs }: Readonly<Record<'fromMs' | 'untilMs', number>>): Chunk[] {
    const starts = [...this.chunks, this.pending].filter(({ isStart }) => isStart);
    const start = starts.findLast((chunk) => chunk.fromMs <= fromMs) ?? starts[0];
    if (start === undefined || start.fromMs > untilMs) return [];
    const earlier = this.history.filter(({ chunkId, atMs }) => chunkId < start.id && atMs > fromMs - HISTORY.keptMs);
    const text = earlier.map((one) => one.text).join('');
    const id = start.id - 1;
    return [this.sealed({ id, fromMs: start.fromMs, isStart: false, text }), ...this.after({ id, untilMs })];
  }

  /** Continues `between`. Empty if the next chunk is no longer kept. */
  after({ id, untilMs }: Readonly<Record<'id' | 'untilMs', number>>): Chunk[] {
    const all = [...this.chunks, this.sealed(this.pending)].filter((one) => one.id > id && one.fromMs <= untilMs);
    return all[0]?.id === id + 1 ? all : [];
  }

  private takeReport(input: Extract<Input, { kind: 'beat' | 'exit' }>): void {
    const { second, pending } = this;
    const isHistory = input.kind === 'exit' || input.beat.seq === 1 || input.beat.state === 'left';
    const share = isHistory || reportsTrouble(input.beat) ? 1 : 2 / 3;
    if (second.length >= share * this.limits.lengthPerSecond) return void (second.droppedCount += 1);
    const text = this.append(input);
    second.length += text.length;
    if (!isHistory) return;
    this.history.push({ chunkId: pending.id, atMs: this.nowMs, text });
    this.historyLength += text.length;
  }

  private advance(nowMs: number): void {
    this.nowMs = nowMs;
    if (nowMs - this.second.fromMs < 1000) return;
    if (this.second.droppedCount > 0) this.append({ kind: 'dropped', count: this.second.droppedCount });
    this.second = { fromMs: nowMs, length: 0, droppedCount: 0 };
    if (nowMs - this.checkpointMs >= CHECKPOINT_EVERY_MS) {
      this.checkpointMs = nowMs;
      this.ticks = new TickEncoder(this.redact);
      this.beginChunk(true);
    }
    const { chunks, history, limits } = this;
    while (this.byteCount > limits.bytesMax || nowMs - (chunks[0]?.fromMs ?? nowMs) > limits.keptMs)
      this.byteCount -= chunks.shift()?.bytes.length ?? 0;
    while (this.historyLength > HISTORY.lengthMax || nowMs - (history[0]?.atMs ?? nowMs) > limits.keptMs)
      this.historyLength -= history.shift()?.text.length ?? 0;
  }

  private append(line: Line): string {
    const text = `${JSON.stringify(line)}\n`;
    this.pending.text += text;
    if (this.pending.text.length >= CHUNK_LENGTH) this.beginChunk(false);
    return text;
  }

  private beginChunk(isStart: boolean): void {
    const chunk = this.sealed(this.pending);
    this.chunks.push(chunk);
    this.byteCount += chunk.bytes.length;
    this.pending = { id: chunk.id + 1, fromMs: this.nowMs, isStart, text: '' };
  }

  private sealed({ text, ...chunk }: Recorder['pending']): Chunk {
    // A copy, because zlib returns a view of a larger buffer.
    return { ...chunk, bytes: new Uint8Array(this.compress(text)) };
  }
}
