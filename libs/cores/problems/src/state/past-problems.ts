/** Thirty days of closed problems, one short record each. They are stored in pages, so that a closing rewrites only one. */
import type { PastProblem, Problem, ProblemHistory, ProblemSource } from '@muster/contracts';
import { isPage } from '../severity/severity.js';
import { cut } from '../text/description.js';
import { sentAbout } from './log-name.js';
import { type HistoryPage, muteOf, type ProblemEdit, type ProblemState } from './problem-state.js';

const DAY_MS = 86_400_000;
const KEPT_MS = 30 * DAY_MS;
/** About 12 KB in the log for each closing. */
const PAGE_LENGTH = 50;
/** 2,000 problems, or 66 a day, in about 500 KB. */
const PAGES_MAX = 40;
const TITLE_LENGTH_MAX = 160;
const SOURCES_MAX = 10;

export interface HistoryQuery {
  readonly days: number;
  readonly limit: number;
  readonly key?: string | undefined;
}

/** Oldest first. */
export const pagesIn = ({ mutes }: ProblemState): HistoryPage[] =>
  mutes.filter((entry) => 'past' in entry).sort((a, b) => a.page - b.page);

/** Adds the problems that close now, and drops the pages that are too old or too many. */
export function historyEdits(state: ProblemState, closing: readonly Problem[], nowUnixMs: number): ProblemEdit[] {
  const before = pagesIn(state);
  const pages = before.filter(({ past }) => past.some((one) => nowUnixMs - one.closedAtUnixMs <= KEPT_MS));
  for (const problem of closing) {
    const last = pages.at(-1);
    const { page, past } =
      last && last.past.length < PAGE_LENGTH ? (pages.pop() as HistoryPage) : { page: (last?.page ?? 0) + 1, past: [] };
    pages.push({ key: `history/${page}`, page, past: [...past, recordOf(problem, state)] });
  }
  const kept = pages.slice(-PAGES_MAX);
  return [
    ...before.filter((one) => !kept.includes(one)).map(({ key }) => ({ kind: 'unmute', key }) as const),
    ...kept.filter((one) => !before.includes(one)).map((mute) => ({ kind: 'mute', mute }) as const),
  ];
}

/** Includes the problems that are over and have not closed yet. */
export function problemHistory(
  state: ProblemState,
  { days, limit, key }: HistoryQuery,
  nowUnixMs: number,
): ProblemHistory {
  const pages = pagesIn(state);
  const stored = pages.flatMap(({ past }) => past);
  const over = state.open.flatMap((one) => (one.closedAtUnixMs === undefined ? [] : recordOf(one, state)));
  const keptSinceUnixMs = pages.length < PAGES_MAX ? 0 : Math.min(...stored.map((one) => one.closedAtUnixMs));
  const sinceUnixMs = Math.max(nowUnixMs - days * DAY_MS, keptSinceUnixMs);
  const all = [...stored, ...over]
    .filter((one) => one.closedAtUnixMs >= sinceUnixMs && one.key === (key ?? one.key))
    .sort((a, b) => b.closedAtUnixMs - a.closedAtUnixMs);
  const noisiest = Array.from(
    Map.groupBy(all, (one) => one.key),
    sourceOf,
  )
    .sort((a, b) => b.sentCount - a.sentCount || b.count - a.count || b.openMs - a.openMs)
    .slice(0, SOURCES_MAX);
  return { sinceUnixMs, problems: all.slice(0, limit), omittedCount: Math.max(0, all.length - limit), noisiest };
}

function recordOf(problem: Problem, state: ProblemState): PastProblem {
  const { key, severity, title, openedAtUnixMs, closedAtUnixMs = openedAtUnixMs, acknowledged, partOf } = problem;
  const silencedAs = problem.silenced?.kind ?? (muteOf(state, key, closedAtUnixMs) && 'muted');
  return {
    key,
    severity,
    title: cut(title, TITLE_LENGTH_MAX),
    openedAtUnixMs,
    closedAtUnixMs,
    wasSent: sentAbout(state, problem) !== undefined,
    ...(silencedAs && { silencedAs }),
    ...(acknowledged && { acknowledgedBy: acknowledged.by }),
    ...(partOf && { partOf }),
  };
}

const sourceOf = ([key, past]: readonly [string, readonly PastProblem[]]): ProblemSource => ({
  key,
  title: past[0]?.title ?? '',
  count: past.length,
  sentCount: past.filter(({ wasSent }) => wasSent).length,
  criticalCount: past.filter(({ severity }) => isPage(severity)).length,
  openMs: past.reduce((sum, one) => sum + one.closedAtUnixMs - one.openedAtUnixMs, 0),
});
