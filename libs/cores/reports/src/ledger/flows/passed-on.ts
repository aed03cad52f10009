/**
 * This file finds the dead letters of one period. A dead letter is a record whose handler has met an error, and has
 * then sent it to a topic that is no usual output of that handler. The name of the topic plays no part.
 */
import { exceedsCount } from '../../learning/chance.js';
import { ORDINARY_SHARE, RISE } from '../../policy/index.js';
import { ANY_INPUT, type Handled, type Period } from './period.js';

export interface PassedOn {
  /** Names the input under which the sends were counted. */
  readonly countedFor: string;
  /** Names the input of the handler. It differs from `countedFor` if the agent cannot tell what it sends for. */
  readonly input: string;
  readonly topic: string;
  readonly count: number;
}

export interface UsualOutputs {
  /** Returns how many records usually go to the topic for each record of the input. */
  findRatio(topic: string, input: string): number;
  isKnown(input: string): boolean;
}

export function listPassedOn(period: Period, usual: UsualOutputs): PassedOn[] {
  const found: PassedOn[] = [];
  for (const [topic, byInput] of period.sentAfterError)
    for (const [countedFor, afterError] of byInput) {
      const [input, handled] = findHandler(period, countedFor) ?? [];
      if (input === undefined || handled === undefined) continue;
      // A handler that has met an error in every record since it was first seen shows nothing to compare with.
      if (handled.withError >= handled.count && !usual.isKnown(input)) continue;
      const sent = period.sent.get(topic)?.get(countedFor) ?? 0;
      const taken = Math.max(handled.count, period.taken.get(countedFor) ?? 0);
      const unusual = countUnusual(sent, afterError, usual.findRatio(topic, countedFor) * taken);
      const count = Math.min(Math.round(unusual), afterError, handled.withError);
      if (count > 0) found.push({ countedFor, input, topic, count });
    }
  return found;
}

/** A handler may log an error and still send its usual result, so only the sends beyond the usual ones count. */
function countUnusual(sent: number, afterError: number, expected: number): number {
  if (expected === 0) return sent - afterError < ORDINARY_SHARE * sent ? afterError : 0;
  return sent >= RISE.times * expected && exceedsCount(sent, expected) ? sent - expected : 0;
}

/** If the agent cannot tell what it sends for, the handler with the most errors is taken. */
function findHandler({ handled }: Period, input: string): [string, Handled] | undefined {
  const candidates = [...handled].filter(([name]) => input === ANY_INPUT || name === input);
  return candidates.sort(([, a], [, b]) => b.withError - a.withError)[0];
}
