/**
 * Brakes as the leader handles them: proposes a brake and its end, and says which verdicts have to wait for one. When a
 * brake is needed is decided in `brake-watch.ts`.
 */
import { formatReason } from '@muster/explain';
import type { FailureClass, Member, SingleCommand } from '@muster/membership';
import { type BrakeRequest, BrakeWatch, type Extent } from './brake-watch.js';
import type { Proposal } from './decide.js';
import type { Now, Role } from './input.js';
import type { KnownInvestigation } from './investigation.js';
import type { KnownFacts } from './known-facts.js';
import type { NodeFacts } from './node-facts.js';
import { BRAKE_RESPITE_SHARE } from './policy.js';
import type { Proposals } from './proposals.js';
import type { ObserverOptions } from './rules.js';
import type { Withheld } from './observation.js';

export class BrakeControl {
  private readonly brakes: BrakeWatch;
  /** Whether existing brakes may be extended to more members. That happens once per tick, for all at once. */
  isGrowing = false;

  constructor(
    private readonly options: ObserverOptions,
    private readonly facts: KnownFacts,
    private readonly proposals: Proposals,
  ) {
    this.brakes = new BrakeWatch(options.membership, options.rules.brakeFraction);
  }

  /** The agreed state has changed, or is about to. */
  changed(): void {
    this.brakes.changed();
  }

  /** Proposes the brake that a verdict makes necessary. Returns why the verdict must wait; null if it need not. */
  holdsUp({ nodeId, profile }: NodeFacts, proposal: Proposal, role: Role, now: Now): Withheld | null {
    const { membership, rules } = this.options;
    const isVerdict = proposal.kind === 'down' && isForSilence(proposal, rules.failureTimeoutMs);
    if (!isVerdict && !(proposal.kind === 'suspect' && proposal.cause === 'silence')) return null;
    const isSilent = this.isSilentAt(now.ms);
    const zone = membership.member(nodeId)?.record.zone ?? profile.zone;
    const about = proposal.kind === 'suspect' ? 'suspect' : proposal.failure === 'hung' ? 'hung' : 'down';
    const wanted = this.brakes.wanted(nodeId, zone, about, isSilent, now.ms);
    if (wanted !== null && role.isLeader) this.engage(wanted, role, now);
    if (!isVerdict) return null;
    if (wanted !== null) return { cause: 'brake', detail: formatReason(wanted.reason) };
    const braked = membership.braked(nodeId, now.unixMs, proposal.failure);
    if (braked !== null) return { cause: 'brake', detail: `the brake of ${braked.zone ?? 'the cluster'} holds` };
    if (!this.brakes.isCovered(nodeId)) return null;
    if (!this.brakes.seesOthers(isSilent, rules.brakeHoldMs * BRAKE_RESPITE_SHARE, now.ms))
      return { cause: 'brake', detail: 'no other member is heard, or only since a moment ago' };
    return this.isRemoving(zone)
      ? { cause: 'brake', detail: `members of ${zone} are removed one after the other` }
      : null;
  }

  /** Proposes to end the brakes that are not needed any more. */
  release({ term }: Role, now: Now): void {
    const isStillAway = (member: Member): boolean => this.isStillAway(member);
    for (const { zone } of this.brakes.releasable(this.isSilentAt(now.ms), isStillAway, now.ms)) {
      if (this.proposals.isBrakePending(zone)) continue;
      const reason = { kind: 'most-back' } as const;
      this.proposals.add({ kind: 'release', term, atUnixMs: now.unixMs, zone, reason });
    }
  }

  /** Whether a proposed brake is still needed. */
  stillHolds(command: Extract<SingleCommand, { kind: 'brake' }>, nowMs: number): boolean {
    return this.brakes.stillHolds(command, this.isSilentAt(nowMs), nowMs);
  }

  private engage({ zone, nodeIds, reason }: BrakeRequest, { term }: Role, now: Now): void {
    const { membership, rules } = this.options;
    if (this.proposals.isBrakePending(zone) || this.proposals.isBrakeDrafted(zone)) return;
    if (!this.isGrowing && membership.brakes().some((brake) => brake.zone === zone)) return;
    const holdMs = rules.brakeHoldMs;
    this.proposals.add({ kind: 'brake', term, atUnixMs: now.unixMs, zone, nodeIds, holdMs, reason });
  }

  private isRemoving(zone: string): boolean {
    for (const command of this.proposals.all()) {
      if (command.kind !== 'down' || !isForSilence(command, this.options.rules.failureTimeoutMs)) continue;
      if (this.options.membership.member(command.nodeId)?.record.zone === zone) return true;
    }
    return false;
  }

  private isSilentAt(nowMs: number) {
    return (nodeId: string, extent: Extent): boolean => this.isSilent(nodeId, extent, nowMs);
  }

  /**
   * Whether the network, or this coordinator, may be the reason for its silence: it sends neither heartbeats nor answers,
   * and is not proved to exist or to be gone. With `still`, processes that exist and stand still count too, because their
   * host may be paused.
   */
  private isSilent(nodeId: string, extent: Extent, nowMs: number): boolean {
    const contact = this.facts.nodes.get(nodeId)?.reading?.contact;
    if (contact !== undefined) return contact === 'silent' || (contact === 'stalled' && extent === 'still');
    const investigation = this.facts.investigations.get(nodeId);
    if (investigation === undefined || investigation.isOurDelay || investigation.provenGoneAtMs !== null) return false;
    const stage = this.facts.nodes.detectors.stage(nodeId, nowMs);
    if (stage === null || stage === 'alive' || (stage === 'late' && extent === 'overdue')) return false;
    return extent === 'still' || !isKnownToExist(investigation);
  }

  /** A suspect without any new sign of life. It may have no investigation, after a stall of this coordinator. */
  private isStillAway({ record, seq }: Member): boolean {
    const { nodeId, incarnation, status } = record;
    const node = this.facts.nodes.get(nodeId);
    if (status !== 'SUSPECT' || node?.incarnation !== incarnation) return false;
    if (node.seq > seq || node.answeringSinceMs !== Infinity) return false;
    return (this.facts.investigations.get(nodeId)?.provenGoneAtMs ?? null) === null;
  }
}

/** A connection to it was accepted, so there is a process. */
function isKnownToExist(investigation: KnownInvestigation): boolean {
  for (const { result } of investigation.opinions().values()) if (result === 'accepted') return true;
  return false;
}

/** Whether the verdict rests on silence: also of a process that stands still, not of one with a frozen main loop. */
function isForSilence(
  { failure, silenceMs }: { readonly failure: FailureClass; readonly silenceMs: number },
  failureTimeoutMs: number,
): boolean {
  return failure === 'unreachable' || (failure === 'hung' && silenceMs >= failureTimeoutMs);
}
