/**
 * Judges a checked member by its check results. Such a member sends no heartbeats and is not probed: its checks stand
 * for both. The rules that follow, from marks to brakes and damping, are those of all members.
 */
import { type CheckReading, isUnanswered } from '@muster/checks';
import type { Reason, Vitals } from '@muster/contracts';
import { isCheckedByUrl, type Member } from '@muster/membership';
import type { NodeFacts } from './node-facts.js';
import type { ObserverRules } from './rules.js';
import { type Finding, type Observation, WELL } from './observation.js';

const UNMEASURED = { heartbeat: true, cpu: true, memory: true, eventLoop: true, errors: true };

export const vitalsOf = ({ checks }: CheckReading): Vitals => ({
  cpuProcess: 0,
  cpuHost: 0,
  memory: 0,
  eventLoopDelayMs: 0,
  errorRate: 0,
  checks,
  unmeasured: UNMEASURED,
});

/** The part of an observation that heartbeats give for other members. Passing checks stand for any number of them. */
export function observationOfChecks(node: NodeFacts, reading: CheckReading, nowMs: number): Partial<Observation> {
  return {
    isChecked: true,
    stage: reading.contact === 'answers' ? 'alive' : 'overdue',
    silenceMs: isUnanswered(reading) ? Math.max(0, nowMs - Math.max(reading.sinceMs, node.stallCountsFromMs)) : 0,
    joiningBeats: reading.isReady ? Infinity : 0,
  };
}

/** A full listen queue looks like a lost host, so neither is DOWN before `failure.timeoutMs`. */
export function findingOfChecks(
  { contact, check: name, detail }: CheckReading,
  observation: Observation,
  rules: ObserverRules,
): Finding {
  const waiting = `it is DOWN only after ${(rules.failureTimeoutMs / 1000).toFixed(1)} s without an answer`;
  const withheld =
    observation.silenceMs >= rules.failureTimeoutMs
      ? null
      : ({ cause: 'unconfirmed', detail: waiting, isRoutine: true } as const);
  switch (contact) {
    case 'answers':
      return WELL;
    case 'unknown':
      return {
        kind: 'unsure',
        withheld: { cause: 'unconfirmed', detail: 'it has not answered a check yet', isRoutine: true },
      };
    case 'refused':
      return { kind: 'crashed', observers: [], reason: { kind: 'check-unanswered', result: contact, name, detail } };
    case 'stalled':
      return {
        kind: 'stalled',
        observers: [],
        reason: { kind: 'check-unanswered', result: contact, name, detail },
        withheld,
      };
    case 'silent':
      return {
        kind: 'silent',
        observers: [],
        reason: { kind: 'check-unanswered', result: contact, name, detail },
        withheld,
      };
  }
}

/** Why the member's checks prove nothing, as another service answers them; null if they count. */
export function whyChecksAreVoid(member: Member | undefined): Reason | null {
  const taker = member?.record.addressTakenBy;
  if (member === undefined || taker === undefined || !isCheckedByUrl(member)) return null;
  return { kind: 'checks-void', takenBy: taker };
}

/** Whether it has been DOWN for as long as its registration allows. */
export const isExpired = ({ record, registration }: Member, nowUnixMs: number): boolean =>
  record.status === 'DOWN' && nowUnixMs - record.changedAtUnixMs >= (registration?.removeAfterMs ?? Infinity);
