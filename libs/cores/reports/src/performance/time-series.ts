/** A day of cells in bounded memory: compressed, and downsampled as they age. */
import { sumOf } from '../failing.js';
import { addCell, type Cell, decodeCells, encodeCells } from './cells.js';

export interface Codec {
  readonly compress: (text: string) => Uint8Array;
  readonly decompress: (bytes: Uint8Array) => string;
}

/** The cells of one table that arrived in one step. */
export interface Slot {
  readonly table: string;
  readonly atUnixMs: number;
  readonly stepMs: number;
  readonly bytes: Uint8Array;
}

export interface Range {
  readonly fromUnixMs: number;
  readonly untilUnixMs: number;
}

export const STEP_MS = 15_000;
/** A block is downsampled, stored and dropped as a whole. */
export const BLOCK_MS = 600_000;
export const DAY_MS = 86_400_000;
/** Beyond it, the oldest blocks go before their day is over. */
const BYTES_MAX = 64_000_000;
/** What V8 and the allocator need for a slot, besides its bytes. */
const SLOT_BYTES = 400;
const OPEN_TABLES_MAX = 3000;
/** Compressed bytes that one call of `maintain` works on, so that it takes some milliseconds. */
const TURN_BYTES = 100_000;

export const floorTo = (ms: number, stepMs: number): number => stepMs * Math.floor(ms / stepMs);
const stepMsAt = (ageMs: number): number => (ageMs < 900_000 ? STEP_MS : ageMs < 7_200_000 ? 60_000 : BLOCK_MS);
const sizeOf = (slots: readonly Slot[]): number => sumOf(slots, ({ bytes }) => SLOT_BYTES + bytes.length);

interface Block {
  readonly tables: Map<string, readonly Slot[]>;
  /** Of its finest slots. */
  stepMs: number;
}

export class TimeSeries {
  byteCount = 0;
  /** The starts of the blocks that have changed or gone. Whoever stores them clears it. */
  readonly changed = new Set<number>();
  private readonly blocks = new Map<number, Block>();
  private readonly open = new Map<string, { readonly atUnixMs: number; readonly cells: Map<string, Cell> }>();

  constructor(
    private readonly codec: Codec,
    readonly bytesMax = BYTES_MAX,
  ) {}

  add(table: string, cell: Cell): void {
    const atUnixMs = floorTo(cell.untilUnixMs - 1, STEP_MS);
    if (this.open.get(table)?.atUnixMs !== atUnixMs) this.seal(table);
    const open = this.open.get(table) ?? { atUnixMs, cells: new Map<string, Cell>() };
    if (this.open.size < OPEN_TABLES_MAX) this.open.set(table, open);
    addCell(open.cells, cell);
  }

  /** Once a second. */
  maintain(nowUnixMs: number): void {
    for (const [table, { atUnixMs }] of this.open) if (Math.abs(nowUnixMs - atUnixMs) > 2 * STEP_MS) this.seal(table);
    let restBytes = TURN_BYTES;
    for (const [atUnixMs, block] of [...this.blocks].sort(([a], [b]) => a - b)) {
      const ageMs = nowUnixMs - atUnixMs - BLOCK_MS;
      const stepMs = stepMsAt(ageMs);
      if (Math.abs(ageMs) > DAY_MS || this.byteCount > this.bytesMax) this.drop(atUnixMs);
      else if (block.stepMs < stepMs && restBytes > 0) restBytes = this.downsample(atUnixMs, block, stepMs, restBytes);
    }
  }

  sealAll(): void {
    for (const table of this.open.keys()) this.seal(table);
  }

  /** Those that overlap the range. */
  slots(table: string, { fromUnixMs, untilUnixMs }: Range): Slot[] {
    const open = this.open.get(table);
    return [...this.blocks.values()]
      .flatMap(({ tables }) => tables.get(table) ?? [])
      .concat(open === undefined ? [] : this.slotOf(table, open.atUnixMs, STEP_MS, open.cells))
      .filter(({ atUnixMs, stepMs }) => atUnixMs + stepMs > fromUnixMs && atUnixMs < untilUnixMs);
  }

  cellsOf({ bytes, atUnixMs }: Slot): Generator<Cell> {
    return decodeCells(this.codec.decompress(bytes), atUnixMs);
  }

  /** Empty if it is gone. */
  block(atUnixMs: number): Slot[] {
    return [...(this.blocks.get(atUnixMs)?.tables.values() ?? [])].flat();
  }

  restore(slot: Slot): void {
    const atUnixMs = floorTo(slot.atUnixMs, BLOCK_MS);
    const block: Block = this.blocks.get(atUnixMs) ?? { tables: new Map(), stepMs: slot.stepMs };
    block.stepMs = Math.min(block.stepMs, slot.stepMs);
    block.tables.set(slot.table, (block.tables.get(slot.table) ?? []).concat(slot));
    this.blocks.set(atUnixMs, block);
    this.byteCount += sizeOf([slot]);
  }

  private seal(table: string): void {
    const open = this.open.get(table);
    if (open === undefined) return;
    this.open.delete(table);
    this.restore(this.slotOf(table, open.atUnixMs, STEP_MS, open.cells));
    this.changed.add(floorTo(open.atUnixMs, BLOCK_MS));
  }

  private slotOf(table: string, atUnixMs: number, stepMs: number, cells: Map<string, Cell>): Slot {
    return { table, atUnixMs, stepMs, bytes: this.codec.compress(encodeCells(cells.values(), atUnixMs)) };
  }

  private drop(atUnixMs: number): void {
    this.byteCount -= sizeOf(this.block(atUnixMs));
    this.blocks.delete(atUnixMs);
    this.changed.add(atUnixMs);
  }

  /** Returns what is left of `bytesMax`. */
  private downsample(blockUnixMs: number, block: Block, stepMs: number, bytesMax: number): number {
    let restBytes = bytesMax;
    for (const [table, slots] of block.tables) {
      if (slots.every((one) => one.stepMs >= stepMs)) continue;
      if (restBytes <= 0) return 0;
      const merged = Array.from(
        Map.groupBy(slots, ({ atUnixMs }) => floorTo(atUnixMs, stepMs)),
        ([atUnixMs, own]) => {
          const cells = new Map<string, Cell>();
          for (const slot of own) for (const cell of this.cellsOf(slot)) addCell(cells, cell);
          return this.slotOf(table, atUnixMs, stepMs, cells);
        },
      );
      block.tables.set(table, merged);
      this.byteCount += sizeOf(merged) - sizeOf(slots);
      restBytes -= sizeOf(slots);
    }
    block.stepMs = stepMs;
    this.changed.add(blockUnixMs);
    return restBytes;
  }
}
