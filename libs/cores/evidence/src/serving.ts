/** Collects the evidence on whether members do their job: their results, and the reports of gateways. `fault.ts` judges it. */
import type { Beat, Faulted, Vitals } from '@muster/contracts';
import { findOwnService, type Profile } from '@muster/membership';
import { ConnectionReports, isHeldAgainst, type UnreachedBy, unreachedFault } from './connection-reports.js';
import { faultIn, faultOf, type Peers } from './fault.js';
import type { WritableFacts } from './node-facts.js';
import type { NodeTable } from './node-table.js';
import { REPORTS_SHOWN_MAX, RESULTS_KEPT_MS, SERVICE_SUMS_MS } from './policy.js';
import { knownOf, ResultHistory } from './result-history.js';
import type { AgreedView } from './rules.js';

const NOBODY: Peers = { members: 0, count: 0, failed: 0 };

export class Serving {
  private readonly connections = new ConnectionReports();
  /** The latest reports of each gateway. */
  private readonly faulted = new Map<string, readonly Faulted[]>();
  /** Results by service, and each node's part in them. Summed once for all nodes that fail at the same time. */
  private sums = { atMs: -Infinity, byService: new Map<string, Peers>(), byNode: new Map<string, Peers>() };

  constructor(
    private readonly nodes: NodeTable,
    private readonly membership: AgreedView,
    private readonly isTrusted: (nodeId: string) => boolean,
  ) {}

  /** Updates `fault`, `unreachedBy` and `unserved` of the sender. `wasSeen`: this is not its first heartbeat here. */
  takeBeat(node: WritableFacts, beat: Beat, wasSeen: boolean, nowMs: number): void {
    this.connections.takeBeat(beat);
    const { nodeId, state, faulted, results } = beat;
    if (faulted !== undefined && state === 'running' && isGateway(beat)) this.faulted.set(nodeId, faulted);
    else if (this.faulted.size > 0) this.faulted.delete(nodeId);
    if (results !== undefined) {
      // The totals in the first heartbeat that we receive may cover old work, so they only serve as the base.
      node.results ??= wasSeen ? new ResultHistory(NOBODY, nowMs - beat.intervalMs) : new ResultHistory(results, nowMs);
      node.results.take(results, () => this.peersOf(node, nowMs), nowMs);
    }
    this.update(node, beat.vitals, nowMs);
  }

  /** The same without a heartbeat: for a checked member. */
  update(node: WritableFacts, vitals: Vitals, nowMs: number): void {
    this.updateConnections(node);
    this.updateFault(node, vitals, nowMs);
  }

  forget(nodeId: string): void {
    this.connections.forget(nodeId);
    this.faulted.delete(nodeId);
  }

  private updateConnections(node: WritableFacts): void {
    if (this.connections.isEmpty && node.unreachedBy.length === 0) return;
    const by = this.connections.about(node.nodeId, node.incarnation, this.isTrusted);
    const reporters = new Set(by.map((it) => this.profileOf(it)?.service));
    const isReporter = ({ service }: Profile): boolean => reporters.has(service);
    const counts = by.length > 0 && isHeldAgainst(by, this.countInService(isReporter));
    node.unreachedBy = by;
    node.unserved = counts ? unreachedFault(by, node.profile.httpUrl) : null;
    node.health.readServed(!counts);
  }

  private updateFault(node: WritableFacts, { checks }: Vitals, nowMs: number): void {
    const episode = node.results?.episode ?? null;
    const reports = this.faulted.size === 0 ? null : this.reportsAbout(node);
    // A coordinator that has just started has no results yet, which is no recovery.
    const agreed = node.results?.isUndecided ? this.membership.member(node.nodeId)?.record : undefined;
    const inherited =
      agreed?.incarnation === node.incarnation && agreed.failing?.cause === 'errors' ? faultIn(agreed.failing) : null;
    // Fast path for nearly every heartbeat.
    if (episode === null && reports === null && node.unserved === null && checks.every(({ ok }) => ok)) {
      node.fault = inherited;
      return;
    }
    const gateways = reports === null && node.unserved === null ? 0 : this.countInService(isGateway);
    const unreaching = node.unreachedBy.filter((it) => isGateway(this.profileOf(it))).length;
    node.fault =
      faultOf({
        checks,
        unreached: unreaching > 0 && unreaching >= Math.min(gateways, REPORTS_SHOWN_MAX) ? node.unserved : null,
        episode,
        own: node.results && knownOf(node.results.within(RESULTS_KEPT_MS)),
        peers: () => this.peersOf(node, nowMs),
        reports: reports ?? [],
        gateways,
        before: node.fault,
      }) ?? inherited;
  }

  /** Null if there are none. */
  private reportsAbout({ nodeId, incarnation }: WritableFacts): Faulted[] | null {
    const found: Faulted[] = [];
    for (const [by, reports] of this.faulted) {
      const report = reports.find((it) => it.nodeId === nodeId && it.incarnation === incarnation);
      if (report !== undefined && this.isTrusted(by)) found.push(report);
    }
    return found.length === 0 ? null : found;
  }

  private peersOf({ nodeId, profile }: WritableFacts, nowMs: number): Peers {
    if (nowMs - this.sums.atMs >= SERVICE_SUMS_MS) this.sum(nowMs);
    return plus(this.sums.byService.get(profile.service) ?? NOBODY, this.sums.byNode.get(nodeId) ?? NOBODY, -1);
  }

  private sum(nowMs: number): void {
    const byService = new Map<string, Peers>();
    const byNode = new Map<string, Peers>();
    for (const { nodeId, profile, results } of this.nodes.all()) {
      if (results === null || !this.isTrusted(nodeId)) continue;
      const part = { members: 1, ...knownOf(results.within(RESULTS_KEPT_MS)) };
      byNode.set(nodeId, part);
      byService.set(profile.service, plus(byService.get(profile.service) ?? NOBODY, part, 1));
    }
    this.sums = { atMs: nowMs, byService, byNode };
  }

  private profileOf({ by }: UnreachedBy): Profile | undefined {
    return this.nodes.get(by)?.profile;
  }

  /** Counts the HEALTHY and DEGRADED members that match. */
  private countInService(matches: (profile: Profile) => boolean): number {
    let count = 0;
    for (const { record } of this.membership.all())
      if (matches(record) && (record.status === 'HEALTHY' || record.status === 'DEGRADED')) count += 1;
    return count;
  }
}

/** Only Muster's own gateways route requests, so only their reports decide that a member is failing. */
const isGateway = (profile: Profile | undefined): boolean =>
  profile !== undefined && findOwnService(profile) === 'gateway';

const plus = (one: Peers, other: Peers, sign: 1 | -1): Peers => ({
  members: one.members + sign * other.members,
  count: one.count + sign * other.count,
  failed: one.failed + sign * other.failed,
});
