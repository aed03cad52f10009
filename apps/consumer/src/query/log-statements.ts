/** The SQL that finds log records in rows and in blocks. Pure. */
import { storableText } from '../database/postgres-text.js';
import { attributeSought, sourceTerm, wordsSought } from '../terms/field-terms.js';
import { isDecidedByTemplates } from '../terms/summary.js';
import { levelTerm, NEIGHBOURS_TERM, serviceTerm, termsSought } from '../terms/terms.js';
import { type AttributeFilter, textRules, traceRule } from './attribute-rules.js';
import type { Cursor } from './cursor.js';
import { type Bind, equalsAttribute, matchesRule } from './field-conditions.js';
import type { LogFilter } from './filters.js';
import { bytesOfJson, withinPageBytes } from './page-bytes.js';
import { spellingsOf, withOneSigma } from './spellings.js';

export type Statement = readonly [sql: string, parameters: unknown[]];
export interface Search extends LogFilter {
  readonly cursor?: Cursor | undefined;
  /** Blocks with a higher number are left out. */
  readonly lastBlock?: string | undefined;
}

export interface BlockPlace {
  readonly block: string;
  readonly week: string;
}

export interface FoundBlock extends BlockPlace {
  /** Where its row of `log_block` was when it was listed. */
  readonly ctid: string;
  readonly newest: Date;
  readonly bytes: number;
  readonly is_wanted: boolean;
  /** The list ends here because of its limit, and the next one begins after this block. */
  readonly is_last: boolean;
}

const ITEM = 'id, time, level, service, source, producer_id, message';
const PLACE = `block, to_char(week, 'YYYY-MM-DD') AS week, ctid, newest, bytes`;
const NEWEST_BLOCKS = 'ORDER BY newest DESC, block DESC';
/** So many recent rows are read backwards, without reading ahead. */
const SAMPLED_ROWS = 256;

/** The name of a table of rows, or at least one block. */
export type Source = string | readonly BlockPlace[];

type Column = readonly [array: string, name: string];
const COLUMNS: readonly Column[] = [
  ['times', 'time'],
  ['ids', 'id'],
  ['sources', 'source'],
  ['producer_ids', 'producer_id'],
  ['messages', 'message'],
  ['attributes', 'attributes'],
];

const BYTES = `octet_length(to_json(message)::text) + ${bytesOfJson('attributes')}`;

export const newestRecords = (source: Source, search: Search, limit: number): Statement =>
  statement((bind) => {
    const records =
      typeof source === 'string' ? source : unpack(source, COLUMNS, mayHaveText(source, search, bind), bind);
    const newest = `SELECT * FROM (
        SELECT ${ITEM}, attributes FROM ${records} WHERE ${recordMatches(search, bind)}
        ${isReadForward(source, search) ? `AND ${mayBeOnPage(search, limit, bind)} ORDER BY time OFFSET 0` : ''}) AS matches
      ORDER BY time DESC, id DESC LIMIT ${limit}`;
    return withinPageBytes(newest, BYTES, `${ITEM}, attributes::jsonb, bytes`);
  });

/** Whether a search asks for more than the time, service and level, which a block states for all its records. */
export const isByContent = ({ q, attribute, traceId, source }: Search): boolean =>
  (q ?? attribute ?? traceId ?? source) !== undefined;

/** A filter may need all recent rows. The system reads ahead only if they are read in the order of their writing. */
const isReadForward = (source: Source, search: Search): boolean =>
  source === 'log_recent' && (isByContent(search) || (search.service ?? search.level) !== undefined);

/** If the newest rows fill the page, older ones need not be read. Content is not sampled, because it is costly to match. */
function mayBeOnPage(search: Search, limit: number, bind: Bind): string {
  if (limit > SAMPLED_ROWS || isByContent(search)) return 'true';
  return `time >= coalesce((
    SELECT time FROM (SELECT id, time, level, service FROM log_recent ORDER BY time DESC LIMIT ${SAMPLED_ROWS}) AS sampled
    WHERE ${recordMatches(search, bind)} ORDER BY time DESC OFFSET ${limit - 1} LIMIT 1), '-infinity')`;
}

/** Counts the records that are not in blocks, and tells the number of the last block that was written until then. */
export const rowCount = (tables: readonly string[], search: Search): Statement =>
  statement((bind) => {
    const counts = tables.map((table) => `(SELECT count(*) FROM ${table} WHERE ${recordMatches(search, bind)})`);
    return `SELECT ${counts.join(' + ')} AS count, CASE WHEN is_called THEN last_value ELSE 0 END AS last_block
      FROM log_block_block_seq`;
  });

export const recordCount = (source: readonly BlockPlace[], search: Search): Statement =>
  statement((bind) => {
    const matches = recordMatches(search, bind);
    // The server would unpack the other arrays too, although nothing reads them. Any one array gives the rows.
    const read = COLUMNS.filter(([, name]) => new RegExp(`\\b${name}\\b`).test(matches));
    const isForText = search.q !== undefined && (search.attribute ?? search.traceId) === undefined;
    const columns = (read.length > 0 ? read : COLUMNS.slice(0, 1)).map(([array, name]): Column => {
      const isOptional = array === 'attributes' && isForText;
      return [
        isOptional ? `CASE WHEN ${mayHaveTextInAttributes(source, search, bind)} THEN ${array} END` : array,
        name,
      ];
    });
    return `SELECT count(*) FROM ${unpack(source, columns, 'true', bind)} WHERE ${matches}`;
  });

/** A summary counts one text or one attribute, and knows nothing of their combinations. */
export function isSummarized({ q, attribute = [], traceId, source, parts }: Search): boolean {
  if ((traceId ?? source ?? parts) !== undefined) return false;
  if (q === undefined) return attribute.length === 1;
  return attribute.length === 0 && spellingsOf(storableText(q)).every(isDecidedByTemplates);
}

/** Gives `counts`: the number of matches by block, or null where the summary does not tell. Needs `isSummarized`. */
export const summaryCounts = (blocks: readonly FoundBlock[], search: Search): Statement =>
  statement((bind) => {
    const { q, attribute: [attribute] = [] } = search;
    const count =
      attribute === undefined
        ? `CASE WHEN NOT ${mayHaveTextInAttributes(blocks, search, bind)} THEN ${countInTemplates(q ?? '', bind)} END`
        : countInAttributes(attribute, bind);
    return `SELECT json_object_agg(block, ${count}) AS counts FROM log_block
      WHERE ctid = ANY (${bind(blocks.map(({ ctid }) => ctid))}::tid[]) AND (${blockInside(search, bind)}) IS TRUE`;
  });

/**
 * Without templates there is no row to sum up, which gives null. The keys are listed in the select list, because
 * `jsonb_each` in `FROM` would first copy them into a table for each block. `OFFSET 0` has the summary fetched only once.
 */
const countInTemplates = (q: string, bind: Bind): string =>
  `(SELECT sum(CASE WHEN ${messageContains(q, bind)} THEN (templates -> message)::int ELSE 0 END)
    FROM (SELECT templates, jsonb_object_keys(templates) AS message
      FROM (SELECT summary -> 'templates' AS templates OFFSET 0) AS fetched) AS listed)`;

const countInAttributes = ({ name, value }: AttributeFilter, bind: Bind): string =>
  spellingsOf(storableText(value))
    .map((text) => `(summary -> 'attributes' -> ${bind(storableText(name))}::text -> ${bind(text)}::text)::int`)
    .join(' + ');

/**
 * Of the next `limit` blocks in the time range, selects those that may match, and always the last one. The limit is
 * hidden from the planner, so that it follows the index even if it expects few blocks.
 */
export const blocksByTime = (search: Search, after: FoundBlock | undefined, limit: number): Statement =>
  statement((bind) => {
    const neighbours = `terms OPERATOR(pg_catalog.&&) ARRAY(SELECT DISTINCT ${NEIGHBOURS_TERM} FROM next)`;
    const among = (condition: string): string => `SELECT block FROM log_block WHERE ${condition} AND ${neighbours}`;
    const mayHaveContent = isByContent(search)
      ? `(is_unindexed OR block IN (${termConditions(search, bind).map(among).join(' UNION ALL ')} OFFSET 0))`
      : undefined;
    return `WITH next AS (
        SELECT block, week, ctid, newest, bytes, service, level, id_terms IS NULL AS is_unindexed FROM log_block
        WHERE ${blockInRange(search, after, bind)} ${NEWEST_BLOCKS} LIMIT (SELECT ${limit})
      ), judged AS (
        SELECT *, ${all(kindMatches(search, bind), mayHaveContent)} AS is_wanted, row_number() OVER () = ${limit} AS is_last FROM next
      )
      SELECT ${PLACE}, is_wanted, is_last FROM judged WHERE is_wanted OR is_last ${NEWEST_BLOCKS}`;
  });

/**
 * The next blocks that have the terms of the search, or still lack those of their attributes. `OFFSET 0` leaves the
 * planner no index but those for these conditions.
 */
export const blocksByTerms = (search: Search, after: FoundBlock | undefined, limit: number): Statement =>
  statement((bind) => {
    const found = [...termConditions(search, bind), ...(isByContent(search) ? ['id_terms IS NULL'] : [])].map(
      (condition) =>
        `SELECT block, week, ctid, newest, oldest, bytes, service, level FROM log_block WHERE ${condition}`,
    );
    return `SELECT ${PLACE}, true AS is_wanted, row_number() OVER () = ${limit} AS is_last FROM (
      SELECT * FROM (${found.join(' UNION ')} OFFSET 0) AS found
      WHERE ${kindMatches(search, bind)} AND ${blockInRange(search, after, bind)} ${NEWEST_BLOCKS} LIMIT ${limit}) AS next`;
  });

/** Sums up the blocks that lie wholly in the time range, and lists those that cross one of its ends. */
export const blockCount = (search: Search): Statement =>
  statement((bind) => {
    const isInside = blockInside(search, bind);
    return `SELECT coalesce(sum(records) FILTER (WHERE ${isInside}), 0) AS count,
        coalesce(json_agg(json_build_object('block', block::text, 'week', week)) FILTER (WHERE NOT (${isInside})), '[]') AS edges
      FROM log_block WHERE ${kindMatches(search, bind)} AND ${blockInRange(search, undefined, bind)}`;
  });

function statement(write: (bind: Bind) => string): Statement {
  const parameters: unknown[] = [];
  return [write((value) => `$${parameters.push(value)}`), parameters];
}

/**
 * Each week is asked only for its own blocks. With one list for all, every partition would look up every block.
 *
 * The second condition is never true. Its `OR` leads to a bitmap scan, the only kind of index scan that fetches pages
 * ahead. The week stands inside it: alone, it looks selective to the planner, which would read the whole partition.
 */
function unpack(blocks: readonly BlockPlace[], columns: readonly Column[], blockMatches: string, bind: Bind): string {
  const ofWeeks = [...Map.groupBy(blocks, ({ week }) => week)].map(
    ([
      week,
      places,
    ]) => `SELECT block, level, service, ids, times, sources, producer_ids, messages, attributes FROM log_block_data
      WHERE (block = ANY (${bind(places.map(({ block }) => block))}) AND week = ${bind(week)})
        OR (block = ${bind(places[0]?.block)} AND week = '-infinity')`,
  );
  return `(
    SELECT level, service, ${columns.map(([array, name]) => `unnest(${array}) AS ${name}`).join(', ')}
    FROM (${ofWeeks.join(' UNION ALL ')}) AS blocks WHERE ${blockMatches}
  ) AS unpacked`;
}

/** A block may have all terms of a text, and not the text. One look at all its records together is far quicker than unpacking it. */
function mayHaveText(blocks: readonly BlockPlace[], search: Search, bind: Bind): string {
  if (!search.q) return 'true';
  const parts = new Set(spellingsOf(storableText(search.q)).map(plainPartOf));
  return any(
    mayHaveTextInAttributes(blocks, search, bind),
    ...Array.from(parts, (part) => `strpos(lower(array_to_string(messages, '') COLLATE "C"), ${bind(part)}) > 0`),
  );
}

/** The index says for which of these blocks the attributes need not even be decompressed. */
function mayHaveTextInAttributes(blocks: readonly BlockPlace[], { q = '' }: Search, bind: Bind): string {
  const rules = textRules(storableText(q));
  if (rules.length === 0) return 'false';
  const listed = `SELECT DISTINCT ${NEIGHBOURS_TERM} FROM unnest(${bind(blocks.map(({ block }) => block))}::bigint[]) AS block`;
  const conditions = rules.map(
    ({ text }) =>
      `terms OPERATOR(pg_catalog.@>) ${bind(wordsSought(text))}::int[] AND terms OPERATOR(pg_catalog.&&) ARRAY(${listed})`,
  );
  const found = [...conditions, 'id_terms IS NULL'].map(
    (condition) => `SELECT block FROM log_block WHERE ${condition}`,
  );
  return `block IN (${found.join(' UNION ALL ')} OFFSET 0)`;
}

function recordMatches(search: Search, bind: Bind): string {
  const { from, to, cursor, parts, q, source, traceId, attribute = [] } = search;
  return all(
    kindMatches(search, bind),
    from && `time >= ${bind(from)}`,
    to && `time < ${bind(to)}`,
    cursor && `(time, id) < (${bind(new Date(cursor.timeUnixMs))}, ${bind(cursor.id)})`,
    parts && `(get_byte(uuid_send(id), 15) & 63) = ANY (${bind(parts)})`,
    source && `source = ${bind(storableText(source))}`,
    traceId && matchesRule(traceRule(traceId), bind),
    ...attribute.map(({ name, value }) =>
      inAnySpelling(value, (text) => equalsAttribute({ name: storableText(name), value: text }, bind)),
    ),
    q && any(messageContains(q, bind), ...textRules(storableText(q)).map((rule) => matchesRule(rule, bind))),
  );
}

const messageContains = (q: string, bind: Bind): string =>
  inAnySpelling(q, (text) => contains(withOneSigma(text), bind));

/**
 * `ILIKE` is slow, so most messages are ruled out by a part of the text first. It is also several times as fast in the
 * collation "C", which is enough where both texts are ASCII.
 */
function contains(text: string, bind: Bind): string {
  const part = plainPartOf(text);
  const hasPart = `lower(message COLLATE "C") LIKE ${bind(patternOf(part))}`;
  if (part.length === text.length) return hasPart;
  const pattern = bind(patternOf(text));
  const isAscii = Buffer.byteLength(text) === text.length;
  const message = text.includes('σ') ? `replace(replace(message, 'Σ', 'σ'), 'ς', 'σ')` : 'message';
  return `CASE WHEN NOT (${hasPart}) THEN false
    WHEN ${isAscii} AND octet_length(message) = length(message) THEN message COLLATE "C" ILIKE ${pattern}
    ELSE ${message} ILIKE ${pattern} END`;
}

const patternOf = (text: string): string => `%${text.replaceAll(/[\\%_]/g, String.raw`\$&`)}%`;

/** The longest run that only ASCII can match, in lower case. "i" also matches "İ", and "k" the Kelvin sign. */
const plainPartOf = (text: string): string =>
  text
    .split(/[^ -~]|[IKik]/)
    .reduce((longest, run) => (run.length > longest.length ? run : longest))
    .toLowerCase();

const kindMatches = ({ level, service }: Search, bind: Bind): string =>
  all(level && `level = ANY (${bind(level)})`, service && `service = ${bind(service)}`);

const blockInside = ({ from, to }: Search, bind: Bind): string =>
  `oldest >= ${bind(from ?? '-infinity')} AND newest < ${bind(to ?? 'infinity')}`;

function blockInRange({ from, to, cursor, lastBlock }: Search, after: FoundBlock | undefined, bind: Bind): string {
  const untilUnixMs = Math.min(to?.getTime() ?? Infinity, cursor?.timeUnixMs ?? Infinity);
  const until = untilUnixMs === Infinity ? undefined : `${bind(new Date(untilUnixMs))}::timestamptz`;
  return all(
    from && `newest >= ${bind(from)}`,
    // A block does not cross midnight, which bounds the scan of the index.
    until && `oldest <= ${until} AND newest < date_trunc('day', ${until}, 'UTC') + interval '24 hours'`,
    lastBlock && `block <= ${bind(lastBlock)}`,
    after && `(newest, block) < (${bind(after.newest)}, ${bind(after.block)})`,
  );
}

/**
 * A block may match if it meets one of these conditions. Each needs a scan of its own: given an `OR`, the planner may
 * ask the index for the level alone, and read the terms of all those blocks.
 *
 * The operators are qualified because the extension intarray defines others, which cannot use the index.
 */
function termConditions({ level, service, q, source, traceId, attribute = [] }: Search, bind: Bind): string[] {
  // The value with the most spellings gives alternatives. Of the others, only the terms that all spellings share count.
  const [spelled = [[]], ...others] = attribute
    .map(({ name, value }) => spellingsOf(storableText(value)).map((text) => attributeSought(storableText(name), text)))
    .toSorted((a, b) => b.length - a.length);
  const required = [
    ...(service === undefined ? [] : [serviceTerm(service)]),
    ...(source === undefined ? [] : [sourceTerm(storableText(source))]),
    ...wordsSought(traceId ?? ''),
    ...others.flatMap((lists) => lists.reduce((shared, terms) => shared.filter((term) => terms.includes(term)))),
  ];
  const text = storableText(q ?? '');
  const ofText = [...spellingsOf(text).map(termsSought), ...textRules(text).map((rule) => wordsSought(rule.text))];
  const alternatives = ofText.flatMap((terms) => spelled.map((more) => [...terms, ...more]));
  return alternatives.map((sought) => {
    const terms = [...sought, ...required];
    return all(
      terms.length > 0 ? `terms OPERATOR(pg_catalog.@>) ${bind(terms)}::int[]` : undefined,
      level && `terms OPERATOR(pg_catalog.&&) ${bind(level.map(levelTerm))}::int[]`,
    );
  });
}

const inAnySpelling = (text: string, condition: (spelling: string) => string): string =>
  any(...spellingsOf(storableText(text)).map(condition));

const any = (...conditions: readonly string[]): string => `(${conditions.join(' OR ')})`;

const all = (...conditions: readonly (string | undefined)[]): string =>
  conditions.filter(Boolean).join(' AND ') || 'true';
