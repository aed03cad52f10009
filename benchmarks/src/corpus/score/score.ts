/** Judges the messages of one pair against its stated cause. Live runs and replays use the same rules. */
import type { Problem } from '@muster/contracts';

export const VERDICTS = ['right', 'symptom only', 'wrong', 'silent', 'no alarm', 'false alarm'] as const;
export type Verdict = (typeof VERDICTS)[number];

export interface Cause {
  /** Whom a message may blame: `database`, `broker`, `provider`, `host`, or the name of a program. */
  readonly parties: readonly string[];
  /** What it must also say in its title or reason. */
  readonly says?: RegExp;
  /** No observer can see where the time goes, so it must admit that. */
  readonly isUnknown?: boolean;
  /** It must be about `Truth.nodeId` alone. */
  readonly isOfOneMember?: boolean;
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
}

export type Notified = Problem & { readonly change: string };

export interface Message {
  readonly atUnixMs: number;
  readonly text: string;
  readonly problems: readonly Notified[];
}

export interface Score {
  readonly verdict: Verdict;
  /** Problems that were sent while nothing was wrong. */
  readonly falseAlarms: number;
  /** Problems that were sent from the fault on. */
  readonly problems: number;
  /** Until the first message. */
  readonly seconds: number | null;
  readonly closed: 'in time' | 'early' | 'never' | null;
  /** Of the problem that decides the verdict. */
  readonly title: string | null;
}

export const identityOf = ({ key, openedAtUnixMs }: Problem): string => `${key} ${openedAtUnixMs}`;
const isOpen = ({ change }: Notified): boolean => change !== 'closed';
const latestOf = <T extends Notified>(all: readonly T[]): T[] => [
  ...new Map(all.map((one) => [identityOf(one), one])).values(),
];

/** Programs of one package share a key, and then its members tell them apart: `worker-3001`. */
function blames({ key, nodeIds }: Notified, party: string, keys: Truth['keys']): boolean {
  const parties = Object.keys(keys).filter((one) => keys[one]?.includes(key));
  return parties.includes(party) && (parties.length === 1 || nodeIds.every((one) => one.startsWith(`${party}-`)));
}

/** A slowdown of the right party still misleads if it puts the time in the wrong place. */
const placesTime = ({ fault = '' }: Notified): boolean => fault.startsWith('slow-') && fault !== 'slow-unknown';

/** `cause` is null for a harmless event. */
export function scoreOf(cause: Cause | null, truth: Truth, messages: readonly Message[]): Score {
  const { calmUntilUnixMs, beganUnixMs, repairedUnixMs, keys } = truth;
  // That server really fails all the time. It only must not be blamed for failing requests.
  const isAside = ({ key, affected = [] }: Notified): boolean =>
    keys['statistics']?.includes(key) === true && affected.every(({ effect }) => effect === '');
  const sent = messages
    .flatMap(({ atUnixMs, problems }) => problems.map((one) => ({ ...one, atUnixMs })))
    .filter((one) => !isAside(one));
  const alarms = latestOf(sent.filter(({ atUnixMs }) => cause === null || atUnixMs < calmUntilUnixMs));
  const nothing = { falseAlarms: alarms.length, problems: 0, seconds: null, closed: null, title: null };
  if (cause === null)
    return alarms[0]
      ? { ...nothing, verdict: 'false alarm', title: alarms[0].title }
      : { ...nothing, verdict: 'no alarm' };

  const since = sent.filter(({ atUnixMs }) => atUnixMs >= beganUnixMs);
  const during = since.filter(({ atUnixMs }) => atUnixMs <= repairedUnixMs);
  const problems = latestOf(since.filter(isOpen)).length;
  const first = during.find(isOpen);
  if (first === undefined) return { ...nothing, problems, verdict: 'silent' };
  const isGuilty = (one: Notified): boolean =>
    cause.parties.some((party) => blames(one, party, keys)) &&
    (!cause.isOfOneMember || one.nodeIds.join() === truth.nodeId);
  const named = during.filter(
    (one) =>
      one.atUnixMs === first.atUnixMs &&
      isOpen(one) &&
      (one.cause?.kind !== 'unknown' || (cause.isUnknown && isGuilty(one))),
  );
  // "The group is stuck" states a symptom and blames nobody, unless it goes on to say what the fault is.
  const isOfGroup = (one: Notified): boolean => one.cause?.kind === 'group';
  const right = named.find(
    (one) => isGuilty(one) && (cause.says?.test(`${one.title}\n${one.reason}`) ?? !isOfGroup(one)),
  );
  const wrong = named.find((one) => (!isGuilty(one) || placesTime(one)) && !isOfGroup(one));
  // A closing is sent some time after the end that it states.
  const wasAllClear = since.some(
    ({ atUnixMs }) =>
      atUnixMs > first.atUnixMs &&
      latestOf(since.filter((one) => one.atUnixMs <= atUnixMs && one.openedAtUnixMs < repairedUnixMs)).every(
        (one) => !isOpen(one) && (one.closedAtUnixMs ?? one.atUnixMs) < repairedUnixMs,
      ),
  );
  return {
    ...nothing,
    verdict: right ? 'right' : wrong ? 'wrong' : 'symptom only',
    problems,
    seconds: Math.round((first.atUnixMs - beganUnixMs) / 1000),
    closed: wasAllClear ? 'early' : latestOf(since).some(isOpen) ? 'never' : 'in time',
    title: (right ?? wrong ?? first).title,
  };
}
