/**
 * Searches log records: first the rows that are not packed, then the blocks that may match, newest first. A page is
 * complete as soon as the next block is older than its last record.
 *
 * All statements of a search must share one snapshot, because packing moves records between the tables.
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
  newestRecords,
  recordCount,
  type Search,
  type Source,
  type Statement,
} from './log-statements.js';
import { isOversize, withinBytes } from './page-bytes.js';

export type Run = <Row>(statement: Statement) => Promise<Row[]>;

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
/** A search counts as rare if a smaller share of the blocks may match. */
const RARE_SHARE = 1 / 64;

export async function newestMatches(
  run: Run,
  search: Search,
  limit: number,
  layout: Layout = BLOCKS,
): Promise<LogRow[]> {
  if (layout.kind === 'table') return run<LogRow>(newestRecords('log_record', search, limit));
  let page: LogRow[] = [];
  const narrowed = (): Search =>
    page.length === limit || isOversize(page) ? { ...search, from: page.at(-1)?.time } : search;
  for await (const source of sourcesOf(run, narrowed, (read) => blocksToRead(read, page.length, limit))) {
    const rows = await run<LogRow>(newestRecords(source, narrowed(), limit));
    page = withinBytes([...page, ...rows].toSorted(newestFirst).slice(0, limit));
  }
  return page;
}

/** As many blocks as should fill the page, judging by the records found in those read so far. */
function blocksToRead(read: number, found: number, limit: number): number {
  const needed = found < limit ? Math.ceil((1.2 * read * (limit - found)) / Math.max(1, found)) : 4 * read;
  return Math.max(READ.least, read === 0 ? Math.min(limit, READ.first) : Math.min(needed, READ.most));
}

/** Holds the records that are counted, and the blocks that are left. Only a user's SQL can move records out of a block. */
export interface CountSoFar {
  readonly count: number;
  readonly batches: readonly Source[];
}

export async function beginCount(run: Run, search: Search, layout: Layout): Promise<CountSoFar> {
  if (layout.kind === 'table') return { count: await countIn(run, 'log_record', search), batches: [] };
  const inRows = (await countIn(run, RECENT.name, search)) + (await countIn(run, UNCONVERTED.name, search));
  if (isByContent(search) || search.parts !== undefined) {
    const batches: Source[] = [];
    for await (const batch of blocksOf(
      run,
      () => search,
      () => READ.most,
    ))
      batches.push(batch);
    return { count: inRows, batches };
  }
  const [whole] = await run<{ count: string; edges: BlockPlace[] }>(blockCount(search));
  return { count: inRows + Number(whole?.count), batches: whole?.edges.length ? [whole.edges] : [] };
}

export async function finishCount(run: Run, search: Search, { count, batches }: CountSoFar): Promise<number> {
  let total = count;
  for (const batch of batches) total += await countIn(run, batch, search);
  return total;
}

const SERVICES_MAX = 1000;

/** A block holds the records of one service, so no block is opened. */
export async function storedServices(run: Run, layout: Layout): Promise<string[]> {
  const tables = layout.kind === 'table' ? ['log_record'] : [RECENT.name, UNCONVERTED.name, 'log_block'];
  const all = tables.map((table) => `SELECT DISTINCT service FROM ${table}`).join(' UNION ');
  const rows = await run<{ service: string }>([`${all} ORDER BY service LIMIT ${SERVICES_MAX}`, []]);
  return rows.map(({ service }) => service);
}

async function countIn(run: Run, source: Source, search: Search): Promise<number> {
  const [row] = await run<{ count: string }>(recordCount(source, search));
  return Number(row?.count);
}

/** How many blocks to read next, after `read` of them. */
type BatchSize = (read: number) => number;

/** `search` is called before each step, because its time range shrinks while a page fills. */
async function* sourcesOf(run: Run, search: () => Search, batchSize: BatchSize): AsyncGenerator<Source> {
  yield RECENT.name;
  yield* blocksOf(run, search, batchSize);
  yield UNCONVERTED.name;
}

/**
 * Blocks are looked through by time for as long as that finds some. Only then are all blocks with the terms listed,
 * which would be most blocks for a common word.
 */
async function* blocksOf(run: Run, search: () => Search, batchSize: BatchSize): AsyncGenerator<Source> {
  const isInRange = ({ newest }: FoundBlock): boolean => newest.getTime() >= (search().from?.getTime() ?? -Infinity);
  let [list, limit, read] = [blocksByTime, LISTED.first, 0];
  for (let last: FoundBlock | undefined; ; limit = Math.min(4 * limit, LISTED.most)) {
    const listed = await run<FoundBlock>(list(search(), last, limit));
    const wanted = listed.filter(({ is_wanted }) => is_wanted);
    if (wanted.length < limit * RARE_SHARE) list = blocksByTerms;
    while (wanted[0] !== undefined && isInRange(wanted[0])) {
      const blocks = wanted.splice(0, countWithinBytes(wanted, batchSize(read))).filter(isInRange);
      read += blocks.length;
      yield blocks;
    }
    last = listed.find(({ is_last }) => is_last);
    if (last === undefined || !isInRange(last)) return;
  }
}

function countWithinBytes(blocks: readonly FoundBlock[], countMax: number): number {
  let total = 0;
  const overAt = blocks.slice(0, countMax).findIndex(({ bytes }) => (total += bytes) > READ_BYTES_MAX);
  return overAt === -1 ? countMax : overAt + 1;
}

const newestFirst = (a: LogRow, b: LogRow): number => b.time.getTime() - a.time.getTime() || (a.id < b.id ? 1 : -1);
