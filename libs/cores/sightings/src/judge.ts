/**
 * Turns the gateways' observations into commands for the agreed state. Pure.
 *
 * This file defines what counts as silence; the coordinators' cores decide and word the verdicts. A silent member
 * becomes SUSPECT after about half the timeout and gets no new requests. It is DOWN after the full timeout, unless a
 * brake holds because many are silent. Every gateway judges; the state accepts each verdict once.
 */
import type { Reason } from '@muster/contracts';
import {
  BrakeWatch,
  decide,
  type Finding,
  type Now,
  profileOf,
  type Proposal,
  reapReason,
  type Observation as NodeObservation,
  WELL,
} from '@muster/evidence';
import { worstWeakness } from '@muster/explain';
import { SCORE_DEFAULTS } from '@muster/health-score';
import { isGone, makeRoom, type Member, type Membership, type SingleCommand } from '@muster/membership';
import type { ReceivedBeat, Observations } from './observation.js';

/** There are no leaders, so no terms either. */
export const TERM = 1;

export interface JudgeOptions {
  /** As agreed now. */
  readonly membership: () => Membership;
  readonly observations: Observations;
  /** Share that may fall silent at once. 0..1; 1 turns the brake off. */
  readonly brakeFraction: number;
  /** How long the same members must stay silent before the brake is released. Milliseconds. */
  readonly brakeHoldMs: number;
  /** Beyond this many members, departed ones are forgotten early. Default: no limit. */
  readonly membersMax?: number;
}

/** Share of `brakeHoldMs` for which others must be seen before anybody is removed under a brake. */
const RESPITE_SHARE = 1 / 6;

export class Judge {
  private readonly brakes: BrakeWatch;

  constructor(private readonly options: JudgeOptions) {
    const { membership, brakeFraction } = options;
    this.brakes = new BrakeWatch({ all: () => membership().all(), brakes: () => membership().brakes() }, brakeFraction);
  }

  /** Call after the agreed state changed. */
  changed(): void {
    this.brakes.changed();
  }

  /** The commands that this gateway proposes now. */
  commands(now: Now): SingleCommand[] {
    const { observations, membership, membersMax = Infinity } = this.options;
    const commands = new Map<string, SingleCommand>();
    for (const member of membership().all()) {
      const proposal = this.ofSilence(member, now);
      const { nodeId, incarnation } = member.record;
      const seq = Math.max(member.seq, observations.of(nodeId, incarnation, now.ms).seq);
      if (proposal !== null) commands.set(nodeId, commandOf(proposal, { nodeId, incarnation, seq }, now));
    }
    for (const received of observations.allReceived()) {
      const proposal = this.ofBeat(received, now);
      // A member's own beat overrides a verdict from silence.
      if (proposal !== null) commands.set(received.beat.nodeId, commandOf(proposal, received.beat, now));
    }
    const reapings = this.reapings(now);
    // Reaping may free enough places, so room is made only in a round without it.
    const removals =
      reapings.length > 0 ? reapings : makeRoom(membership(), membersMax, { term: TERM, atUnixMs: now.unixMs });
    return [...this.braked([...commands.values()], now), ...this.releases(now), ...removals];
  }

  /** The verdict on a crashed process: its lane closed and its port refuses connections. */
  ended(member: Member, by: string, now: Now): SingleCommand | null {
    const { nodeId, incarnation } = member.record;
    const { silentMs, seq } = this.options.observations.of(nodeId, incarnation, now.ms);
    const reason: Reason = { kind: 'crashed', seenBy: [by], hasHungUp: true, silenceMs: Math.round(silentMs) };
    const finding: Finding = { kind: 'crashed', reason, observers: [by] };
    const proposal = decide({ member, observation: this.withoutBeat(member, now), finding, isBelieved: true });
    return proposal === null ? null : commandOf(proposal, { nodeId, incarnation, seq: Math.max(member.seq, seq) }, now);
  }

  /** Why a silent member is not DOWN yet; empty if no verdict is withheld. */
  withheld({ record }: Member, now: Now): string {
    const { silentMs } = this.options.observations.of(record.nodeId, record.incarnation, now.ms);
    const finding = this.finding(silentMs);
    return !isGone(record.status) && finding.kind === 'silent' ? (finding.withheld?.detail ?? '') : '';
  }

  private finding(silentMs: number): Finding {
    const { suspectAfterMs, downAfterMs } = this.options.observations.limits;
    if (silentMs < suspectAfterMs) return WELL;
    const detail = `it may be silent for ${seconds(downAfterMs)}`;
    return {
      kind: 'silent',
      observers: [],
      reason: { kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: Math.round(silentMs) },
      withheld: silentMs >= downAfterMs ? null : { cause: 'unconfirmed', detail, isRoutine: true },
    };
  }

  /** The proposal for a member whose beats reach no gateway. `ofBeat` handles the others. */
  private ofSilence(member: Member, now: Now): Proposal | null {
    const { nodeId, incarnation, status } = member.record;
    if (isGone(status)) return null;
    const finding = this.finding(this.options.observations.of(nodeId, incarnation, now.ms).silentMs);
    return finding.kind === 'well'
      ? null
      : decide({ member, observation: this.withoutBeat(member, now), finding, isBelieved: false });
  }

  /** The proposal that follows from a beat; null if the state needs no change. */
  private ofBeat({ beat, atMs, steadySinceMs, health }: ReceivedBeat, now: Now): Proposal | null {
    const { nodeId, incarnation, seq, state } = beat;
    const member = this.options.membership().member(nodeId);
    const isFresh = now.ms - atMs < this.options.observations.limits.suspectAfterMs;
    const isAgreed = member?.record.incarnation === incarnation;
    // An old announcement of leaving still holds, but an old `running` beat proves nothing.
    if (!isFresh && (state === 'running' || !isAgreed)) return null;
    if (member?.isEvicted === true && isAgreed) return null;
    const steadyMs = now.ms - steadySinceMs;
    const observation: NodeObservation = {
      ...this.seen(nodeId, incarnation, now),
      state,
      seq,
      profile: profileOf(beat),
      joiningBeats: isAgreed ? seq - member.seq + 1 : 1,
      joiningMs: this.options.observations.agreedAgoMs(nodeId, incarnation, now.ms),
      steadyMs,
      grade: gradeOf(member, health.score),
      score: health.score,
    };
    const isBelieved = !isAgreed || this.isBelieved(nodeId, steadyMs, now);
    const proposal = decide({ member, observation, finding: this.finding(observation.silenceMs), isBelieved });
    if (proposal?.kind !== 'grade' || proposal.to !== 'DEGRADED' || proposal.reason.kind !== 'score') return proposal;
    const weakness = worstWeakness({ healthTerms: health.shown(NO_DOUBT).terms, vitals: beat.vitals });
    return { ...proposal, reason: { ...proposal.reason, ...weakness } };
  }

  private isBelieved(nodeId: string, steadyForMs: number, now: Now): boolean {
    const { isDamped, untilUnixMs, steadyMs } = this.options.membership().damping(nodeId, now.unixMs);
    return !isDamped || (untilUnixMs === null && steadyForMs >= steadyMs);
  }

  private withoutBeat({ record, seq }: Member, now: Now): NodeObservation {
    return { ...this.seen(record.nodeId, record.incarnation, now), seq, profile: profileOf(record) };
  }

  /** The member's silence across all gateways. Fields that need a beat get neutral values. */
  private seen(nodeId: string, incarnation: number, now: Now): Omit<NodeObservation, 'profile'> {
    const { suspectAfterMs, downAfterMs } = this.options.observations.limits;
    const { seq, silentMs } = this.options.observations.of(nodeId, incarnation, now.ms);
    return {
      nodeId,
      incarnation,
      seq,
      state: 'running',
      stage: silentMs < suspectAfterMs ? 'alive' : silentMs < downAfterMs ? 'overdue' : 'silent',
      silenceMs: silentMs,
      phi: 0,
      isBeatLate: silentMs >= suspectAfterMs,
      joiningBeats: 0,
      joiningMs: 0,
      steadyMs: 0,
      grade: 'HEALTHY',
      score: 0,
      unserved: null,
      isAnsweringOnly: false,
    };
  }

  /** Drops the DOWN verdicts that a brake blocks, and prepends commands for any new brakes. */
  private braked(commands: readonly SingleCommand[], now: Now): SingleCommand[] {
    const { membership, brakeHoldMs: holdMs } = this.options;
    const wanted = new Map<string | null, SingleCommand>();
    const left = commands.filter((command) => {
      const isDown = command.kind === 'down' && command.failure === 'unreachable';
      if (!isDown && !(command.kind === 'suspect' && command.cause === 'silence')) return true;
      const zone = membership().member(command.nodeId)?.record.zone ?? '';
      const brake = this.brakes.wanted(command.nodeId, zone, isDown ? 'down' : 'suspect', this.isSilentAt(now), now.ms);
      if (brake !== null) wanted.set(brake.zone, { kind: 'brake', term: TERM, atUnixMs: now.unixMs, holdMs, ...brake });
      if (!isDown) return true;
      if (brake !== null || membership().braked(command.nodeId, now.unixMs) !== null) return false;
      return (
        !this.brakes.isCovered(command.nodeId) ||
        this.brakes.seesOthers(this.isSilentAt(now), holdMs * RESPITE_SHARE, now.ms)
      );
    });
    return [...wanted.values(), ...left];
  }

  private releases(now: Now): SingleCommand[] {
    const isStillAway = ({ record, seq }: Member): boolean =>
      record.status === 'SUSPECT' && this.options.observations.of(record.nodeId, record.incarnation, now.ms).seq <= seq;
    const reason = { kind: 'most-back' } as const;
    return this.brakes
      .releasable(this.isSilentAt(now), isStillAway, now.ms)
      .map(({ zone }) => ({ kind: 'release', term: TERM, atUnixMs: now.unixMs, zone, reason }));
  }

  private reapings(now: Now): SingleCommand[] {
    const membership = this.options.membership();
    return membership.reapable(now.unixMs).flatMap(({ record, seq }): SingleCommand[] => {
      const { nodeId, incarnation } = record;
      const received = this.options.observations.receivedOf(nodeId);
      // A node that still sends beats would rejoin at once, and the reason for its removal would be lost.
      if (
        received?.beat.state === 'running' &&
        now.ms - received.atMs < this.options.observations.limits.suspectAfterMs
      )
        return [];
      const reason = reapReason(record, membership.forgetting(nodeId));
      return [{ kind: 'reap', term: TERM, atUnixMs: now.unixMs, nodeId, incarnation, seq, reason }];
    });
  }

  private isSilentAt(now: Now) {
    return (nodeId: string): boolean => {
      const record = this.options.membership().member(nodeId)?.record;
      if (record === undefined) return false;
      const { silentMs } = this.options.observations.of(nodeId, record.incarnation, now.ms);
      return silentMs >= this.options.observations.limits.suspectAfterMs;
    };
  }
}

const NO_DOUBT = { suspicion: 0, irregularity: 0 };

/** Hysteresis: gateways' scores differ slightly, so between the two limits the grade stays unchanged. */
function gradeOf(member: Member | undefined, score: number): 'HEALTHY' | 'DEGRADED' {
  const { degradedBelow, healthyFrom } = SCORE_DEFAULTS;
  return score < (member?.record.status === 'DEGRADED' ? healthyFrom : degradedBelow) ? 'DEGRADED' : 'HEALTHY';
}

function commandOf(
  proposal: Proposal,
  { nodeId, incarnation, seq }: { readonly nodeId: string; readonly incarnation: number; readonly seq: number },
  now: Now,
): SingleCommand {
  return { ...proposal, nodeId, incarnation, seq, term: TERM, atUnixMs: now.unixMs };
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
