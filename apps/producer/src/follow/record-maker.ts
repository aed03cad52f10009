/** Turns the lines of one file into records: decodes them, joins them and assigns ids in file order. No I/O. */
import type { LogRecord } from '@muster/contracts';
import { placedId, unplacedId } from '../publish/record-id.js';
import { decodeText } from '../reader/encoding.js';
import { fitted } from '../reader/fitted.js';
import { isBlank, readLine } from '../reader/line.js';
import type { FollowState } from './follow-state.js';
import { LineJoiner, type RecordMode, type TextLine } from './line-joiner.js';
import type { Line } from './line-splitter.js';
import type { Seen } from './open-file.js';
import { PartJoiner } from './part-joiner.js';

export interface RecordMakerOptions {
  readonly path: string;
  readonly producerId: string;
  /** Default service for lines that name none. */
  readonly service: string;
  readonly records: RecordMode;
  /** Called when a line cannot be decoded or parsed, or a time is ambiguous, once per file and kind. */
  readonly onDoubt: (doubt: Doubt, example: string) => void;
}

export type Doubt = 'encoding' | 'time' | 'json';

/** A record (null for a blank line) and the offset after it. */
export interface Piece {
  readonly record: LogRecord | null;
  readonly end: number;
  readonly seen: Seen;
}

interface SeenLine extends TextLine {
  readonly seen: Seen;
}

const SOURCE_CHARS_MAX = 256;
const EXAMPLE_CHARS_MAX = 60;
/** The batch size of release 0.1.0. After an upgrade, its last batch may already be on the bus with old-style ids. */
const UNPLACED_LINES = 500;

export class RecordMaker {
  private readonly parts = new PartJoiner<SeenLine>();
  private readonly joiner: LineJoiner<SeenLine>;
  private readonly doubts = new Set<Doubt>();
  /** Identifies the file and its generation in record ids. */
  private readonly origin: string;
  private unplacedLines: number;

  constructor(
    private readonly options: RecordMakerOptions,
    private readonly state: FollowState,
  ) {
    this.joiner = new LineJoiner(options.records);
    const { device, inode, generation, origin = `${device}:${inode}` } = state;
    this.origin = JSON.stringify([options.producerId, options.path, origin, generation]);
    this.unplacedLines = state.bytesBefore === undefined ? UNPLACED_LINES : 0;
  }

  /** The records that these lines complete. `seen` holds the bytes of the lines. */
  push(lines: readonly Line[], seen: Seen): Piece[] {
    const pieces: Piece[] = [];
    for (const line of lines) {
      const { text, isDamaged } = decodeText(line.bytes, line.encoding, line.isCut);
      if (isDamaged) this.doubt('encoding', text);
      const textLine = { text, start: line.start, end: line.end, isCut: line.isCut, seen };
      if (this.unplacedLines > 0) {
        this.unplacedLines--;
        pieces.push(this.pieceOf(textLine, this.olderId(line)));
      } else for (const whole of this.join(this.parts.push(textLine))) pieces.push(this.pieceOf(whole));
    }
    return pieces;
  }

  /** Returns the records that were waiting for a continuation line. */
  flush(): Piece[] {
    return [...this.join(this.parts.flush()), ...this.joiner.flush()].map((line) => this.pieceOf(line));
  }

  isHolding(): boolean {
    return this.parts.isHolding() || this.joiner.isHolding();
  }

  private join(lines: readonly SeenLine[]): SeenLine[] {
    return lines.flatMap((line) => this.joiner.push(line));
  }

  private pieceOf(line: SeenLine, id?: string): Piece {
    const { text, end, seen } = line;
    const nowUnixMs = Date.now();
    const reading = readLine(text, { nowUnixMs, isLocal: true });
    if (isBlank(reading)) return { record: null, end, seen };
    if (reading.ambiguousTime !== undefined) this.doubt('time', reading.ambiguousTime);
    if (reading.isBrokenJson === true && !line.isCut) this.doubt('json', text);
    const { path, producerId, service } = this.options;
    const record: LogRecord = {
      v: 1,
      id: id ?? this.idOf(line),
      source: path.slice(-SOURCE_CHARS_MAX),
      producerId,
      ...fitted(reading, { nowUnixMs, service, isCut: line.isCut }),
    };
    return { record, end, seen };
  }

  /** The text is part of the id, so that an inode used again can never make two different lines look the same. */
  private idOf({ start, text }: SeenLine): string {
    return placedId((this.state.bytesBefore ?? 0) + start, this.origin, text);
  }

  private olderId({ start, bytes }: Line): string {
    const { device, inode, generation } = this.state;
    const text = Buffer.from(bytes).toString('utf8');
    return unplacedId([this.options.producerId, this.options.path, device, inode, generation, start, text]);
  }

  private doubt(kind: Doubt, example: string): void {
    if (this.doubts.has(kind)) return;
    this.doubts.add(kind);
    this.options.onDoubt(kind, example.slice(0, EXAMPLE_CHARS_MAX));
  }
}
