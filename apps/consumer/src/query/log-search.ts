/**
 * Searches log records: first the rows that are not packed, then the blocks that may match, newest first. A page is
 * complete as soon as the next block is older than its last record.
 *
 * Packing moves records from rows into blocks, so on a server all statements of a search share one snapshot. In the
 * embedded database they take turns with the writers. No record leaves a block there, because it has no other users. A
 * search thus misses nothing if it reads all rows before any block.
 */
import type { LogLevel, LogRecord } from '@muster/contracts';
import { RECENT, UNCONVERTED } from '../blocks/pack.js';
import { BLOCKS, type Layout } from '../database/layout/layout.js';
import {
  blockCount,
  type BlockPlace,
  blocksByTerms,
  blocksByTime,
  type FoundBlock,
  isByContent,
  isSummarized,
  newestRecords,
  recordCount,
  rowCount,
  type Search,
  type Source,
  summaryCounts,
} from './log-statements.js';
import { isOversize, withinBytes } from './page-bytes.js';
import type { Run } from './turns.js';

export interface Store {
  readonly layout: Layout;
  /** True if other work may run between the statements of a search. */
  readonly takesTurns: boolean;
}

export interface LogRow {
  readonly id: string;
  readonly time: Date;
  readonly level: LogLevel;
  readonly service: string;
  readonly source: string;
  readonly producer_id: string;
  readonly message: string;
  readonly attributes: LogRecord['attributes'];
  /** The size that counts towards `PAGE_BYTES_MAX`. */
  readonly bytes: number;
}

/** Blocks that one statement reads. On a busy machine, a round trip costs as much as dozens of blocks. */
const READ = { least: 8, first: 32, most: 192 };
/** They take at most so many bytes on disk, because a block of dense text is far larger than others. */
const READ_BYTES_MAX = 4 * 2 ** 20;
/** Blocks that one statement looks through or lists. The number grows fourfold up to the most. */
const LISTED = { first: 256, most: 16_384 };
/** Blocks whose summaries one statement reads. */
const SUMMARIES_MAX = 1024;
/** A search counts as rare if a smaller share of the blocks may match. */
const RARE_SHARE = 1 / 64;

export async function newestMatches(
  run: Run,
  search: Search,
  limit: number,
  { layout, takesTurns }: Store = { layout: BLOCKS, takesTurns: false },
): Promise<LogRow[]> {
  if (layout.kind === 'table') return run<LogRow>(newestRecords('log_record', search, limit));
  let page: LogRow[] = [];
  const narrowed = (): Search =>
    page.length === limit || isOversize(page) ? { ...search, from: page.at(-1)?.time } : search;
  const read = async (source: Source): Promise<void> => {
    const rows = await run<LogRow>(newestRecords(source, narrowed(), limit));
    // A record that was packed between two turns is found twice.
    const byId = new Map([...page, ...rows].map((row) => [row.id, row]));
    page = withinBytes([...byId.values()].toSorted(newestFirst).slice(0, limit));
  };
  await read(RECENT.name);
  if (takesTurns) await read(UNCONVERTED.name);
  for await (const batch of batchesOf(run, narrowed, (count) => blocksToRead(count, page.length, limit)))
    await read(batch);
  // These rows are the oldest, so a page that is full by now rules most of them out.
  if (!takesTurns) await read(UNCONVERTED.name);
  return page;
}

/** As many blocks as should fill the page, judging by the records found in those read so far. */
function blocksToRead(read: number, found: number, limit: number): number {
  const needed = found < limit ? Math.ceil((1.2 * read * (limit - found)) / Math.max(1, found)) : 4 * read;
  return Math.max(READ.least, read === 0 ? Math.min(limit, READ.first) : Math.min(needed, READ.most));
}

export async function countMatches(run: Run, filter: Search, { layout, takesTurns }: Store): Promise<number> {
  const tables = layout.kind === 'table' ? ['log_record'] : [RECENT.name, UNCONVERTED.name];
  const [rows] = await run<{ count: string; last_block: string }>(rowCount(tables, filter));
  if (layout.kind === 'table') return Number(rows?.count);
  // The records of later blocks were either counted as rows, or came after the count began.
  const search = takesTurns ? { ...filter, lastBlock: rows?.last_block } : filter;
  const countBlocks = isByContent(search) || search.parts !== undefined ? countByContent : countByKind;
  return Number(rows?.count) + (await countBlocks(run, search));
}

async function countByKind(run: Run, search: Search): Promise<number> {
  const [whole] = await run<{ count: string; edges: BlockPlace[] }>(blockCount(search));
  return Number(whole?.count) + (whole?.edges.length ? await countIn(run, whole.edges, search) : 0);
}

async function countByContent(run: Run, search: Search): Promise<number> {
  let total = 0;
  for await (const blocks of listsOf(run, () => search, SUMMARIES_MAX)) {
    const counts = await readSummaries(run, blocks, search);
    for (const { block } of blocks) total += counts[block] ?? 0;
    const unknown = blocks.filter(({ block }) => typeof counts[block] !== 'number');
    while (unknown.length > 0) total += await countIn(run, takeBatch(unknown, READ.most), search);
  }
  return total;
}

type CountsByBlock = Readonly<Record<string, number | null>>;

async function readSummaries(run: Run, blocks: readonly FoundBlock[], search: Search): Promise<CountsByBlock> {
  if (!isSummarized(search)) return {};
  const [row] = await run<{ counts: CountsByBlock | null }>(summaryCounts(blocks, search));
  return row?.counts ?? {};
}

const SERVICES_MAX = 1000;

/** A block holds the records of one service, so no block is opened. */
export async function storedServices(run: Run, layout: Layout): Promise<string[]> {
  const tables = layout.kind === 'table' ? ['log_record'] : [RECENT.name, UNCONVERTED.name, 'log_block'];
  const all = tables.map((table) => `SELECT DISTINCT service FROM ${table}`).join(' UNION ');
  const rows = await run<{ service: string }>([`${all} ORDER BY service LIMIT ${SERVICES_MAX}`, []]);
  return rows.map(({ service }) => service);
}

async function countIn(run: Run, blocks: readonly BlockPlace[], search: Search): Promise<number> {
  const [row] = await run<{ count: string }>(recordCount(blocks, search));
  return Number(row?.count);
}

/** How many blocks to read next, after `read` of them. */
type BatchSize = (read: number) => number;

const isInRange = ({ newest }: FoundBlock, { from }: Search): boolean =>
  newest.getTime() >= (from?.getTime() ?? -Infinity);

/**
 * `search` is called before each step, because its time range shrinks while a page fills. Most pages are full after
 * the first batch. If one is not, summaries rule out the blocks that have the terms of its text, but not the text.
 */
async function* batchesOf(run: Run, search: () => Search, batchSize: BatchSize): AsyncGenerator<FoundBlock[]> {
  let read = 0;
  for await (let blocks of listsOf(run, search, LISTED.first))
    for (let isSifted = false; ;) {
      blocks = blocks.filter((block) => isInRange(block, search()));
      if (!isSifted && read > 0 && blocks.length > READ.first) {
        const counts = await readSummaries(run, blocks, { q: search().q });
        [blocks, isSifted] = [blocks.filter(({ block }) => counts[block] !== 0), true];
      }
      if (blocks.length === 0) break;
      const batch = takeBatch(blocks, batchSize(read));
      read += batch.length;
      yield batch;
    }
}

/**
 * Yields the blocks that may match, newest first. They are looked through by time for as long as that finds some. Only
 * then are all blocks with the terms listed, which would be most blocks for a common word.
 */
async function* listsOf(run: Run, search: () => Search, firstLimit: number): AsyncGenerator<FoundBlock[]> {
  let [list, limit] = [blocksByTime, firstLimit];
  for (let last: FoundBlock | undefined; ; limit = Math.min(4 * limit, LISTED.most)) {
    const listed = await run<FoundBlock>(list(search(), last, limit));
    const wanted = listed.filter(({ is_wanted }) => is_wanted);
    if (wanted.length < limit * RARE_SHARE) list = blocksByTerms;
    while (wanted.length > 0) yield wanted.splice(0, SUMMARIES_MAX);
    last = listed.find(({ is_last }) => is_last);
    if (last === undefined || !isInRange(last, search())) return;
  }
}

/** Removes the first blocks from the list, and returns them. */
function takeBatch(blocks: FoundBlock[], countMax: number): FoundBlock[] {
  let total = 0;
  const overAt = blocks.slice(0, countMax).findIndex(({ bytes }) => (total += bytes) > READ_BYTES_MAX);
  return blocks.splice(0, overAt === -1 ? countMax : overAt + 1);
}

const newestFirst = (a: LogRow, b: LogRow): number => b.time.getTime() - a.time.getTime() || (a.id < b.id ? 1 : -1);
