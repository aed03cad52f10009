/**
 * Finds the refusals behind the error replies that senders get. NestJS answers "Internal server error" if a handler
 * throws an `HttpException`, so the sender counts a failure where the receiver counts a refusal.
 */
import type { CountedError, Failures } from '@muster/contracts';
import {
  type Calls,
  findCommonestFailure,
  isAwaitedHandler,
  isDestination,
  lacksHandler,
  sumBy,
} from '@muster/reports';
import { isErrorStatus } from '../input/errors.js';
import { type Facts, getFreshReport } from '../input/facts.js';
import type { Sighting } from '../input/observation.js';
import type { Service } from '../topology/topology.js';

export interface Refusals {
  /** Holds the handler that refuses most, and its error. An agent reports them a few seconds after the counts. */
  readonly leading: { readonly route: string; readonly counted: CountedError } | undefined;
  /** Says whether that handler has lost good work. If not, the refusals are those of additional messages. */
  readonly loss: Sighting;
}

/** gRPC gives the status `UNKNOWN` to such a reply. */
const isErrorReply = (to: string, failures: Failures | undefined): boolean =>
  isDestination(to) ? isErrorStatus(failures) : to.startsWith('grpc:') && failures?.code === 'UNKNOWN';

/** True if these calls mostly get a reply that hides the error of a handler. */
export function areMasked(calls: readonly Calls[]): boolean {
  const failure = findCommonestFailure(calls);
  const isMasked = (report: Calls): boolean => isErrorReply(report.to, report.failures) && !lacksHandler(report);
  return calls.some((report) => report.failures?.code === failure?.code && isMasked(report));
}

/** Returns the refusals of the receiver if they account for at least half of the error replies to these calls. */
export function findRefusals(calls: readonly Calls[], receiver: Service, facts: Facts): Refusals | undefined {
  if (!areMasked(calls)) return undefined;
  const baselines = facts.reports?.baselines.get(receiver.name);
  const ofHandlers = (baselines?.errors.listRefusals() ?? []).filter(({ route }) => isAwaitedHandler(route));
  // An `RpcException` reaches the sender as it is, and is no failure there.
  const masked = ofHandlers.filter(({ counted }) => counted.name !== 'RpcException');
  const countRefused = (group: typeof masked): number => sumBy(group, ({ counted }) => counted.refused?.n);
  // The totals are reported sooner than the errors, but they include the refusals that are not masked.
  const latestCount = sumBy(receiver.expected, (member) => getFreshReport(member, facts)?.refusedCount);
  const maskedCount = countRefused(masked) + Math.max(0, latestCount - countRefused(ofHandlers));
  if (maskedCount < Math.max(1, sumBy(calls, ({ failures }) => failures?.failed) / 2)) return undefined;
  const [commonest] = [...Map.groupBy(masked, ({ route, counted }) => `${route} ${counted.name}`).values()].sort(
    (left, right) => countRefused(right) - countRefused(left),
  );
  const leading = commonest?.at(-1);
  const goodWork = baselines?.series.get(leading?.route ?? '')?.ledger.goodWork;
  if (goodWork?.rejection?.isLasting) return { leading, loss: 'seen' };
  return { leading, loss: goodWork?.expectGood(1) ? 'absent' : 'unknown' };
}
