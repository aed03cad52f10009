/**
 * This file stores one day of cells in bounded memory. Each table collects its cells for 15 s, and then compresses them
 * into a slot. The slots of ten minutes form a block. As a block ages, its slots are merged into slots of one minute,
 * and later of ten minutes. A block is dropped after a day, or sooner if memory is short.
 */
import { sumBy } from '@muster/reports';
import { addCell, type Cell, decodeCells, encodeCells } from './cells.js';

export interface Codec {
  readonly compress: (text: string) => Uint8Array;
  readonly decompress: (bytes: Uint8Array) => string;
}

/** A slot holds the compressed cells that arrived for one table during the `stepMs` that begin at `atUnixMs`. */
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

interface Block {
  readonly slotsByTable: Map<string, readonly Slot[]>;
  /** This is the length of the shortest slot in the block. */
  stepMs: number;
}

/** An open slot still collects cells, and is not compressed yet. */
interface OpenSlot {
  readonly atUnixMs: number;
  readonly cells: Map<string, Cell>;
}

export const STEP_MS = 15_000;
export const DAY_MS = 86_400_000;
/** Slots are grouped into blocks of this length. A block is always downsampled, saved and dropped as a whole. */
const BLOCK_MS = 600_000;
/**
 * When the history uses more memory than this, the oldest blocks are dropped even though they are less than a day old.
 */
const BYTES_MAX = 64_000_000;
/** V8 and the memory allocator need about this many bytes for each slot, in addition to its compressed data. */
const SLOT_OVERHEAD_BYTES = 400;
const OPEN_TABLES_MAX = 3000;
/**
 * One call of `maintain` downsamples about this many compressed bytes, so that the call takes only a few milliseconds.
 */
const BUDGET_BYTES = 100_000;

export const floorTo = (ms: number, stepMs: number): number => stepMs * Math.floor(ms / stepMs);

function chooseStepMs(ageMs: number): number {
  if (ageMs < 900_000) return STEP_MS;
  return ageMs < 7_200_000 ? 60_000 : BLOCK_MS;
}

const countBytes = (slots: readonly Slot[]): number => sumBy(slots, ({ bytes }) => SLOT_OVERHEAD_BYTES + bytes.length);

export class TimeSeries {
  byteCount = 0;
  /**
   * Holds the start times of the blocks that were changed or dropped. The code that saves the blocks
   * must clear this set.
   */
  readonly changed = new Set<number>();
  private readonly blocks = new Map<number, Block>();
  private readonly openByTable = new Map<string, OpenSlot>();

  constructor(
    private readonly codec: Codec,
    readonly bytesMax = BYTES_MAX,
  ) {}

  add(table: string, cell: Cell): void {
    const { openByTable } = this;
    const atUnixMs = floorTo(cell.untilUnixMs - 1, STEP_MS);
    if (openByTable.get(table)?.atUnixMs !== atUnixMs) this.seal(table);
    const open = openByTable.get(table) ?? { atUnixMs, cells: new Map<string, Cell>() };
    if (openByTable.size < OPEN_TABLES_MAX) openByTable.set(table, open);
    addCell(open.cells, cell);
  }

  /** Compresses finished slots, and downsamples or drops old blocks. Call this method once a second. */
  maintain(nowUnixMs: number): void {
    for (const [table, { atUnixMs }] of this.openByTable) {
      if (Math.abs(nowUnixMs - atUnixMs) > 2 * STEP_MS) this.seal(table);
    }
    let budgetBytes = BUDGET_BYTES;
    const oldestFirst = [...this.blocks].sort(([a], [b]) => a - b);
    for (const [atUnixMs, block] of oldestFirst) {
      const ageMs = nowUnixMs - atUnixMs - BLOCK_MS;
      const stepMs = chooseStepMs(ageMs);
      if (Math.abs(ageMs) > DAY_MS || this.byteCount > this.bytesMax) this.drop(atUnixMs);
      else if (block.stepMs < stepMs && budgetBytes > 0)
        budgetBytes = this.downsample(atUnixMs, block, stepMs, budgetBytes);
    }
  }

  sealAll(): void {
    for (const table of this.openByTable.keys()) this.seal(table);
  }

  /** Lists the slots of a table that overlap the range, including the slot that is still collecting cells. */
  slots(table: string, { fromUnixMs, untilUnixMs }: Range): Slot[] {
    const open = this.openByTable.get(table);
    return [...this.blocks.values()]
      .flatMap(({ slotsByTable }) => slotsByTable.get(table) ?? [])
      .concat(open === undefined ? [] : this.buildSlot(table, open.atUnixMs, STEP_MS, open.cells))
      .filter(({ atUnixMs, stepMs }) => atUnixMs + stepMs > fromUnixMs && atUnixMs < untilUnixMs);
  }

  cellsOf({ bytes, atUnixMs }: Slot): Generator<Cell> {
    return decodeCells(this.codec.decompress(bytes), atUnixMs);
  }

  /** Lists all slots of the block that begins at the given time. The list is empty if that block has been dropped. */
  block(atUnixMs: number): Slot[] {
    return [...(this.blocks.get(atUnixMs)?.slotsByTable.values() ?? [])].flat();
  }

  restore(slot: Slot): void {
    const atUnixMs = floorTo(slot.atUnixMs, BLOCK_MS);
    const block: Block = this.blocks.get(atUnixMs) ?? { slotsByTable: new Map(), stepMs: slot.stepMs };
    block.stepMs = Math.min(block.stepMs, slot.stepMs);
    block.slotsByTable.set(slot.table, (block.slotsByTable.get(slot.table) ?? []).concat(slot));
    this.blocks.set(atUnixMs, block);
    this.byteCount += countBytes([slot]);
  }

  /** Compresses the open slot of a table, if there is one, and moves that slot into its block. */
  private seal(table: string): void {
    const open = this.openByTable.get(table);
    if (open === undefined) return;
    this.openByTable.delete(table);
    this.restore(this.buildSlot(table, open.atUnixMs, STEP_MS, open.cells));
    this.changed.add(floorTo(open.atUnixMs, BLOCK_MS));
  }

  private buildSlot(table: string, atUnixMs: number, stepMs: number, cells: Map<string, Cell>): Slot {
    return { table, atUnixMs, stepMs, bytes: this.codec.compress(encodeCells(cells.values(), atUnixMs)) };
  }

  private drop(atUnixMs: number): void {
    this.byteCount -= countBytes(this.block(atUnixMs));
    this.blocks.delete(atUnixMs);
    this.changed.add(atUnixMs);
  }

  /**
   * Merges the slots of a block into slots of `stepMs`, and returns how much of the budget is left. If the budget runs
   * out, the remaining tables are merged by a later call.
   */
  private downsample(blockUnixMs: number, block: Block, stepMs: number, budgetBytes: number): number {
    let remainingBytes = budgetBytes;
    for (const [table, slots] of block.slotsByTable) {
      if (slots.every((slot) => slot.stepMs >= stepMs)) continue;
      if (remainingBytes <= 0) return 0;
      const merged = this.mergeSlots(table, slots, stepMs);
      block.slotsByTable.set(table, merged);
      this.byteCount += countBytes(merged) - countBytes(slots);
      remainingBytes -= countBytes(slots);
    }
    block.stepMs = stepMs;
    this.changed.add(blockUnixMs);
    return remainingBytes;
  }

  private mergeSlots(table: string, slots: readonly Slot[], stepMs: number): Slot[] {
    const slotsByStep = Map.groupBy(slots, ({ atUnixMs }) => floorTo(atUnixMs, stepMs));
    return Array.from(slotsByStep, ([atUnixMs, group]) => {
      const cells = new Map<string, Cell>();
      for (const slot of group) {
        for (const cell of this.cellsOf(slot)) addCell(cells, cell);
      }
      return this.buildSlot(table, atUnixMs, stepMs, cells);
    });
  }
}
