/**
 * Keeps the recent inputs of the diagnosis in memory, so that an incident can be saved and replayed. Inputs are written
 * as lines of JSON, and compressed in chunks. The oldest chunks are dropped to limit memory, and reports beyond a limit
 * per second are dropped to limit CPU time.
 */
import type { Beat } from '@muster/contracts';
import type { ProblemEdit } from '../state/problem-state.js';
import type { Input, StepState } from '../step/step.js';
import type { TickLine } from './lines.js';
import { TickEncoder } from './tick-encoder.js';

/** A compressed run of consecutive lines of a recording. */
export interface Chunk {
  readonly id: number;
  readonly fromMs: number;
  /** True if a replay can begin with this chunk, because the first tick in the chunk holds the complete state. */
  readonly isStart: boolean;
  readonly bytes: Uint8Array;
}

/** A chunk that has not been compressed yet. */
interface OpenChunk extends Omit<Chunk, 'bytes'> {
  text: string;
}

/** The recorded line for a start, a leave or an exit of a member. */
interface LifecycleLine {
  readonly chunkId: number;
  readonly atMs: number;
  readonly text: string;
}

export const RECORDER_LIMITS = {
  /** The maximum total size of all compressed chunks. */
  bytesMax: 12_000_000,
  keptMs: 6 * 3_600_000,
  /** The maximum number of characters of heartbeats and exit reports that are recorded in one second. */
  lengthPerSecond: 300_000,
};
/** Ordinary heartbeats may use only this share of each second's limit, so that room is left for reports of trouble. */
const ORDINARY_SHARE = 2 / 3;
const CHECKPOINT_EVERY_MS = 60_000;
/**
 * A chunk is compressed when it has this many characters. At this size, compression blocks for only a few milliseconds.
 */
const CHUNK_LENGTH = 256_000;
/**
 * A recording includes the starts and exits of the hour before it, because rules compare versions for
 * an hour after a rollout.
 */
const LIFECYCLE_LOOKBACK_MS = 3_600_000;
const LIFECYCLE_LENGTH_MAX = 1_000_000;

function reportsTrouble({ results, nearLimits, mainLagMs, shed, turnedAway }: Beat): boolean {
  if (mainLagMs > 0) return true;
  if ((nearLimits ?? shed ?? turnedAway ?? results?.routes ?? results?.waiting) !== undefined) return true;
  const calls = results?.calls ?? [];
  return calls.some(({ failures, overdue, slow, local }) => (failures ?? overdue ?? slow ?? local) !== undefined);
}

export class Recorder {
  private readonly chunks: Chunk[] = [];
  private byteCount = 0;
  private openChunk: OpenChunk = { id: 1, fromMs: -Infinity, isStart: true, text: '' };
  private tickEncoder: TickEncoder;
  private checkpointMs = -Infinity;
  private nowMs = 0;
  private currentSecond = { fromMs: -Infinity, length: 0, droppedCount: 0 };
  /**
   * Starts, leaves and exits are also kept here, so that a replay knows of rollouts and crash
   * loops from before its start.
   */
  private readonly lifecycleLines: LifecycleLine[] = [];
  private lifecycleLength = 0;

  constructor(
    private readonly compress: (text: string) => Uint8Array,
    private readonly redact: StepState['redact'],
    private readonly limits = RECORDER_LIMITS,
    /** Gives a tick the shape in which it is written. */
    private readonly shapeTick = (line: TickLine): object => line,
  ) {
    this.tickEncoder = new TickEncoder(redact);
  }

  /** Records one input of `step`. `edits` are the edits that `step` has returned for that input. */
  take(input: Input, edits: readonly ProblemEdit[]): void {
    if ('nowMs' in input) this.advanceTime(input.nowMs);
    if (input.kind === 'beat' || input.kind === 'exit' || input.kind === 'run') return this.takeReport(input);
    // After an election, the next tick is recorded in full, because another leader may
    // have changed the stored problems.
    if (input.kind === 'election') this.tickEncoder = new TickEncoder(this.redact);
    this.append(input.kind === 'tick' ? this.shapeTick(this.tickEncoder.encode(input, edits)) : input);
  }

  /**
   * Returns the chunks for the given time span, as far as they are still kept. An extra chunk comes first, which holds
   * the starts, leaves and exits from before the span.
   */
  between({ fromMs, untilMs }: Readonly<Record<'fromMs' | 'untilMs', number>>): Chunk[] {
    const starts = [...this.chunks, this.openChunk].filter(({ isStart }) => isStart);
    const start = starts.findLast((chunk) => chunk.fromMs <= fromMs) ?? starts[0];
    if (start === undefined || start.fromMs > untilMs) return [];
    const text = this.lifecycleLines
      .filter(({ chunkId, atMs }) => chunkId < start.id && atMs > fromMs - LIFECYCLE_LOOKBACK_MS)
      .map((line) => line.text)
      .join('');
    const id = start.id - 1;
    return [this.seal({ id, fromMs: start.fromMs, isStart: false, text }), ...this.after({ id, untilMs })];
  }

  /**
   * Returns the chunks that follow the chunk with the given id. Returns an empty list if the next
   * chunk is no longer kept.
   */
  after({ id, untilMs }: Readonly<Record<'id' | 'untilMs', number>>): Chunk[] {
    const later = [...this.chunks, this.seal(this.openChunk)].filter(
      (chunk) => chunk.id > id && chunk.fromMs <= untilMs,
    );
    return later[0]?.id === id + 1 ? later : [];
  }

  private takeReport(input: Extract<Input, { kind: 'beat' | 'exit' | 'run' }>): void {
    const { currentSecond } = this;
    const isLifecycle =
      input.kind === 'beat'
        ? input.beat.seq === 1 || input.beat.state === 'left'
        : input.kind === 'exit' || input.run.state !== 'running';
    const allowedShare = isLifecycle || (input.kind === 'beat' && reportsTrouble(input.beat)) ? 1 : ORDINARY_SHARE;
    if (currentSecond.length >= allowedShare * this.limits.lengthPerSecond) {
      currentSecond.droppedCount += 1;
      return;
    }
    const chunkId = this.openChunk.id;
    const text = this.append(input);
    currentSecond.length += text.length;
    if (!isLifecycle) return;
    this.lifecycleLines.push({ chunkId, atMs: this.nowMs, text });
    this.lifecycleLength += text.length;
  }

  private advanceTime(nowMs: number): void {
    this.nowMs = nowMs;
    const { fromMs, droppedCount } = this.currentSecond;
    if (nowMs - fromMs < 1000) return;
    if (droppedCount > 0) this.append({ kind: 'dropped', count: droppedCount });
    this.currentSecond = { fromMs: nowMs, length: 0, droppedCount: 0 };
    if (nowMs - this.checkpointMs >= CHECKPOINT_EVERY_MS) this.beginCheckpoint();
    this.dropOldData();
  }

  private beginCheckpoint(): void {
    this.checkpointMs = this.nowMs;
    this.tickEncoder = new TickEncoder(this.redact);
    this.beginChunk(true);
  }

  private dropOldData(): void {
    const { chunks, lifecycleLines, limits, nowMs } = this;
    const isTooOld = (atMs = nowMs): boolean => nowMs - atMs > limits.keptMs;
    while (this.byteCount > limits.bytesMax || isTooOld(chunks[0]?.fromMs))
      this.byteCount -= chunks.shift()?.bytes.length ?? 0;
    while (this.lifecycleLength > LIFECYCLE_LENGTH_MAX || isTooOld(lifecycleLines[0]?.atMs))
      this.lifecycleLength -= lifecycleLines.shift()?.text.length ?? 0;
  }

  private append(line: object): string {
    const text = `${JSON.stringify(line)}\n`;
    this.openChunk.text += text;
    if (this.openChunk.text.length >= CHUNK_LENGTH) this.beginChunk(false);
    return text;
  }

  private beginChunk(isStart: boolean): void {
    const chunk = this.seal(this.openChunk);
    this.chunks.push(chunk);
    this.byteCount += chunk.bytes.length;
    this.openChunk = { id: chunk.id + 1, fromMs: this.nowMs, isStart, text: '' };
  }

  private seal({ text, ...chunk }: OpenChunk): Chunk {
    // The compressed bytes are copied, because zlib returns a view that would keep a much larger buffer in memory.
    return { ...chunk, bytes: new Uint8Array(this.compress(text)) };
  }
}
