/** The property Owned: if Muster keeps requests from a service for 30 s, one message says so, and none blames the service. */
import { MemoryLeader, type ProblemNotification } from '@muster/problems';
import { unixMsOf } from '../week/calendar.js';
import type { Second } from './play.js';
import type { Comparison } from './properties.js';

interface Spell {
  readonly service: string;
  readonly from: number;
  readonly until: number;
}

const DUE_SECONDS = 30;
/** The message may come earlier, while a member that is DOWN still has a process. */
const EARLY_SECONDS = 30;
/** A message waits this long for others that it can go with. */
const WAIT_MS = 5000;

/** The first time in which the message is due, if there is one. */
export function findSpell(seconds: readonly Second[]): Spell | null {
  for (const [from, { lockedOut }] of seconds.entries())
    for (const service of lockedOut) {
      const end = seconds.findIndex(
        (second, at) => at >= from && (second.isAway || !second.lockedOut.includes(service)),
      );
      const until = end === -1 ? seconds.length : end;
      if (until - from >= DUE_SECONDS + WAIT_MS / 1000) return { service, from, until };
    }
  return null;
}

export function checkOwned({ muster: { seconds } }: Comparison): string | null {
  const spell = findSpell(seconds);
  const opened = listOpenings(seconds);
  if (spell === null) {
    const isHarmless = !seconds.some(({ hasExcludedMember }) => hasExcludedMember);
    const needless = opened.find(({ problem }) => isHarmless && blamesMuster(problem));
    return needless === undefined ? null : `Muster blames itself without cause: ${needless.problem.title}`;
  }
  const during = opened.filter(({ second }) => second > spell.from + WAIT_MS / 1000 && second < spell.until);
  const other = during.find(({ problem }) => !blamesMuster(problem) && problem.key === `service/${spell.service}`);
  if (other !== undefined) return `while Muster keeps ${spell.service} out, a message says: ${other.problem.title}`;
  const own = opened.filter(
    ({ second, problem }) => second < spell.until && second >= spell.from - EARLY_SECONDS && blamesMuster(problem),
  );
  return own.length === 1
    ? null
    : `Muster keeps ${spell.service} out from ${spell.from} s to ${spell.until} s, and sends ${own.length} messages about that`;
}

const blamesMuster = (problem: ProblemNotification['problem']): boolean => problem.cause?.kind === 'muster';

function listOpenings(seconds: readonly Second[]): (ProblemNotification & { readonly second: number })[] {
  const leader = new MemoryLeader({ receiver: 'team', closeAfterMs: 30_000, waitMs: WAIT_MS, repeatMs: 0 });
  const rest = { sinceUnixMs: 0, brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 60_000 };
  for (const [second, { members, isAway }] of seconds.entries()) {
    const nowUnixMs = unixMsOf(second + 1);
    if (!isAway) leader.tick({ nowMs: nowUnixMs, nowUnixMs, facts: { ...rest, members } });
  }
  return leader.messages.flatMap(({ atUnixMs, notifications }) =>
    notifications
      .filter(({ change }) => change !== 'closed')
      .map((notification) => ({ ...notification, second: (atUnixMs - unixMsOf(1)) / 1000 })),
  );
}
