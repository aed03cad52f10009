/** Members that have crashed, hang or cannot be reached, once or again and again. */
import {
  ASK_SUPERVISOR,
  asSentence,
  briefly,
  causeOf,
  lastWordsIn,
  NO_LAST_WORDS,
  remedies,
  together,
} from '@muster/explain';
import { isConnectionLost, QUICK_RETURN_MS, withPodLastWords } from '@muster/reports';
import { earliest, type Facts, type Watched } from './facts.js';
import { nearLimit } from './of-processes.js';
import { isBack, keepsStalling } from './member-status.js';
import { COORDINATOR, ofOne, reasonWithPod, type Service, sinceChange, titleOf, type Trouble } from './trouble.js';

const FIX_IT = 'Fix that cause, or it will happen again.';

export function damped(service: Service, facts: Facts): Trouble | null {
  const { name, own } = service;
  const { nowUnixMs, reports } = facts;
  const members = own.filter(({ marks }) => marks.includes('damped')).map((one) => withPodLastWords(one, reports));
  const [first] = members;
  if (first === undefined) return null;
  // With a nearly full heap, garbage collection stalls the process.
  if (members.every(keepsStalling)) return nearLimit({ ...service, own: members }, facts) ?? stalling(name, members);
  const isDown = first.status === 'DOWN';
  const words = isDown ? lastWordsIn(first.reason) : (reports?.earlierLastWords(first.nodeId) ?? '');
  const what = isDown ? briefly(first, nowUnixMs) : asSentence(words);
  const last = reasonWithPod(what && ofOne(first, members, what), first, facts);
  return {
    kind: 'damped',
    title: titleOf(name, members, ['fails again and again', 'fail again and again']),
    ...last,
    reason: `${last.reason} A member that fails so often gets no requests until it has been steady for a while.`,
    isOfConnection: isConnectionLost(words),
    advice: words === '' ? ASK_SUPERVISOR : FIX_IT,
    ...sinceChange(members),
  };
}

const stalling = (name: string, members: readonly Watched[]): Trouble => ({
  kind: 'damped',
  title: titleOf(name, members, ['stalls again and again', 'stall again and again']),
  reason:
    'A member whose event loop stands still so often gets no requests from gateways until it has been steady for a while.',
  advice: 'Look for a CPU limit or a busy host, for long computations, and for garbage collection.',
  ...sinceChange(members),
});

/** How the title of a problem ends while its members are only SUSPECT. */
const SUSPECTED = 'may be down';

const LOSSES: Readonly<Record<string, readonly [string, string]>> = {
  ended: ['has crashed', 'have crashed'],
  frozen: ['hangs', 'hang'],
  silent: ['cannot be reached', 'cannot be reached'],
  lossy: ['cannot be reached', 'cannot be reached'],
};

/** A suspect does not open a problem, but keeps an existing one open. */
export function lost({ name, own, isOpen }: Service, facts: Facts): Trouble | null {
  const { nowUnixMs, reports } = facts;
  const down = own.filter(({ status }) => status === 'DOWN').map((one) => withPodLastWords(one, reports));
  const members = down.length > 0 || !isOpen ? down : own.filter(({ status }) => status === 'SUSPECT');
  const spoken = members.find(({ reason }) => lastWordsIn(reason) !== '');
  const first = spoken ?? members[0];
  if (first === undefined) return null;
  const { kind } = causeOf(first.reason);
  const isAlike = members.every(({ reason }) => causeOf(reason).kind === kind);
  const words = down.length === 0 ? ([SUSPECTED, SUSPECTED] as const) : isAlike ? LOSSES[kind] : undefined;
  const isTogether = members.length > 1 && isAlike && words !== undefined && spoken === undefined;
  const isUnexplained = down.length > 0 && kind === 'ended' && spoken === undefined && first.checked === undefined;
  const what = isTogether ? together(members, nowUnixMs) : ofOne(first, members, briefly(first, nowUnixMs));
  const forget =
    down.length === 0
      ? ''
      : `If it is gone for good: muster ${name === COORDINATOR ? 'raft peers remove' : 'forget'} ${first.nodeId}`;
  return {
    kind: 'lost',
    ...(down.length > 0 && { fault: 'down' }),
    title: titleOf(name, members, words ?? ['is down', 'are down']),
    ...reasonWithPod(
      isUnexplained ? `${what} ${NO_LAST_WORDS}` : what,
      down.length === 0 || isTogether ? undefined : first,
      facts,
    ),
    isOfConnection: isConnectionLost(lastWordsIn(first.reason)),
    advice: ofOne(first, members, [...remedies(first), forget].join(' ').trim()),
    ...sinceChange(members),
  };
}

export function back({ name, own, isOpen, isAffected }: Service, facts: Facts): Trouble | null {
  const { nowUnixMs, graceMs, reports } = facts;
  const members = own.filter((member) => {
    const { changedAtUnixMs, failedAtUnixMs = -Infinity, failing } = member;
    if (!isBack(member) || (failing !== undefined && nowUnixMs - failing.sinceUnixMs >= graceMs)) return false;
    return isOpen || isAffected || changedAtUnixMs - failedAtUnixMs < QUICK_RETURN_MS;
  });
  const [first] = members;
  if (first === undefined) return null;
  const isRestarted = !first.reason.startsWith('beats again');
  const what = isRestarted ? 'has failed and was started again' : 'was taken for dead';
  const words = isRestarted ? reports?.earlierLastWords(first.nodeId) : undefined;
  const last = reasonWithPod(`It ${what}. ${asSentence(words ?? '')}`, isRestarted ? first : undefined, facts);
  return {
    kind: 'back',
    title: titleOf(name, members, ['has failed, and is back', 'have failed, and are back']),
    ...last,
    reason: ofOne(first, members, `${last.reason} It gets few requests until it has been steady for a while.`),
    isOfConnection: isConnectionLost(words),
    advice:
      words === undefined
        ? isRestarted
          ? ASK_SUPERVISOR
          : 'Look for a pause of its host, or a break in the network to it.'
        : FIX_IT,
    members,
    openedAtUnixMs: earliest(members.map((one) => one.failedAtUnixMs ?? one.changedAtUnixMs)),
  };
}
