/** Members that are lost, unwell or too few. */
import {
  ASK_SUPERVISOR,
  asSentence,
  briefly,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  NO_LAST_WORDS,
  remedies,
  together,
} from '@muster/explain';
import { formatNearLimit, formatPod, podSentenceOf, withPodLastWords } from '@muster/reports';
import { type Facts, latest, timeOf, type Watched } from '../input/facts.js';
import { lastWordsOf, lossOf, wasRestarted } from '../input/prose.js';
import type { CauseOf, MemberKind } from '../links/cause.js';
import { membersOf } from '../symptoms/symptom.js';
import { isCounted } from '../topology/members.js';
import { COORDINATOR } from '../topology/topology.js';
import { type Description, formatRollout, ofOne, rolloutWordsOf, type Row, titleOf } from './description.js';
import { busiestSentence } from './operations.js';
import { failedRolloutOf } from '../topology/rollouts.js';

const FIX_IT = 'Fix that cause, or it will happen again.';

/** What Kubernetes knows of that member's end, as a sentence and for the timeline. */
function podOf(member: Watched | undefined, facts: Facts): Pick<Description, 'reason' | 'timeline'> {
  const pod = member && facts.reports?.podOf(member);
  if (member === undefined || pod === undefined) return { reason: '' };
  const text = `${member.nodeId} ended: ${formatPod(pod)}`;
  return {
    reason: podSentenceOf(member, facts.reports),
    ...((pod.exitCode ?? pod.eviction) !== undefined && {
      timeline: [{ atUnixMs: timeOf(pod.agoMs, facts), kind: 'pod', text }],
    }),
  };
}

interface Members {
  readonly first: Watched;
  readonly members: readonly Watched[];
  readonly name: string;
  readonly facts: Facts;
}

type Words = Omit<Description, 'title'> &
  Partial<Pick<Description, 'title'>> & { readonly verbs: readonly [string, string] };

/** For a cause that is the condition of some members. */
const about =
  <K extends MemberKind>(wordsOf: (members: Members) => Words): Row<CauseOf<K>> =>
  (cause, { facts }) => {
    const { service, symptoms } = cause as CauseOf<MemberKind>;
    const members = membersOf(symptoms)
      .map((one) => withPodLastWords(one, facts.reports))
      .sort((a, b) => Number(b.failing?.isTotal === true) - Number(a.failing?.isTotal === true));
    const first = members.find((one) => lastWordsOf(one) !== '') ?? (members[0] as Watched);
    const { verbs, ...words } = wordsOf({ first, members, name: service.name, facts });
    return { title: titleOf(service, members, verbs), members, of: service, ...words };
  };

const adviceFor = (member: Watched): string => remedies(member).join(' ') || `Run: muster why ${member.nodeId}`;

const LOSSES: Readonly<Record<string, readonly [string, string]>> = {
  ended: ['has crashed', 'have crashed'],
  frozen: ['hangs', 'hang'],
  silent: ['cannot be reached', 'cannot be reached'],
  lossy: ['cannot be reached', 'cannot be reached'],
};

export const lost = about<'lost'>(({ first, members, name, facts }) => {
  const [isDown, hasSpoken] = [first.status === 'DOWN', lastWordsOf(first) !== ''];
  const isAlike = members.every((one) => lossOf(one) === lossOf(first));
  const verbs = isDown ? (isAlike ? LOSSES[lossOf(first)] : undefined) : (['may be down', 'may be down'] as const);
  const isTogether = members.length > 1 && isAlike && verbs !== undefined && !hasSpoken;
  const isUnexplained = isDown && lossOf(first) === 'ended' && !hasSpoken && first.checked === undefined;
  const what = isTogether ? together(members, facts.nowUnixMs) : ofOne(first, members, briefly(first, facts.nowUnixMs));
  const forget = `If it is gone for good: muster ${name === COORDINATOR ? 'raft peers remove' : 'forget'} ${first.nodeId}`;
  const pod = podOf(isDown && !isTogether ? first : undefined, facts);
  return {
    kind: 'lost',
    verbs: verbs ?? ['is down', 'are down'],
    ...pod,
    reason: `${what} ${isUnexplained ? NO_LAST_WORDS : ''} ${pod.reason}`,
    advice: ofOne(first, members, [...remedies(first), isDown ? forget : ''].join(' ')),
  };
});

export const damped = about<'damped'>(({ first, members, facts }) => {
  const isDown = first.status === 'DOWN';
  const words = isDown ? lastWordsOf(first) : (facts.reports?.earlierLastWords(first.nodeId) ?? '');
  const what = isDown ? briefly(first, facts.nowUnixMs) : asSentence(words);
  const pod = podOf(first, facts);
  return {
    kind: 'damped',
    verbs: ['fails again and again', 'fail again and again'],
    ...pod,
    reason: `${what && ofOne(first, members, what)} ${pod.reason} A member that fails so often gets no requests until it has been steady for a while.`,
    advice: words === '' ? ASK_SUPERVISOR : FIX_IT,
  };
});

export const stalls = about<'stalls'>(({ members, facts }) => ({
  kind: 'damped',
  verbs: ['stalls again and again', 'stall again and again'],
  reason: `${busiestSentence(members, facts)} A member whose event loop stands still so often gets no requests from gateways until it has been steady for a while.`,
  advice: 'Look for a CPU limit or a busy host, for long computations, and for garbage collection.',
}));

export const back = about<'back'>(({ first, members, facts }) => {
  const isRestarted = wasRestarted(first);
  const words = isRestarted ? facts.reports?.earlierLastWords(first.nodeId) : undefined;
  const pod = podOf(isRestarted ? first : undefined, facts);
  const what = `It ${isRestarted ? 'has failed and was started again' : 'was taken for dead'}. ${asSentence(words ?? '')}`;
  return {
    kind: 'back',
    verbs: ['has failed, and is back', 'have failed, and are back'],
    ...pod,
    reason: ofOne(first, members, `${what} ${pod.reason} It gets few requests until it has been steady for a while.`),
    advice:
      words !== undefined
        ? FIX_IT
        : isRestarted
          ? ASK_SUPERVISOR
          : 'Look for a pause of its host, or a break in the network to it.',
  };
});

const MARKS: Readonly<Record<string, readonly [string, string]>> = {
  check: ['fails a critical check', 'fail a critical check'],
  unreached: ['cannot be reached by any gateway', 'cannot be reached by any gateway'],
  slow: ['answers slowly', 'answer slowly'],
};

export const marked = about<'marked'>(({ first, members }) => {
  const { cause = '', detail = '' } = first.failing ?? {};
  const isAlike = members.every(({ failing }) => failing?.cause === cause);
  return {
    kind: 'failing',
    verbs: (isAlike ? MARKS[cause] : undefined) ?? ['is failing', 'are failing'],
    reason: ofOne(first, members, asSentence(detail)),
    advice: adviceFor({ ...first, status: 'DEGRADED' }),
  };
});

export const notReady = about<'not-ready'>(({ first, members }) => ({
  kind: 'not-ready',
  verbs: ['does not become ready', 'do not become ready'],
  reason: ofOne(first, members, asSentence(first.failing?.detail ?? '')),
  advice: adviceFor(first),
}));

export const weak = about<'weak'>(({ first, members, name, facts }) => ({
  kind: 'degraded',
  ...(members.length > 1 && { title: `All members of ${name} run badly` }),
  verbs: ['runs badly', 'run badly'],
  reason: ofOne(first, members, briefly(first, facts.nowUnixMs)),
  advice: remedies(first).join(' ') || 'Its page says what lowers its health score.',
  openedAtUnixMs: latest(members.map(({ changedAtUnixMs }) => changedAtUnixMs)),
}));

export const crash: Row<CauseOf<'crash'>> = ({ service, symptoms }, { facts }) => {
  const { name, all } = service;
  const crashes = symptoms.map((one) => one.crash);
  const last = crashes.reduce((a, b) => (b.lastAgoMs <= a.lastAgoMs ? b : a));
  const { nodeId, isAtStart, lastWords } = last;
  const count = crashes.reduce((sum, one) => sum + one.count, 0);
  const nodeIds = crashes.map((one) => one.nodeId);
  const often = `${formatCount(count, 'crash', 'crashes')} in ${formatSeconds(Math.max(...crashes.map((one) => one.firstAgoMs)))}.`;
  const rollout = failedRolloutOf(last, service);
  const pod = podOf(isAtStart ? undefined : all.find((one) => one.nodeId === nodeId), facts);
  return {
    kind: isAtStart ? 'not-ready' : 'damped',
    title: `${formatNames(nodeIds.toSorted())} ${nodeIds.length === 1 ? 'crashes' : 'crash'} ${isAtStart ? 'at start' : 'again and again'}${rollout ? ` on the new ${formatRollout(rollout)}` : ''}`,
    ...pod,
    reason: `${nodeIds.length === 1 ? '' : `${nodeId}: `}${asSentence(lastWords)} ${count === 1 ? '' : often} ${pod.reason}`,
    advice: rollout
      ? `Fix that error, or roll ${name} back to ${rollout.previous}.`
      : `Fix that error, or roll back the last change to ${name} or its settings.`,
    members: all.filter((one) => nodeIds.includes(one.nodeId)),
    of: service,
  };
};

export const limit: Row<CauseOf<'limit'>> = ({ service, symptoms }, context) => {
  const [first] = symptoms as readonly [(typeof symptoms)[number]];
  const members = membersOf(symptoms.filter((one) => one.limit.resource === first.limit.resource));
  const isHeap = first.limit.resource === 'heap';
  const what = `running out of ${isHeap ? 'heap' : 'file descriptors'}`;
  const rollout = rolloutWordsOf(service, members, context);
  const used = `It uses ${formatNearLimit(first.limit)}${isHeap ? ', after a full garbage collection' : ''}.`;
  return {
    kind: 'degraded',
    title: titleOf(service, members, [`is ${what}`, `are ${what}`]) + rollout.title,
    reason: `${ofOne(first.member, members, used)} ${rollout.reason}`,
    advice: `${rollout.advice} ${isHeap ? 'Restart it before it crashes. Then look for a leak, or raise --max-old-space-size.' : 'Look for sockets or files that are never closed, or raise ulimit -n.'}`,
    members,
    of: service,
  };
};

export const shortage: Row<CauseOf<'shortage'>> = ({ service }, { facts }) => {
  const { name, all, needed, servingCount } = service;
  const members = all.filter((member) => !isCounted(member)).sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  const has = servingCount === 0 ? 'no member that serves' : `${formatCount(servingCount, 'member')} in service`;
  const [last] = members;
  return {
    kind: 'too-few',
    title: `${name} has ${has}, and its minimum is ${formatNumber(needed ?? 0)}`,
    reason:
      last === undefined
        ? 'No other member of it is known.'
        : last.status === 'LEFT'
          ? `${last.nodeId} was the last to leave, in an orderly way. ${podSentenceOf(last, facts.reports)}`
          : `${last.nodeId}: ${briefly(last, facts.nowUnixMs)}`,
    advice:
      name === COORDINATOR
        ? 'Start the missing coordinator, or take it out of the group: muster raft peers remove NAME'
        : `Start more members. If ${name} is meant to be smaller, lower its minimum.`,
    members,
    of: service,
  };
};
