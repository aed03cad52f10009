/** The checks of all checked members at one coordinator: which are due, and what their results amount to. */
import type { Check, CheckOutcome, CheckResult, CheckSeen } from '@muster/contracts';
import type { Member } from '@muster/membership';
import { CheckState } from './check-state.js';
import { type CheckReading, isAnswer, isGood } from './reading.js';
import { viewOf } from './registered.js';
import type { Opinion, SecondOpinion } from './second-opinion.js';

export interface CheckTask {
  readonly nodeId: string;
  readonly check: Check;
}

/** A query to the other coordinators for their check results of this member. */
export interface Question {
  readonly nodeId: string;
  readonly waiting: readonly SecondOpinion[];
}

interface Watched {
  readonly incarnation: number;
  readonly states: readonly CheckState[];
  /** The member sends its TTL reports through a gateway. */
  readonly needsGateway: boolean;
  /** Programs may register before they listen. Until this time, or its first answer, it is not found dead. */
  startingUntilMs: number;
  unansweredSinceMs: number | null;
}

const STARTING_MS = 60_000;
/** A check may start this early. Otherwise the jitter of the caller's timer would delay it by a whole period. */
const EARLY_MS = 50;
/** Limit of the heartbeat format. Characters. */
const DETAIL_LENGTH_MAX = 256;
/** Successive multiples of it fall evenly between 0 and 1. */
const GOLDEN_RATIO = 0.618_033_988_75;

export class CheckWatch {
  private readonly watched = new Map<string, Watched>();
  private checksBegun = 0;

  get size(): number {
    return this.watched.size;
  }

  /** Takes the agreed state of a node. Checks that stay the same keep their results. True if anything changed. */
  follow(nodeId: string, member: Member | undefined, nowMs: number): boolean {
    if (member?.registration === undefined) return this.watched.delete(nodeId);
    const { incarnation, status, checked } = member.record;
    const { checks } = member.registration;
    const known = this.watched.get(nodeId);
    const before = known?.incarnation === incarnation ? known : undefined;
    if (before !== undefined && status !== 'JOINING') before.startingUntilMs = -Infinity;
    const isNew = status === 'JOINING' || before !== undefined;
    const states = checks.map(
      (check) =>
        before?.states.find(
          (state) => state.check === check || JSON.stringify(state.check) === JSON.stringify(check),
        ) ?? new CheckState(check, (this.checksBegun++ * GOLDEN_RATIO) % 1, isNew, nowMs),
    );
    if (before?.states.length === states.length && before.states.every((state) => states.includes(state))) return false;
    this.watched.set(nodeId, {
      incarnation,
      states,
      needsGateway: checked?.consul !== undefined,
      startingUntilMs: before?.startingUntilMs ?? (isNew ? nowMs + STARTING_MS : -Infinity),
      unansweredSinceMs: before?.unansweredSinceMs ?? null,
    });
    return true;
  }

  /** Starts the checks that are due, at most `countMax`, of one member or of all. Each task needs one `finish`. */
  start(nowMs: number, countMax: number, only?: string): CheckTask[] {
    const due: (readonly [string, CheckState])[] = [];
    for (const nodeId of only === undefined ? this.watched.keys() : [only])
      for (const state of this.watched.get(nodeId)?.states ?? [])
        if (state.check.url !== undefined && state.dueMs <= nowMs + EARLY_MS) due.push([nodeId, state]);
    if (due.length > countMax) due.sort(([, one], [, other]) => one.dueMs - other.dueMs).splice(countMax);
    for (const [, state] of due) state.start(nowMs);
    return due.map(([nodeId, { check }]) => ({ nodeId, check }));
  }

  /** Null: the run is inconclusive, because this coordinator was stalled. True if the result counts. */
  finish({ nodeId, check }: CheckTask, outcome: CheckOutcome | null, nowMs: number): boolean {
    const state = this.watched.get(nodeId)?.states.find((one) => one.check === check);
    state?.finish(outcome, nowMs);
    return outcome !== null && state?.outcome === outcome;
  }

  /** Starts the questions that are due, at most `countMax`, of one member or of all. Each needs one `receive`. */
  ask(nowMs: number, countMax: number, only?: string): Question[] {
    const due: (Question & { readonly dueMs: number })[] = [];
    for (const nodeId of only === undefined ? this.watched.keys() : [only]) {
      const states = this.watched.get(nodeId)?.states ?? [];
      if (!states.some(({ secondOpinion }) => secondOpinion !== null && secondOpinion.dueMs <= nowMs)) continue;
      const waiting = states.flatMap(({ secondOpinion }) => secondOpinion ?? []);
      due.push({ nodeId, waiting, dueMs: Math.min(...waiting.map(({ dueMs }) => dueMs)) });
    }
    const questions = due.sort((one, other) => one.dueMs - other.dueMs).slice(0, countMax);
    for (const { waiting } of questions) for (const one of waiting) one.dueMs = Infinity;
    return questions;
  }

  /** Null: there are other coordinators, but none of them has answered. */
  receive({ waiting }: Question, opinions: readonly Opinion[] | null, nowMs: number): void {
    for (const one of waiting) one.receive(opinions, nowMs);
  }

  /** Takes what a program reports to one of its TTL checks. */
  report(nodeId: string, name: string, outcome: CheckOutcome, nowMs: number): void {
    this.watched
      .get(nodeId)
      ?.states.find(({ check }) => check.name === name)
      ?.report(outcome, nowMs);
  }

  /** Ends the TTLs that are over, and returns their members. Without a gateway, reports through one cannot arrive. */
  expire(nowMs: number, hasGateway: boolean): string[] {
    const expired = new Set<string>();
    for (const [nodeId, { states, needsGateway }] of this.watched)
      for (const state of states) {
        if (state.check.ttlMs === undefined || state.dueMs === Infinity) continue;
        if (needsGateway && !hasGateway) state.restartTtl(nowMs);
        if (state.dueMs > nowMs) continue;
        state.expire(nowMs);
        expired.add(nodeId);
      }
    return [...expired];
  }

  /** Gives every program a full TTL, after a time in which reports may have been lost. Returns those that had expired. */
  restartTtls(nowMs: number): string[] {
    const expired = new Set<string>();
    for (const [nodeId, watched] of this.watched)
      for (const state of watched.states) {
        if (state.check.ttlMs === undefined) continue;
        state.restartTtl(nowMs);
        if (state.outcome?.result !== 'silent') continue;
        [state.outcome, watched.unansweredSinceMs] = [null, null];
        expired.add(nodeId);
      }
    return [...expired];
  }

  /** To be called after each change of a member's checks or results. Null if it is no checked member. */
  read(nodeId: string, nowMs: number): (CheckReading & { readonly incarnation: number }) | null {
    const watched = this.watched.get(nodeId);
    if (watched === undefined) return null;
    const { incarnation, states } = watched;
    const known = states.flatMap((state) => {
      const outcome = state.outcomeAt(nowMs);
      return outcome === null ? [] : [{ check: state.check, outcome }];
    });
    const checks = known.map(({ check, outcome }) => resultOf(check, outcome));
    const isComplete = known.length === states.length;
    if (states.length === 0 || known.some(({ outcome }) => isAnswer(outcome))) {
      [watched.startingUntilMs, watched.unansweredSinceMs] = [-Infinity, null];
      const isReady = isComplete && known.every(({ outcome }) => isGood(outcome));
      return { incarnation, contact: 'answers', check: '', detail: '', sinceMs: nowMs, checks, isReady };
    }
    // An accepted connection proves that the process exists, so it outweighs a refusal at another port.
    const [found] = (['stalled', 'refused', 'silent'] as const).flatMap((contact) =>
      known.filter(({ outcome }) => outcome.result === contact).map((one) => ({ ...one, contact })),
    );
    const isStarting = nowMs < watched.startingUntilMs && found?.check.ttlMs === undefined;
    const isPending = states.some(({ check, outcome }) => outcome === null && check.url !== undefined);
    if (found === undefined || isStarting || isPending)
      return { incarnation, contact: 'unknown', check: '', detail: '', sinceMs: nowMs, checks, isReady: false };
    const sinceMs = (watched.unansweredSinceMs ??= nowMs);
    const detail = found.outcome.detail.slice(0, DETAIL_LENGTH_MAX);
    return { incarnation, contact: found.contact, check: found.check.name, detail, sinceMs, checks, isReady: false };
  }

  /** This coordinator's own results, for people and for the other coordinators. */
  seen(nodeId: string, nowMs: number): CheckSeen[] {
    return (this.watched.get(nodeId)?.states ?? []).map(({ check, outcome, outcomeAtMs, secondOpinion }) => ({
      ...viewOf(check),
      result: outcome?.result ?? null,
      detail: `${outcome?.detail ?? ''}${secondOpinion?.from ? `, but ${secondOpinion.from} gets an answer` : ''}`,
      ageMs: outcome === null ? 0 : Math.max(0, nowMs - outcomeAtMs),
    }));
  }
}

/** A warning lowers the score. Anything worse takes the member out. */
const resultOf = ({ name }: Check, outcome: CheckOutcome): CheckResult => ({
  name,
  ok: outcome.result === 'passing',
  detail: outcome.detail.slice(0, DETAIL_LENGTH_MAX),
  critical: outcome.result !== 'warning',
});
