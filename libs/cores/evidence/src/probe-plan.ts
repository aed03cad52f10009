/**
 * Plans whom to probe, by whom, and when. Nodes under investigation take fair turns. Each new member is probed when it
 * joins, so that a later refusal counts as evidence.
 */
import type { ProbeResult } from '@muster/contracts';
import type { Profile } from '@muster/membership';
import type { Effect } from './effect.js';
import type { Investigation, KnownInvestigation } from './investigation.js';
import type { NodeFacts } from './node-facts.js';
import {
  ANSWERS_LATE_MS,
  FIRST_PROBE_AGAIN_MS,
  FIRST_PROBES_PER_TICK,
  PROBE_AFTER_ANSWER_MS,
  PROBE_AFTER_NOTHING_MS,
  PROBE_AFTER_REFUSAL_MS,
  PROBE_AFTER_SILENCE_MS,
  PROBE_HURRY_ROUNDS,
  PROBE_WINDOW_MS,
  PROBES_PER_WINDOW,
  WITNESSES_FIRST,
  WITNESSES_LATER,
  WITNESSES_UP_TO_UNDERWAY,
} from './policy.js';
import { ProbeLedger } from './probe-ledger.js';
import { Witnesses } from './witnesses.js';

export interface Candidate {
  readonly node: NodeFacts;
  readonly investigation: Investigation;
}

/** The profile of a member that may be asked to probe others; null if it may not. */
type WitnessProfile = (nodeId: string) => Profile | null;

export class ProbePlan {
  readonly witnesses = new Witnesses();
  private readonly ledger: ProbeLedger;
  /** Members that never answered a probe, and when to try. */
  private readonly unanswered = new Map<string, number>();
  /** Candidates that were due and had to wait for room, from `next` on. */
  private waiting: readonly Candidate[] = [];
  private next = 0;
  private windowMs = -Infinity;
  private begunInWindow = 0;

  constructor(
    private readonly ownId: string,
    private readonly timeLimitMs: number,
  ) {
    this.ledger = new ProbeLedger(ownId);
  }

  /**
   * Probes the candidates that are due: first those that were never probed, then those that waited longest. Candidates
   * for which there is no room wait.
   */
  probeDue(candidates: Iterable<Candidate>, witnessProfile: WitnessProfile, nowMs: number): Effect[] {
    const due: Candidate[] = [];
    for (const candidate of candidates) if (isDue(candidate, nowMs)) due.push(candidate);
    if (due.length > 1)
      due.sort(
        ({ investigation: a }, { investigation: b }) =>
          Math.min(a.rounds, 1) - Math.min(b.rounds, 1) || a.probeAtMs - b.probeAtMs,
      );
    this.waiting = due;
    this.next = 0;
    return this.probeWaiting(witnessProfile, nowMs);
  }

  /** Probes those that wait, as far as there is room. */
  probeWaiting(witnessProfile: WitnessProfile, nowMs: number): Effect[] {
    const effects: Effect[] = [];
    for (; this.next < this.waiting.length && this.ledger.hasRoom(this.ownId); this.next++) {
      const candidate = this.waiting[this.next];
      if (candidate === undefined || !isDue(candidate, nowMs)) continue;
      if (!this.fitsWindow(candidate, nowMs)) break;
      this.begin(candidate, witnessProfile, { nowMs, effects });
    }
    return effects;
  }

  /** Probes one node at once, if there is room. */
  probeNow(candidate: Candidate, witnessProfile: WitnessProfile, nowMs: number): Effect[] {
    const effects: Effect[] = [];
    if (isDue(candidate, nowMs) && this.ledger.hasRoom(this.ownId))
      this.begin(candidate, witnessProfile, { nowMs, effects });
    return effects;
  }

  /** First probes of members that never answered one. `nodeOf`: undefined for nodes that are no members any more. */
  firstProbes(nodeOf: (nodeId: string) => NodeFacts | undefined, nowMs: number): Effect[] {
    const effects: Effect[] = [];
    for (const [nodeId, dueAtMs] of this.unanswered) {
      if (effects.length >= FIRST_PROBES_PER_TICK) break;
      if (nowMs < dueAtMs) continue;
      const node = nodeOf(nodeId);
      if (node === undefined || node.isProbeable || !isAddressed(node.profile)) {
        this.unanswered.delete(nodeId);
      } else {
        if (!this.ledger.hasRoom(this.ownId)) break;
        this.ask(node, this.ownId, nowMs, effects);
        // It moves to the end of the queue.
        this.unanswered.delete(nodeId);
        this.unanswered.set(nodeId, nowMs + FIRST_PROBE_AGAIN_MS);
      }
    }
    return effects;
  }

  /** A new member, or a new process of one. */
  introduce(nodeId: string): void {
    if (nodeId !== this.ownId) this.unanswered.set(nodeId, -Infinity);
  }

  /** A probe came back. */
  done(nodeId: string, by: string): void {
    this.ledger.done(nodeId, by);
  }

  /** Sets the time of the next round, after the result of our own probe. */
  planNext(investigation: Investigation, result: ProbeResult | null, nowMs: number): void {
    investigation.probeAtMs = nowMs + pauseAfter(result, investigation.rounds);
  }

  isUnderway(nodeId: string, by: string): boolean {
    return this.ledger.isUnderway(nodeId, by);
  }

  /** Until when answers of the last round may still come; -Infinity if all are there. */
  awaitedUntilMs(
    nodeId: string,
    { queried, requestedAtMs }: Pick<KnownInvestigation, 'queried' | 'requestedAtMs'>,
  ): number {
    return queried.some((by) => this.ledger.isUnderway(nodeId, by))
      ? requestedAtMs + this.timeLimitMs + ANSWERS_LATE_MS
      : -Infinity;
  }

  /** Gives up probes without a result. Returns the targets of our own ones. */
  expire(nowMs: number): string[] {
    return this.ledger.expire(nowMs);
  }

  forget(nodeId: string): void {
    this.unanswered.delete(nodeId);
  }

  get underway(): number {
    return this.ledger.size;
  }

  /** Begins a round: we and some witnesses probe the node. */
  private begin(
    { node, investigation }: Candidate,
    witnessProfile: WitnessProfile,
    { nowMs, effects }: { readonly nowMs: number; readonly effects: Effect[] },
  ): void {
    const isStorm = investigation.laneClosedAtMs !== null && this.ledger.size >= WITNESSES_UP_TO_UNDERWAY;
    const count = investigation.rounds > 0 ? WITNESSES_LATER : isStorm ? 0 : WITNESSES_FIRST;
    const chosen = this.witnesses.choose(node, {
      count,
      round: investigation.rounds,
      able: witnessProfile,
      isLast: (by) => investigation.isQueriedLast(by, nowMs),
    });
    // A witness that reached the node before stays in every round.
    const { reachedBy } = investigation;
    const isMissed =
      reachedBy !== null &&
      reachedBy !== this.ownId &&
      !chosen.includes(reachedBy) &&
      this.witnesses.has(reachedBy) &&
      witnessProfile(reachedBy) !== null;
    investigation.queried = [this.ownId, ...(isMissed ? [reachedBy, ...chosen.slice(0, count - 1)] : chosen)];
    investigation.requestedAtMs = nowMs;
    for (const by of investigation.queried) this.ask(node, by, nowMs, effects);
    investigation.rounds += 1;
    investigation.probeAtMs = Infinity;
  }

  /** The limit per window holds for late nodes only: a closed lane is investigated at any cost. */
  private fitsWindow({ investigation }: Candidate, nowMs: number): boolean {
    if (investigation.laneClosedAtMs !== null) return true;
    if (nowMs - this.windowMs >= PROBE_WINDOW_MS) [this.windowMs, this.begunInWindow] = [nowMs, 0];
    this.begunInWindow += 1;
    return this.begunInWindow <= PROBES_PER_WINDOW;
  }

  private ask(node: NodeFacts, by: string, nowMs: number, effects: Effect[]): void {
    const { nodeId, incarnation, profile } = node;
    if (!this.ledger.take(nodeId, by, { nowMs, timeLimitMs: this.timeLimitMs })) return;
    effects.push({
      kind: 'probe',
      target: { nodeId, incarnation, probeUrl: profile.probeUrl, httpUrl: profile.httpUrl },
      by,
      timeLimitMs: this.timeLimitMs,
      requestedAtMs: nowMs,
    });
  }
}

export function isAddressed({ probeUrl, httpUrl }: Profile): boolean {
  return probeUrl !== null || httpUrl !== null;
}

function isDue({ node, investigation }: Candidate, nowMs: number): boolean {
  return !investigation.isClosed && investigation.probeAtMs <= nowMs && isAddressed(node.profile);
}

function pauseAfter(result: ProbeResult | null, rounds: number): number {
  const isHurried = rounds < PROBE_HURRY_ROUNDS;
  switch (result) {
    case 'refused':
      return isHurried ? PROBE_AFTER_REFUSAL_MS : PROBE_AFTER_ANSWER_MS;
    case 'answered':
      return PROBE_AFTER_ANSWER_MS;
    case null:
      return isHurried ? PROBE_AFTER_NOTHING_MS : PROBE_AFTER_SILENCE_MS;
    case 'accepted':
    case 'silent':
      return isHurried ? PROBE_AFTER_SILENCE_MS : PROBE_AFTER_ANSWER_MS;
  }
}
