/** The calls from one service to one target, where some of them fail or wait. */
import { spellCount, spellNumber } from '@muster/explain';
import { type Calls, failureCountOf, nounsOf, sumOf, type Target } from '@muster/reports';
import { hasWaited } from '../find/errors.js';

export interface Edge {
  readonly service: string;
  readonly target: Target;
  /** The reports of those members whose calls fail or wait. */
  readonly calls: readonly Calls[];
  readonly count: number;
  readonly failed: number;
  readonly slow: number;
  /** They fail by the rules of `@muster/reports`, whatever becomes of the service's requests. */
  readonly isFailing: boolean;
  /** Enough of them are slow or time out to delay the service's own answers. */
  readonly isWaiting: boolean;
}

/** A streak that has not grown for this long explains nothing. */
const RECENT_MS = 120_000;
const WAITING = { count: 3, share: 0.1 };

export const failedOf = ({ failures }: Pick<Calls, 'failures'>): number =>
  (failures?.lastMs ?? 0) > RECENT_MS ? 0 : failureCountOf(failures);
export const slowOf = ({ slow = 0, overdue = 0 }: Calls): number => Math.max(slow, overdue);
export const countOf = (calls: Calls): number => Math.max(calls.n, failedOf(calls) + slowOf(calls));
const isTroubled = (calls: Calls): boolean => failedOf(calls) + slowOf(calls) > 0;

export function edgesOf(targets: readonly Target[]): Edge[] {
  const edges: Edge[] = [];
  for (const target of targets) {
    const all = [...target.calls, ...target.excused];
    const troubled = Map.groupBy(all.filter(isTroubled), ({ from }) => from.service);
    if (troubled.size === 0) continue;
    const byService = Map.groupBy(all, ({ from }) => from.service);
    const failing = new Set(target.failing.map(({ from }) => from.service));
    for (const [service, calls] of troubled) {
      const count = sumOf(byService.get(service) ?? [], countOf);
      const [failed, slow] = [sumOf(calls, failedOf), sumOf(calls, slowOf)];
      const waited = slow + sumOf(calls, (one) => (one.failures && hasWaited(one.failures) ? failedOf(one) : 0));
      const isWaiting = waited >= Math.max(WAITING.count, WAITING.share * count);
      if (service !== target.service)
        edges.push({ service, target, calls, count, failed, slow, isFailing: failing.has(service), isWaiting });
    }
  }
  return edges;
}

/** `48 of 50 queries fail`. */
export function formatEdge({ target, count, failed, slow }: Edge): string {
  const verb = failed >= slow ? (failed === 1 ? 'fails' : 'fail') : slow === 1 ? 'is slow' : 'are slow';
  return `${spellNumber(Math.max(failed, slow))} of ${spellCount(count, ...nounsOf(target))} ${verb}`;
}
