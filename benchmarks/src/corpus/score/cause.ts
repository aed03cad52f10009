/** The stated cause of a fault, and whether a problem names it. */
import type { Detail } from './enough.js';
import { type Notified, statementOf } from './messages.js';

export interface Cause {
  /** Whom a message may blame: `database`, `broker`, `provider`, `bucket`, `host`, or the name of a program. */
  readonly parties: readonly string[];
  /** What it must also say in its title or reason. */
  readonly says?: RegExp;
  /** What the first message must name, anywhere, to be enough to act on. It follows from the fault alone. */
  readonly enough: readonly Detail[];
  /** What it must not advise. */
  readonly avoids?: RegExp;
  /** Each party has a fault of its own, and is due a problem of its own. */
  readonly isEach?: boolean;
  /** Work succeeds again before the repair. No message is due, and a problem must close by then. */
  readonly healsItself?: boolean;
  /** Muster cannot know that the customers do well. */
  readonly mustPage?: boolean;
  /**
   * A warning is due, whatever the customers suffer. All work ends well and no write fails, so from inside the services
   * the fault cannot be told from an intended change.
   */
  readonly mustNotPage?: boolean;
  /** No observer can see where the time goes, so it must admit that. */
  readonly isUnknown?: boolean;
  /** It must be about `Truth.nodeId` alone. */
  readonly isOfOneMember?: boolean;
  /** Every request fails, so any share below 100% is false. */
  readonly isTotal?: boolean;
  /** Nothing more is seen after the first message, so no later one has news. */
  readonly isSteady?: boolean;
}

/** What happened, apart from Muster. */
export interface Truth {
  /** Nothing was wrong before this. */
  readonly calmUntilUnixMs: number;
  readonly beganUnixMs: number;
  /** When the repair began. */
  readonly repairedUnixMs: number;
  /** The keys of the problems that blame each party. */
  readonly keys: Readonly<Record<string, readonly string[]>>;
  readonly nodeId?: string;
  /** Of the failing node of a cluster. A problem of that cluster must state one of them. */
  readonly nodeNames?: readonly string[];
  /** Its score has a `Blame`. */
  readonly isFleet?: boolean;
}

/** Programs of one package share a key, and then its members tell them apart: `worker-3001`. */
function blames({ key, nodeIds }: Notified, party: string, keys: Truth['keys']): boolean {
  const parties = Object.keys(keys).filter((one) => keys[one]?.includes(key));
  return parties.includes(party) && (parties.length === 1 || nodeIds.every((one) => one.startsWith(`${party}-`)));
}

/** A slowdown of the right party still misleads if it puts the time in the wrong place. */
const placesTime = ({ fault = '' }: Notified): boolean => fault.startsWith('slow-') && fault !== 'slow-unknown';

/** "The group is stuck" states a symptom and blames nobody, unless it goes on to say what the fault is. */
const isOfGroup = ({ cause }: Notified): boolean => cause?.kind === 'group';

export const isGuilty = (one: Notified, cause: Cause, truth: Truth): boolean =>
  cause.parties.some((party) => blames(one, party, truth.keys)) &&
  (truth.nodeNames?.some((name) => statementOf(one).includes(name)) ?? true) &&
  (!cause.isOfOneMember || one.nodeIds.join() === truth.nodeId);

export function verdictOf(one: Notified, cause: Cause, truth: Truth): 'right' | 'wrong' | 'symptom only' {
  const isOfParty = isGuilty(one, cause, truth);
  if (one.cause?.kind === 'unknown' && !(cause.isUnknown && isOfParty)) return 'symptom only';
  if (cause.avoids?.test(one.advice)) return 'wrong';
  if (isOfParty && (cause.says?.test(statementOf(one)) ?? !isOfGroup(one))) return 'right';
  return (!isOfParty || placesTime(one)) && !isOfGroup(one) ? 'wrong' : 'symptom only';
}
