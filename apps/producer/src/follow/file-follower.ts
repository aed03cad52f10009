/**
 * Follows one file and publishes its records in order. The position is saved after each acknowledgement.
 *
 * Handles rotation by rename (the old file is finished first), copy and truncation, even while the producer was down.
 * Reading waits for publishing, so a slow bus slows it. Records repeated after a crash keep their ids. `record-maker`
 * interprets lines, and `rotation` finds rotated files.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '@muster/base';
import type { Logger, LogRecord } from '@muster/contracts';
import { type FollowState, loadFollowState, saveFollowState } from './follow-state.js';
import type { RecordMode } from './line-joiner.js';
import { anchorAt, OpenFile } from './open-file.js';
import { type Doubt, type Piece, RecordMaker } from './record-maker.js';
import { factsOf, fileAfter, type FileFacts, findCopy, findFile, isSameFile, type Place } from './rotation.js';

export interface FileFollowerOptions {
  readonly path: string;
  /** File that stores the read position. */
  readonly statePath: string;
  readonly producerId: string;
  /** Default service for lines that name none. */
  readonly service: string;
  /** Longest line that is taken whole. Bytes. */
  readonly lineBytesMax: number;
  /** The encoding of a file without a byte order mark. */
  readonly encoding: string;
  readonly records: RecordMode;
  /** Polling interval while the file does not grow. Milliseconds. */
  readonly pollMs: number;
  /**
   * How long a renamed file must be quiet before the next one is read. Milliseconds. Raising it waits for slow writers.
   */
  readonly rotatedQuietMs: number;
  /** Resolves once the records are acknowledged, however long that takes; rejects only when `signal` aborts. */
  readonly publish: (records: readonly LogRecord[], signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
}

const BATCH_LINES_MAX = 500;
/** Pause after a fault of the file system. */
const FAULT_PAUSE_MS = 1000;
/** Programs write a stack trace in one go, so it counts as complete this long after its last line. */
const HOLD_MS_MAX = 100;

interface Followed {
  readonly file: OpenFile;
  readonly maker: RecordMaker;
  state: FollowState;
}

export class FileFollower {
  private readonly stopping = new AbortController();
  private running: Promise<void> | null = null;
  private followed: Followed | null = null;
  private fault: string | null = null;
  /** Since when the file has not grown. */
  private quietSinceMs: number | null = null;
  private loggedFile = '';

  constructor(private readonly options: FileFollowerOptions) {}

  start(): void {
    this.running ??= this.run();
  }

  /** Finishes or abandons the current batch. An abandoned batch is published again after the next start. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
    await this.close();
  }

  /** The acknowledged offset, the bytes left to read, and the current error, if any. */
  progress(): { readonly offset: number; readonly lagBytes: number; readonly fault: string | null } {
    const offset = this.followed?.state.offset ?? 0;
    return { offset, lagBytes: Math.max(0, (this.followed?.file.sizeBytes() ?? 0) - offset), fault: this.fault };
  }

  private async close(): Promise<void> {
    const { followed } = this;
    this.followed = null;
    this.quietSinceMs = null;
    await followed?.file.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      let waitMs = this.options.pollMs;
      try {
        if (await this.step()) waitMs = 0;
        else if (this.followed?.maker.isHolding() === true) waitMs = Math.min(waitMs, HOLD_MS_MAX);
        this.fault = null;
      } catch (error) {
        if (signal.aborted) return;
        const fault = messageOf(error);
        if (fault !== this.fault)
          this.options.logger.error({ err: error, path: this.options.path }, 'cannot follow the file; trying again');
        this.fault = fault;
        waitMs = FAULT_PAUSE_MS;
        // What was read and not published is read again.
        await this.close();
      }
      if (waitMs > 0) await pause(waitMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Polls the file once. True when there may be more to read at once. */
  private async step(): Promise<boolean> {
    this.followed ??= await this.openFirst();
    if (this.followed === null) return false;
    const { file, maker } = this.followed;
    const read = await file.read();
    this.logFile(this.followed);
    if (read === 'changed') {
      await this.goOnAfterChange(this.followed);
      return true;
    }
    const nowMs = performance.now();
    if (read !== 'quiet') {
      this.quietSinceMs = null;
      // Create records one batch at a time: records that wait in memory burden the garbage collector.
      for (let from = 0; from < read.length; from += BATCH_LINES_MAX)
        await this.publish(this.followed, maker.push(read.slice(from, from + BATCH_LINES_MAX), file.lastSeen()));
      return true;
    }
    this.quietSinceMs ??= nowMs;
    const quietMs = nowMs - this.quietSinceMs;
    if (!maker.isHolding()) return this.checkRotation(this.followed, quietMs);
    if (quietMs < Math.min(this.options.pollMs, HOLD_MS_MAX)) return false;
    await this.publish(this.followed, maker.flush());
    return true;
  }

  private logFile({ file, state }: Followed): void {
    const of = `${file.path} ${state.generation}`;
    if (of === this.loggedFile) return;
    this.loggedFile = of;
    this.options.logger.info({ path: file.path, offset: state.offset, generation: state.generation }, 'following');
  }

  /** Opens the file of the saved position, even if rotated, or else its successor. With no position, opens `path`. */
  private async openFirst(): Promise<Followed | null> {
    const { path, statePath, logger } = this.options;
    const saved = await loadFollowState(statePath);
    if (saved === null || saved.path !== path) {
      const facts = await factsOf(path);
      return facts === null ? null : this.openNew(facts, null);
    }
    const place = placeOf(saved);
    const facts = await findFile(path, place);
    if (facts !== null) return this.openAt(facts, saved);
    const copy = await findCopy(path, place);
    if (copy !== null) return this.openCopy(copy, saved);
    const next = await fileAfter(path, place);
    if (next === null) return null;
    logger.warn(
      { path, offset: saved.offset },
      'the file that was being read is gone; lines it got since then are not known',
    );
    return this.openNew(next, saved);
  }

  /** Saves the state before publishing, so that a repeat after a crash uses the same generation. */
  private async openNew(facts: FileFacts, before: FollowState | null): Promise<Followed> {
    const state = firstState(this.options.path, facts, before);
    await saveFollowState(this.options.statePath, state);
    return this.openAt(facts, state);
  }

  /** Continues in a copy at the original's offset. Lines keep the ids that they had in the original. */
  private async openCopy(facts: FileFacts, original: FollowState): Promise<Followed> {
    const { device, inode } = facts;
    const state = { ...original, origin: originOf(original), device, inode };
    await saveFollowState(this.options.statePath, state);
    return this.openAt(facts, state);
  }

  private async openAt(facts: FileFacts, state: FollowState): Promise<Followed> {
    const file = await OpenFile.open(facts, placeOf(state), this.options);
    return { file, maker: this.makerOf(state), state };
  }

  private makerOf(state: FollowState): RecordMaker {
    const onDoubt = (doubt: Doubt, example: string): void =>
      this.options.logger.warn({ path: this.options.path, example }, DOUBTS[doubt]);
    return new RecordMaker({ ...this.options, onDoubt }, state);
  }

  /** Handles a truncated or rewritten file. Its unread part may be in a copy made by rotation. */
  private async goOnAfterChange(followed: Followed): Promise<void> {
    const { path, statePath, logger } = this.options;
    const { file, state } = followed;
    const copy = await findCopy(path, { ...placeOf(state), ...file.place() });
    if (copy !== null && copy.sizeBytes > state.offset) {
      logger.info({ path, copy: copy.path, offset: state.offset }, 'the file was truncated: reading on in its copy');
      await this.close();
      this.followed = await this.openCopy(copy, state);
      return;
    }
    await this.publishRest(followed);
    const lostBytes = copy === null ? Math.max(0, file.largestBytes() - followed.state.offset) : 0;
    if (lostBytes === 0) logger.info({ path }, 'the file was truncated: reading it from its beginning');
    else
      logger.warn(
        { path, lostBytes },
        `the file was truncated before at least ${lostBytes} bytes of it were read, and there is no copy of it: they are lost`,
      );
    const next = firstState(path, state, followed.state);
    await saveFollowState(statePath, next);
    file.rewind();
    this.followed = { file, maker: this.makerOf(next), state: next };
  }

  private async checkRotation(followed: Followed, quietMs: number): Promise<boolean> {
    const { path, rotatedQuietMs } = this.options;
    const { file, state } = followed;
    const current = await factsOf(path);
    if (current !== null && isSameFile(current, state)) {
      this.quietSinceMs = null;
      return false;
    }
    // A copy has no writers, so it needs no quiet period.
    if (quietMs < rotatedQuietMs && state.origin === undefined) return false;
    const next = await fileAfter(path, { ...state, ...(await file.refresh()) });
    if (next === null) return false;
    await this.publishRest(followed);
    await this.close();
    this.followed = await this.openNew(next, followed.state);
    return true;
  }

  /** Publishes all buffered lines, including an unfinished last one, when no more data will follow. */
  private async publishRest(followed: Followed): Promise<void> {
    const { file, maker } = followed;
    const rest = file.rest();
    await this.publish(followed, [...(rest === null ? [] : maker.push([rest], file.lastSeen())), ...maker.flush()]);
  }

  /** Polls the file size while waiting for the bus, so that bytes lost to truncation can be reported. */
  private async deliver(file: OpenFile, records: readonly LogRecord[]): Promise<void> {
    const polling = setInterval(() => void file.refresh().catch(() => undefined), this.options.pollMs);
    try {
      await this.options.publish(records, this.stopping.signal);
    } finally {
      clearInterval(polling);
    }
  }

  private async publish(followed: Followed, pieces: readonly Piece[]): Promise<void> {
    const last = pieces.at(-1);
    if (last === undefined) return;
    const records = pieces.flatMap(({ record }) => record ?? []);
    if (records.length > 0) await this.deliver(followed.file, records);
    await followed.file.refresh();
    const { head, modifiedUnixNs } = followed.file.place();
    followed.state = {
      ...followed.state,
      offset: last.end,
      anchor: anchorAt(last.seen, last.end).toString('base64'),
      modifiedUnixNs: String(modifiedUnixNs),
      bytesBefore: followed.state.bytesBefore ?? 0,
      head: Buffer.from(head).toString('base64'),
    };
    await saveFollowState(this.options.statePath, followed.state);
  }
}

const DOUBTS: Readonly<Record<Doubt, string>> = {
  encoding:
    'a line cannot be decoded, and is kept with \uFFFD for its unreadable bytes: set producer.fileEncoding to the encoding of the file, such as windows-1252 or utf-16le',
  json: 'a line begins as JSON, but is not one valid object: it is kept as text, so its level and time may be lost',
  time: 'times in the file can be read in more than one way: such records get the time of their arrival',
};

const originOf = ({ origin, device, inode }: FollowState): string => origin ?? `${device}:${inode}`;

/** The state at offset 0 of the generation that follows `before`. */
function firstState(
  path: string,
  { device, inode }: Pick<FileFacts, 'device' | 'inode'>,
  before: FollowState | null,
): FollowState {
  return {
    v: 1,
    path,
    device,
    inode,
    generation: before === null ? 0 : before.generation + 1,
    offset: 0,
    anchor: '',
    modifiedUnixNs: '0',
    bytesBefore: before === null ? 0 : (before.bytesBefore ?? 0) + before.offset,
  };
}

const placeOf = ({ device, inode, offset, head = '', anchor, modifiedUnixNs }: FollowState): Place => ({
  device,
  inode,
  offset,
  head: Buffer.from(head, 'base64'),
  anchor: Buffer.from(anchor, 'base64'),
  modifiedUnixNs: BigInt(modifiedUnixNs),
});
