/**
 * Keeps a short record of each problem that has closed in the last thirty days, and answers queries about these
 * records. The records are stored in pages, so that a closing rewrites only one page instead of the whole history.
 */
import type { PastProblem, Problem, ProblemHistory, ProblemSource } from '@muster/contracts';
import { isPage } from '../severity/severity.js';
import { truncate } from '../input/limits.js';
import { removeTrackingFields } from './conditions.js';
import { findLastDelivery } from './log-name.js';
import { type HistoryPage, muteOf, type ProblemEdit, type ProblemState } from './problem-state.js';

const DAY_MS = 86_400_000;
/** The history and the records of closed problems are kept for this long. */
export const KEPT_MS = 30 * DAY_MS;
/** The number of records in one page of the history. Rewriting a full page adds about 12 KB to the Raft log. */
const PAGE_LENGTH = 50;
/** The maximum number of pages in the history. A full history holds 2,000 problems, and takes about 500 KB. */
const PAGES_MAX = 40;
const TITLE_LENGTH_MAX = 160;
const SOURCES_MAX = 10;

export interface HistoryQuery {
  readonly days: number;
  readonly limit: number;
  readonly key?: string | undefined;
}

/** Returns the edits that add the closing problems to the history, and that remove what has expired or is surplus. */
export function buildHistoryEdits(state: ProblemState, closing: readonly Problem[], nowUnixMs: number): ProblemEdit[] {
  const storedPages = state.history;
  const isRecent = ({ closedAtUnixMs }: PastProblem): boolean => nowUnixMs - closedAtUnixMs <= KEPT_MS;
  let pages = storedPages.filter(({ past }) => past.some(isRecent));
  for (const problem of closing) pages = appendRecord(pages, buildRecord(problem, state));
  const keptPages = pages.slice(-PAGES_MAX);
  const removedPages = storedPages.filter((page) => !keptPages.includes(page));
  const changedPages = keptPages.filter((page) => !storedPages.includes(page));
  const expiredErasures = state.erasures.filter(({ atUnixMs }) => nowUnixMs - atUnixMs > KEPT_MS);
  return [
    ...removedPages.map(({ page }) => ({ kind: 'drop-history', page }) as const),
    ...changedPages.map((page) => ({ kind: 'history', page }) as const),
    ...expiredErasures.map(({ key }) => ({ kind: 'drop-erasure', key }) as const),
  ];
}

function appendRecord(pages: readonly HistoryPage[], record: PastProblem): HistoryPage[] {
  const lastPage = pages.at(-1);
  if (lastPage !== undefined && lastPage.past.length < PAGE_LENGTH)
    return pages.with(-1, { ...lastPage, past: [...lastPage.past, record] });
  return [...pages, { page: (lastPage?.page ?? 0) + 1, past: [record] }];
}

/** True if the history may have lost problems of the last thirty days. */
export const isHistoryFull = ({ history }: ProblemState): boolean => history.length >= PAGES_MAX;

/** Answers a query for past problems. The answer includes problems that are over but have not closed yet. */
export function problemHistory(
  state: ProblemState,
  { days, limit, key }: HistoryQuery,
  nowUnixMs: number,
): ProblemHistory {
  const pages = state.history;
  const stored = pages.flatMap(({ past }) => past);
  const over = state.open
    .filter(({ closedAtUnixMs }) => closedAtUnixMs !== undefined)
    .map((problem) => buildRecord(problem, state));
  const isFull = isHistoryFull(state);
  const completeSinceUnixMs = isFull ? Math.min(...stored.map(({ closedAtUnixMs }) => closedAtUnixMs)) : 0;
  const sinceUnixMs = Math.max(nowUnixMs - days * DAY_MS, completeSinceUnixMs);
  const matching = [...stored, ...over]
    .filter((record) => record.closedAtUnixMs >= sinceUnixMs && record.key === (key ?? record.key))
    .sort((a, b) => b.closedAtUnixMs - a.closedAtUnixMs);
  return {
    sinceUnixMs,
    problems: matching.slice(0, limit),
    omittedCount: Math.max(0, matching.length - limit),
    noisiest: listNoisiestSources(matching),
  };
}

function buildRecord(problem: Problem, state: ProblemState): PastProblem {
  const { key, severity, title, openedAtUnixMs, closedAtUnixMs = openedAtUnixMs, acknowledged, partOf } = problem;
  const { lostWork, lastedMs } = removeTrackingFields(problem);
  const silencedAs = problem.silenced?.kind ?? (muteOf(state, key, closedAtUnixMs) && 'muted');
  return {
    key,
    severity,
    title: truncate(title, TITLE_LENGTH_MAX),
    openedAtUnixMs,
    closedAtUnixMs,
    ...(lostWork && { lostWork }),
    ...(lastedMs !== undefined && { lastedMs }),
    wasSent: findLastDelivery(state, problem) !== undefined,
    ...(silencedAs && { silencedAs }),
    ...(acknowledged && { acknowledgedBy: acknowledged.by }),
    ...(partOf && { partOf }),
  };
}

/**
 * Lists the keys with the most sent problems. Ties are broken by the number of problems, and then by their duration.
 */
function listNoisiestSources(records: readonly PastProblem[]): ProblemSource[] {
  const recordsByKey = Map.groupBy(records, ({ key }) => key);
  return Array.from(recordsByKey, ([key, recordsOfKey]) => summarizeSource(key, recordsOfKey))
    .sort((a, b) => b.sentCount - a.sentCount || b.count - a.count || b.openMs - a.openMs)
    .slice(0, SOURCES_MAX);
}

const summarizeSource = (key: string, records: readonly PastProblem[]): ProblemSource => ({
  key,
  title: records[0]?.title ?? '',
  count: records.length,
  sentCount: records.filter(({ wasSent }) => wasSent).length,
  criticalCount: records.filter(({ severity }) => isPage(severity)).length,
  openMs: records.reduce((sum, record) => sum + (record.lastedMs ?? record.closedAtUnixMs - record.openedAtUnixMs), 0),
});
