/**
 * The parameters and the SQL that write slices as blocks. Pure.
 *
 * Each column of all slices travels as one array, which the server cuts. So it does no work for single records.
 */
import { storableText } from '../database/postgres-text.js';
import { fieldTermsIn, idTerm } from '../terms/field-terms.js';
import { summarize, type Summary } from '../terms/summary.js';
import { levelTerm, NEIGHBOURS_TERM, serviceTerm, termsIn } from '../terms/terms.js';
import { bigintArray, intArray, textArray, timeArray, uuidArray } from './binary-arrays.js';
import type { LogEntry, Slice } from './slices.js';

/**
 * PostgreSQL moves a value out of its row only if the row exceeds 2 kB. Short lists of terms are padded beyond that, so
 * that rows of `log_block` stay narrow and a search reads 70 of them with one page. The padding compresses to nothing.
 */
const TERMS_MIN = 512;
/** What a row of `log_id`, a term and a row of `log_block` take on disk, with their indexes. */
export const DISK_BYTES = { id: 85, term: 7, block: 1000 };

/** The ten parameters of `selectSlices`; the first holds the ids. Only those that become blocks get terms and a summary. */
export function sliceParameters(slices: readonly Slice[], isBlock = (_slice: Slice): boolean => true): unknown[] {
  const terms = slices.map((slice) => (isBlock(slice) ? termsOf(slice) : new Int32Array()));
  let [last, lastTerm] = [0, 0];
  const bounds = slices.map((slice, index) => ({
    service: slice.entries[0]!.service,
    level: slice.entries[0]!.level,
    summary: isBlock(slice) ? summaryOf(slice) : null,
    first: last + 1,
    last: (last += slice.entries.length),
    first_term: lastTerm + 1,
    last_term: (lastTerm += terms[index]!.length),
  }));
  const all = ([] as LogEntry[]).concat(...slices.map(({ entries }) => entries));
  const idTerms = new Int32Array(all.map(({ id }) => idTerm(id)));
  return [...columnsOf(all), intArray(terms), JSON.stringify(bounds), intArray([idTerms])];
}

/** One array for each field that differs within a slice. */
export function columnsOf(all: readonly LogEntry[]): unknown[] {
  return [
    uuidArray(all.map(({ id }) => id)),
    timeArray(all.map(({ timeUnixMs }) => timeUnixMs)),
    bigintArray(all.map(({ offset }) => BigInt(offset))),
    textArray(all.map(({ source }) => source)),
    textArray(all.map(({ producerId }) => producerId)),
    textArray(all.map(({ message }) => message)),
    textArray(all.map(({ attributes }) => attributes)),
  ];
}

/** One row for each slice. `at` is the number of the first parameter. */
export const selectSlices = (at: number): string => `
  SELECT service, level, summary, first, last, ($${at}::uuid[])[first:last] AS ids, ($${at + 1}::timestamptz[])[first:last] AS times,
    ($${at + 2}::bigint[])[first:last] AS topic_offsets, ($${at + 3}::text[])[first:last] AS sources,
    ($${at + 4}::text[])[first:last] AS producer_ids, ($${at + 5}::text[])[first:last] AS messages,
    ($${at + 6}::text[])[first:last] AS attributes, ($${at + 7}::int[])[first_term:last_term] AS terms,
    ($${at + 9}::int[])[first:last] AS id_terms
  FROM json_to_recordset($${at + 8}) AS bounds(service text, level text, summary jsonb, first int, last int, first_term int, last_term int)`;

/**
 * Common table expressions that write the rows of `select` as blocks. Beyond the columns of a slice, these rows need
 * `week`, `stored_at`, `topic`, `topic_generation` and `topic_partitions`. Counting `data` makes it run first.
 */
export const writeBlocks = (select: string): string => `
  blocks AS (SELECT nextval('log_block_block_seq') AS block, cardinality(ids) AS records, * FROM (${select}) AS chosen),
  data AS (
    INSERT INTO log_block_data
    SELECT block, week, topic_generation, topic, level, service, ids, times, sources, producer_ids, messages, attributes,
      topic_partitions, topic_offsets
    FROM blocks RETURNING 1
  ), indexed AS (
    INSERT INTO log_block (block, newest, oldest, stored_at, week, records, bytes, level, service, terms, id_terms, summary)
    SELECT block, times[records], times[1], stored_at, week, records,
      log_block_data_bytes(block, week) + ${DISK_BYTES.block} + ${DISK_BYTES.id} * records + ${DISK_BYTES.term} * (records + cardinality(terms))
        + coalesce(pg_column_size(summary), 0),
      level, service, terms || array_fill(${NEIGHBOURS_TERM}, ARRAY[greatest(1, ${TERMS_MIN} - cardinality(terms))]), id_terms, summary
    FROM blocks WHERE (SELECT count(*) FROM data) > 0
  )`;

function summaryOf({ entries }: Slice): Summary | null {
  const summary = summarize(
    entries.map(({ message }) => storableText(message)),
    entries.map(({ attributes }) => attributes),
  );
  return summary.templates === undefined && Object.keys(summary.attributes).length === 0 ? null : summary;
}

/** The server sorts the terms, which is much faster if they are in order already. */
function termsOf({ entries }: Slice): Int32Array {
  const terms = termsIn(storableText(entries.map(({ message }) => message).join('\n')));
  terms.push(serviceTerm(entries[0]!.service), levelTerm(entries[0]!.level));
  const attributes = entries.map((entry) => entry.attributes).join(' ');
  const ofFields = fieldTermsIn(
    attributes,
    entries.map(({ source }) => storableText(source)),
  );
  return new Int32Array(terms.concat(ofFields)).toSorted();
}
