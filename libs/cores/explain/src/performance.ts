/** The figures of a service or dependency in words, for the page and the command line. */
import type {
  OperationRow,
  PerformanceRow,
  Problem,
  RolloutComparison,
  TimePart,
  WorkFigures,
} from '@muster/contracts';
import { formatCount, formatNumber, formatShare, formatShort } from '@muster/wording';

export const PERFORMANCE_MINUTES = 15;

/** Those since the newest open problem began, if that is less than the usual range. */
export const minutesOfInterest = (problems: readonly Problem[], nowUnixMs: number): number =>
  Math.min(
    PERFORMANCE_MINUTES,
    ...problems.flatMap(({ openedAtUnixMs, closedAtUnixMs }) =>
      closedAtUnixMs === undefined ? Math.max(1, Math.floor((nowUnixMs - openedAtUnixMs) / 60_000)) : [],
    ),
  );

const rounded = (value: number): number => Number(value.toPrecision(2));

/** Two digits: `310 ms`, `2.6 s`. */
export const formatMs = (ms: number): string => (ms < 1 ? 'under 1 ms' : formatShort(rounded(ms)));

export const formatMean = (value: number): string =>
  value < 10 ? String(Math.round(10 * value) / 10) : formatNumber(rounded(value));

/** `12/s`, `3/min`, `0.5/h`. */
export function formatWorkRate(perSecond: number): string {
  if (perSecond === 0 || perSecond >= 0.5) return `${formatMean(perSecond)}/s`;
  return perSecond >= 1 / 60 ? `${formatMean(60 * perSecond)}/min` : `${rounded(3600 * perSecond)}/h`;
}

/** A single failure is never rounded away. Beside unknown outcomes, the share is only a lower bound, and never 0%. */
export function formatFailedShare({
  count,
  failed,
  unknown,
}: Pick<WorkFigures, 'count' | 'failed' | 'unknown'>): string {
  if (failed === 0) return unknown ? (unknown < count ? 'none seen' : 'unknown') : '0%';
  if (failed < count / 1000) return unknown ? 'some' : '<0.1%';
  return `${unknown ? '≥' : ''}${rounded((100 * failed) / count)}%`;
}

/**
 * A call counts as failed only if the server is at fault, and an operation counts every error, such as a missing column.
 * This note explains the difference in the row of a server or caller. It is empty unless the two shares are far apart.
 */
export function formatOperationErrors(row: PerformanceRow, operations: readonly OperationRow[] = []): string {
  const own = operations.filter(({ peer }) => peer === row.name);
  const count = own.reduce((sum, operation) => sum + operation.count, 0);
  const failed = own.reduce((sum, operation) => sum + operation.failed, 0);
  const callShare = row.count === 0 ? 0 : row.failed / row.count;
  if (failed === 0 || failed / count <= 2 * callShare) return '';
  return `${formatFailedShare({ count, failed })} of operations get an error; only server faults count as failed`;
}

/**
 * A call that fails before its operation is sent, as without a connection, counts for no operation. These rows stand
 * for such calls, so that a list of operations without errors does not hide an outage.
 */
export const listUnsentOperations = (
  peers: readonly PerformanceRow[],
  operations: readonly OperationRow[],
): OperationRow[] =>
  peers.flatMap(({ name: peer, count, failed, perSecond }) => {
    const own = operations.filter((operation) => operation.peer === peer);
    const unsent = failed - own.reduce((sum, operation) => sum + operation.failed, 0);
    // The two counts arrive at different times, so a small difference says nothing.
    if (own.length === 0 || unsent <= failed / 2) return [];
    const figures = { count: unsent, failed: unsent, perSecond: (perSecond * unsent) / count, meanMs: null, share: 0 };
    return { name: 'calls that failed before an operation was sent', peer, ...figures };
  });

/** `96% refused (4xx)`. Empty if all was answered with a success or has failed. */
export const formatStatuses = ({ count, unknown, refused, redirected }: WorkFigures): string =>
  Object.entries({ 'with an unknown outcome': unknown, 'refused (4xx)': refused, 'redirected (3xx)': redirected })
    .flatMap(([name, part]) => (part ? `${formatFailedShare({ count, failed: part })} ${name}` : []))
    .join(', ');

function timePartNameOf({ kind, name = '' }: TimePart): string {
  if (kind === 'calls') return name;
  return kind === 'pool' ? `the pool of ${name}` : kind === 'event-loop' ? 'its event loop' : 'something unobserved';
}

/** `92% on PostgreSQL at db:5432 (8 calls)`. */
export const formatTimePart = (part: TimePart, meanMs: number): string =>
  `${formatShare(Math.min(1, part.ms / meanMs))} on ${timePartNameOf(part)}${(part.calls ?? 0) >= 1.5 ? ` (${formatMean(part.calls ?? 0)} calls)` : ''}`;

/** The parts that take a tenth of the time or more. */
export const formatTimeParts = ({ parts, meanMs }: PerformanceRow): string =>
  parts.flatMap((part) => (meanMs && part.ms >= meanMs / 10 ? formatTimePart(part, meanMs) : [])).join(', ');

/** Whether the rollout has made anything worse, and then a sentence for each such route. */
export function rolloutSentencesOf({ version, previous, comparedCount, worse }: RolloutComparison): string[] {
  if (worse.length === 0)
    return [
      comparedCount === 0
        ? `There was too little work to compare ${version} with ${previous}.`
        : `${version} is not clearly slower than ${previous}, and does not fail more, on ${formatCount(comparedCount, 'route')}.`,
    ];
  const details = worse.map(({ name, before, after, isSlower, failsMore }) => {
    const changes = [
      failsMore && `fails ${formatFailedShare(after)}, up from ${formatFailedShare(before)}`,
      isSlower && `takes ${formatMs(after.p50Ms ?? 0)} (median), up from ${formatMs(before.p50Ms ?? 0)}`,
    ];
    return `${name} ${changes.filter(Boolean).join(', and ')}.`;
  });
  return [`${version} did worse than ${previous}.`, ...details];
}

/** `PostgreSQL at db:5432; slowest in GET /orders`. */
export const formatOperationPlace = ({ peer, route, waiting }: OperationRow): string =>
  [waiting && `${waiting} waiting now`, peer, route && `slowest in ${route}`].filter(Boolean).join('; ');
