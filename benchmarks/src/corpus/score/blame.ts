/** Judges all problems of a pair together, where the verdict judges only the first message. */
import { type Cause, isGuilty, type Truth, verdictOf } from './cause.js';
import { identityOf, isOpen, latestOf, type Sent, wereOverEarly } from './messages.js';

export interface Blame {
  /** One problem for each fault, right from its first message, and no other. */
  readonly isExact: boolean;
  /** The keys of the problems that blame a healthy server or service. */
  readonly healthy: readonly string[];
}

/** `sent`: from the fault on. */
export function blameOf(cause: Cause | null, truth: Truth, sent: readonly Sent[]): Blame {
  const open = sent.filter(isOpen);
  const healthy = open.filter(
    (one) =>
      (one.key.startsWith('dependency/') || one.cause?.kind !== 'unknown') && !(cause && isAtFault(one, cause, truth)),
  );
  return {
    isExact: cause === null ? open.length === 0 : isExact(cause, truth, sent),
    healthy: [...new Set(healthy.map(({ key }) => key))],
  };
}

/** The address of a failing service is not healthy, though a problem about it fails to name the service. */
const isAtFault = (one: Sent, cause: Cause, truth: Truth): boolean =>
  isGuilty(one, cause, truth) || cause.parties.some((party) => truth.keys[`address of ${party}`]?.includes(one.key));

function isExact(cause: Cause, truth: Truth, sent: readonly Sent[]): boolean {
  const firsts = [...Map.groupBy(sent.filter(isOpen), identityOf).values()].map(([first]) => first!);
  if (cause.healsItself && firsts.length === 0) return true;
  if (cause.healsItself && (!wereOverEarly(sent, truth.repairedUnixMs) || latestOf(sent).some(isOpen))) return false;
  const faults = cause.isEach ? cause.parties.map((party) => ({ ...cause, parties: [party] })) : [cause];
  const isNamed = (fault: Cause): boolean =>
    firsts.some((one) => one.atUnixMs <= truth.repairedUnixMs && verdictOf(one, fault, truth) === 'right');
  return firsts.length === faults.length && faults.every(isNamed);
}
