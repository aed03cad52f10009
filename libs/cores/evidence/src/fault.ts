/**
 * Whether a member that is alive does its job, from its checks, its own results and what gateways report.
 *
 * Only a critical check, or all gateways together, take a member out. Failing requests never do: a member without
 * requests could not show its recovery, so each caller pauses it and tries it again by itself.
 */
import type { CheckResult, Failing, FaultDetail, Faulted } from '@muster/contracts';
import { faultDetailOf, isConsumerCheck, stuckFaultOf } from '@muster/explain';
import type { Fault } from '@muster/membership';
import { OWN_RESULTS, REPORTING_SHARE, TOTAL_SHARE } from './policy.js';
import { type Figures, shareOf, type Tally } from './result-history.js';

export interface Peers extends Tally {
  readonly members: number;
}

export interface ServingEvidence {
  readonly checks: readonly CheckResult[];
  /** Why no gateway can connect to it; null if one can. */
  readonly unreached: FaultDetail | null;
  /** Its own episode of failures, and all its results of the last 30 s; null if it has none. */
  readonly episode: Figures | null;
  readonly own: Tally | null;
  readonly peers: () => Peers;
  /** One from each gateway that finds it failing or slow. */
  readonly reports: readonly Faulted[];
  /** Gateways in service. Count. */
  readonly gateways: number;
  readonly before: Fault | null;
}

export function faultOf(evidence: ServingEvidence): Fault | null {
  const failed = evidence.checks.filter(({ ok }) => !ok);
  const critical = failed.find((check) => check.critical === true);
  if (critical !== undefined) return total({ kind: 'check', name: critical.name, detail: critical.detail ?? '' }, true);
  if (evidence.unreached !== null) return total(evidence.unreached, true);
  const stuck = failed.find(({ name }) => isConsumerCheck(name));
  if (stuck !== undefined) return total(stuckFaultOf(stuck), false);
  return errorsOf(evidence) ?? slownessOf(evidence);
}

/** The fault for which a mark was set. */
export function faultIn(failing: Failing): Fault {
  const { detail: _detail, sinceUnixMs: _since, ...fault } = failing;
  return { ...fault, detailFacts: faultDetailOf(failing) };
}

/** Figures change with every heartbeat, and are no reason for a new entry in the log. Another failing check is. */
export function isSameFault(one: Mark | null, other: Mark | null): boolean {
  if (one === null || other === null) return one === other;
  if (one.cause !== other.cause || one.isTotal !== other.isTotal || one.isOut !== other.isOut) return false;
  return one.cause !== 'check' || checkIn(one) === checkIn(other);
}

type Mark = Pick<Failing, 'cause' | 'isTotal' | 'isOut' | 'detailFacts'>;

/** A name counts up to its first colon, because a mark that was stored as a sentence has lost the rest of it. */
const checkIn = ({ detailFacts }: Mark): string | undefined =>
  detailFacts?.kind === 'check' ? detailFacts.name.split(': ', 1)[0] : undefined;

function errorsOf(evidence: ServingEvidence): Fault | null {
  const { episode, before } = evidence;
  const reports = evidence.reports.filter(({ why, count }) => why === 'errors' && count > 0);
  const report = isBelieved(reports.length, evidence) ? largest(reports) : undefined;
  // A gateway counts from the first failure. The member counts per heartbeat, which includes earlier successes.
  const seen =
    episode !== null && (report === undefined || shareOf(episode) >= shareOf(report))
      ? { ...episode, peers: evidence.peers() }
      : report;
  if (seen === undefined) return null;
  const wasTotal = before?.cause === 'errors' && before.isTotal;
  const isTotal = shareOf(seen) >= (wasTotal ? TOTAL_SHARE.until : TOTAL_SHARE.from);
  const { status = 500 } = seen;
  const refusal = status >= 400 && status < 500 && { refusedStatus: status };
  return { cause: 'errors', detailFacts: errorFigures(seen, seen.peers), ...refusal, isTotal, isOut: false };
}

const errorFigures = (own: Figures, peers: Peers): FaultDetail => ({
  kind: 'errors',
  share: shareOf(own),
  count: own.count,
  ...(own.status !== undefined && { status: own.status }),
  windowMs: Math.round(own.windowMs),
  ...(peers.count > 0 && { peers: { members: peers.members, share: shareOf(peers) } }),
});

/** A single gateway may be wrong, so without a majority the member's own results decide. */
function isBelieved(reporting: number, { gateways, own }: ServingEvidence): boolean {
  if (reporting > REPORTING_SHARE * gateways) return true;
  if (own !== null && own.failed >= OWN_RESULTS.confirmingFailed) return true;
  const isContradicted = own !== null && own.failed === 0 && own.count >= OWN_RESULTS.contradictingCount;
  return reporting >= REPORTING_SHARE * gateways && !isContradicted;
}

function slownessOf({ reports: all, gateways }: ServingEvidence): Fault | null {
  const reports = all.filter(({ why }) => why === 'slow');
  const report = reports.length >= REPORTING_SHARE * gateways ? largest(reports) : undefined;
  if (report === undefined) return null;
  const peers = { members: report.peers.members, latencyMs: report.peers.latencyMs };
  const detailFacts = { kind: 'slow', latencyMs: report.latencyMs, peers } as const;
  return { cause: 'slow', detailFacts, isTotal: false, isOut: false };
}

const largest = (reports: readonly Faulted[]): Faulted | undefined =>
  [...reports].sort((one, other) => other.count - one.count)[0];

const total = (detailFacts: FaultDetail, isOut: boolean): Fault => ({
  cause: detailFacts.kind,
  detailFacts,
  isTotal: true,
  isOut,
});
