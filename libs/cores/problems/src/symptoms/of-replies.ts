/**
 * Reads what the senders of messages see of their replies. A sender that awaits a reply counts each message once,
 * whatever it then answers to its own callers, and however often the receiver tries that message.
 */
import type { RouteReport } from '@muster/contracts';
import {
  type Calls,
  countFailuresOrStreak,
  FAILURES_MIN,
  type Figures,
  IDLE_AFTER_MS,
  isAwaitedHandler,
  isDestination,
  isLoss,
  MANY_FAILURES,
  selectOutageReports,
  sumBy,
  type Tally,
  type Target,
} from '@muster/reports';
import { hasWaited, isErrorStatus } from '../input/errors.js';
import type { Past } from '../input/past.js';
import type { Context, Service } from '../topology/topology.js';
import type { MissingReplies } from './symptom.js';

/**
 * True if senders get at least half as many error replies from the service as the handler has failures. `reports`
 * covers that handler on the members where it fails. The two sides report at different times, so half is enough.
 */
export function failsForSenders(reports: readonly RouteReport[], { key }: Service, { topology }: Context): boolean {
  const failed = sumBy(reports, ({ failures }) => failures.failed);
  if (failed < FAILURES_MIN || !reports.every(({ route }) => isAwaitedHandler(route))) return false;
  const calls = topology.targets.find((target) => target.key === key)?.calls ?? [];
  const errorReplies = sumBy(calls, ({ to, failures }) =>
    isDestination(to) && isErrorStatus(failures) ? failures?.failed : 0,
  );
  return errorReplies >= failed / 2;
}

/** Failures that are too few to open a problem at once still open one if their share stays high for long enough. */
export function hasLastedInWindows({ failed, count }: Tally, id: string, past: Past): boolean {
  const share = failed / count;
  return (
    share >= MANY_FAILURES.share &&
    isLoss('failed', { evidence: 'lasting', count: failed, share, ms: past.measureLastingMs(id) })
  );
}

/** Leaves out all failures but recent timeouts, because the receiver reports the errors with which it replies. */
function keepUnanswered({ n, overdue, failures }: Calls): Figures {
  const hasTimedOut = failures !== undefined && hasWaited(failures) && failures.lastMs <= IDLE_AFTER_MS;
  return { n, overdue, failures: hasTimedOut ? failures : undefined };
}

const countUnanswered = ({ overdue = 0, failures }: Figures): number => overdue + countFailuresOrStreak(failures);
const countSent = ({ n, overdue = 0, failures }: Figures): number => overdue + Math.max(n, failures?.streak ?? 0);

/**
 * Finds the messages that get no reply. `calls` holds all reports of one service on the target. Each pattern or queue
 * is judged separately and by the rules for a route, so that the replies on a busy one cannot hide the loss of another.
 */
export function findMissingReplies(
  calls: readonly Calls[],
  target: Target,
  { facts, past }: Context,
): MissingReplies[] {
  const messages = calls.filter(({ to, isBackground }) => isDestination(to) && !isBackground);
  return [...Map.groupBy(messages, ({ to }) => to)].flatMap(([destination, reports]): MissingReplies | [] => {
    const figures = reports.map(keepUnanswered);
    const [failed, count] = [sumBy(figures, countUnanswered), sumBy(figures, countSent)];
    if (failed === 0) return [];
    const sender = reports[0]?.from.service;
    const isEnough = (isOpen: boolean): boolean => selectOutageReports(figures, { isOpen }).length > 0;
    const isLasting =
      isEnough(true) && hasLastedInWindows({ failed, count }, `unanswered/${sender}/${destination}`, past);
    const isWidespread = facts.reports?.unanswered.has(destination) === true && isEnough(true);
    return {
      count,
      failed,
      calls: reports.filter((report) => countUnanswered(keepUnanswered(report)) > 0),
      isWidespread,
      isFailing: isWidespread || isLasting || isEnough(past.open.has(target.key)),
      mostlyForMs: failed > count / 2 ? past.measureLastingMs(`mostly-unanswered/${sender}/${destination}`) : 0,
    };
  });
}
