/** The calls from one service to one target, where some of them fail or wait. */
import type { Waiting } from '@muster/contracts';
import { formatCount, formatNumber } from '@muster/explain';
import {
  type Calls,
  failureCountOf,
  isAwaitedHandler,
  isConnections,
  nounsOf,
  STREAK_EXPLAINS_MS,
  sumOf,
  type Target,
  WAITING,
  worstOf,
} from '@muster/reports';
import { hasWaited } from '../find/errors.js';
import { type Facts, freshReportOf } from '../find/facts.js';
import { isOwnQueue } from '../slowdowns/queueing.js';

export interface Edge {
  readonly service: string;
  readonly target: Target;
  /** The reports of those members whose calls fail or wait. */
  readonly calls: readonly Calls[];
  readonly count: number;
  readonly failed: number;
  readonly slow: number;
  /** The calls fail by the rules of `@muster/reports`, whatever becomes of the service's requests. */
  readonly isFailing: boolean;
  /** Enough calls are slow or time out to delay the service's own answers. */
  readonly isWaiting: boolean;
  /** A consumer handles one message at a time, so a few calls without an answer hold up all its work. */
  readonly isBlocking: boolean;
  /** The calls do not even connect, so failing requests of the target do not account for them. */
  readonly isUnconnected: boolean;
}

export interface MemberEdge {
  readonly edge: Edge;
  readonly calls: Calls;
}

const UNCONNECTED = /^E(?:CONNREFUSED|NOTFOUND|AI_AGAIN|(?:HOST|NET)UNREACH)$|CERT/;

export const failedOf = ({ failures }: Pick<Calls, 'failures'>): number =>
  (failures?.lastMs ?? 0) > STREAK_EXPLAINS_MS ? 0 : failureCountOf(failures);
export const slowOf = ({ slow = 0, overdue = 0 }: Calls): number => Math.max(slow, overdue);
export const countOf = (calls: Calls): number => Math.max(calls.n, failedOf(calls) + slowOf(calls));
const isTroubled = (calls: Calls): boolean => failedOf(calls) + slowOf(calls) > 0;

function blocksHandler({ from, to, n, old, overdue, slow, failures }: Calls, facts: Facts): boolean {
  if (!failures?.streak && (!(slow ?? overdue) || (n > 0 && !old))) return false;
  const { waiting = [], routes = [] } = freshReportOf(from, facts) ?? {};
  // Without a context, an agent cannot tell whose call is overdue.
  const isOfIt = ({ via }: Pick<Waiting, 'via'>): boolean => (via === undefined ? Boolean(overdue) : via === to);
  const failing = routes.filter((one) => one.failures.streak > 0 && isOfIt(one.failures));
  const timedOut = failing.filter(({ failures: one }) => one.via && one.failed > 0 && hasWaited(one));
  return (
    failing.some(({ isStuck }) => isStuck) ||
    [...waiting.filter(isOfIt), ...timedOut].some(({ route }) => isAwaitedHandler(route))
  );
}

export function edgesOf(targets: readonly Target[], facts: Facts): Edge[] {
  const edges: Edge[] = [];
  for (const target of targets) {
    const all = target.calls.concat(target.excused);
    const troubled = Map.groupBy(
      all.filter((one) => (isTroubled(one) && (one.overdue || !isOwnQueue(one, facts))) || blocksHandler(one, facts)),
      ({ from }) => from.service,
    );
    if (troubled.size === 0) continue;
    const counts = new Map<string, number>();
    for (const one of all) counts.set(one.from.service, (counts.get(one.from.service) ?? 0) + countOf(one));
    const failing = new Set(target.failing.map(({ from }) => from.service));
    for (const [service, calls] of troubled) {
      const count = counts.get(service) ?? 0;
      const [failed, slow] = [
        sumOf(calls, (one) => (isTroubled(one) ? failedOf(one) : failureCountOf(one.failures))),
        sumOf(calls, slowOf),
      ];
      const waited = slow + sumOf(calls, (one) => (one.failures && hasWaited(one.failures) ? failedOf(one) : 0));
      const isBlocking = calls.some((one) => blocksHandler(one, facts));
      const isWaiting = isBlocking || waited >= Math.max(WAITING.count, WAITING.share * count);
      const isUnconnected = failed > slow && UNCONNECTED.test(worstOf(calls)?.code ?? '');
      if (service !== target.service)
        edges.push({
          service,
          target,
          calls,
          count,
          failed,
          slow,
          isFailing: failing.has(service),
          isWaiting,
          isBlocking,
          isUnconnected,
        });
    }
  }
  return edges;
}

/** A member that is away refuses calls at once if its host runs. Otherwise each call waits until it gives up. */
export function waitsForAbsentMember({ target, calls }: Edge): boolean {
  const waiting = new Set(
    calls.filter((one) => !one.isBackground && (slowOf(one) > 0 || (one.failures && hasWaited(one.failures)))),
  );
  return target.excused.some((one) => waiting.has(one));
}

/** `48 of 50 queries fail`. */
export function formatEdge({ target, calls, count, failed, slow }: Edge): string {
  const verb =
    failed >= slow
      ? failed === 1
        ? 'fails'
        : 'fail'
      : slow === 1
        ? 'is slow or unanswered'
        : 'are slow or unanswered';
  return `${formatNumber(Math.max(failed, slow))} of ${formatCount(count, ...nounsOf(calls.every(isConnections) ? { scheme: 'tcp' } : target, calls))} ${verb}`;
}
