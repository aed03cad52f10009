/** Words the causes in which members of one service are lost, unwell or too few. */
import {
  ASK_SUPERVISOR,
  briefly,
  formatCount,
  formatNames,
  formatNearLimit,
  formatNumber,
  formatSeconds,
  NO_LAST_WORDS,
  plain,
  remedies,
  together,
} from '@muster/explain';
import {
  formatForgetCommand,
  formatPodSentence,
  formatRemovePeerCommand,
  formatWhyCommand,
  withPodLastWords,
} from '@muster/report-texts';
import { formatPod, sumBy } from '@muster/reports';
import { type Facts, convertToUnixMs, type Watched } from '../input/facts.js';
import { readLastWords, readLossKind, wasRestarted } from '../input/reasons.js';
import type { CauseOf, MemberKind } from '../links/cause.js';
import type { LimitSymptom } from '../symptoms/symptom.js';
import { COORDINATOR } from '../topology/topology.js';
import { listConcernedMembers, listMembersNearLimit, listMissingMembers } from '../verdict/of-members.js';
import { findLatestCrash } from '../verdict/of-targets.js';
import { formatBusiestCode } from './operations.js';
import {
  attributeSentence,
  chooseVerb,
  formatMembersTitle,
  joinSentences,
  quoteLastWords,
  quoteMark,
  type Verbs,
} from './phrases.js';
import { adviseOnRelease, formatOnRelease } from './rollouts.js';
import { findAdviceFor } from './runtimes.js';
import { adviseOnFunction, findDominantFunction, formatHotFunction } from './strain.js';
import type { Wording, Words } from './words.js';

const NEEDS_SECRET = "needs an operator's token or the cluster's secret";
const FIX_THE_CAUSE = 'Fix the cause of its last exit, which the details give, or it will crash again.';

interface Concerned {
  readonly members: readonly Watched[];
  /**
   * Holds the one member that the text describes in detail. A member that reported an error
   * before it ended is preferred.
   */
  readonly example: Watched;
}

function findConcerned(cause: CauseOf<MemberKind>, { reports }: Facts): Concerned {
  const members = listConcernedMembers(cause).map((member) => withPodLastWords(member, reports));
  return { members, example: members.find((member) => readLastWords(member) !== undefined) ?? (members[0] as Watched) };
}

/** Says what Kubernetes knows about the end of a member, as a sentence and as an entry for the timeline. */
function wordPod(member: Watched | undefined, facts: Facts): Pick<Words, 'reason' | 'timeline'> {
  const pod = member && facts.reports?.findPodFacts(member);
  if (member === undefined || pod === undefined) return { reason: '' };
  const reason = formatPodSentence(member, facts.reports);
  const hasEnded = (pod.exitCode ?? pod.eviction) !== undefined;
  if (!hasEnded) return { reason };
  const text = `${member.nodeId} ended: ${formatPod(pod)}`;
  return { reason, timeline: [{ atUnixMs: convertToUnixMs(pod.agoMs, facts), kind: 'pod', text }] };
}

const adviseOnMember = (member: Watched): string =>
  remedies(member).join(' ') || `See why with: ${formatWhyCommand(member.nodeId)}`;

const VERBS_BY_LOSS: Readonly<Record<string, Verbs>> = {
  ended: ['crashed', 'crashed'],
  frozen: ['is not responding', 'are not responding'],
  silent: ['is unreachable', 'are unreachable'],
  lossy: ['is unreachable', 'are unreachable'],
};

export const wordLost: Wording<'lost'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  const isDown = example.status === 'DOWN';
  const hasLastWords = readLastWords(example) !== undefined;
  const areAlike = members.every((member) => readLossKind(member) === readLossKind(example));
  const downVerbs = areAlike ? VERBS_BY_LOSS[readLossKind(example)] : undefined;
  const verbs = isDown ? downVerbs : (['may be down', 'may be down'] as const);
  const isDescribedTogether = members.length > 1 && areAlike && verbs !== undefined && !hasLastWords;
  const lacksLastWords = isDown && readLossKind(example) === 'ended' && !hasLastWords && example.checked === undefined;
  const pod = wordPod(isDown && !isDescribedTogether ? example : undefined, facts);
  const loss = isDescribedTogether
    ? together(members, facts.nowUnixMs)
    : attributeSentence(example, members, briefly(example, facts.nowUnixMs));
  return {
    ...pod,
    title: formatMembersTitle(cause.service, members, verbs ?? ['is down', 'are down']),
    reason: joinSentences(
      loss,
      lacksLastWords && (isDescribedTogether ? attributeSentence(example, members, NO_LAST_WORDS) : NO_LAST_WORDS),
      pod.reason,
    ),
    advice: joinSentences(
      members.length > 1 && `Start with ${example.nodeId}.`,
      ...remedies(example),
      isDown && adviseToForget(example),
    ),
  };
};

const adviseToForget = ({ service, nodeId }: Watched): string =>
  service === COORDINATOR
    ? `If it was removed on purpose (${NEEDS_SECRET}): ${formatRemovePeerCommand(nodeId)}`
    : `If it was removed on purpose: ${formatForgetCommand(nodeId)}`;

export const wordDamped: Wording<'damped'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  const isDown = example.status === 'DOWN';
  const lastWords = isDown ? readLastWords(example) : facts.reports?.findEarlierLastWords(example.nodeId);
  const lastEnd = isDown ? briefly(example, facts.nowUnixMs) : quoteLastWords(lastWords);
  const pod = wordPod(example, facts);
  return {
    ...pod,
    title: formatMembersTitle(cause.service, members, ['keeps going down', 'keep going down']),
    reason: joinSentences(
      lastEnd && attributeSentence(example, members, lastEnd),
      pod.reason,
      'A flapping member gets no requests until it has been stable for a while.',
    ),
    advice: lastWords === undefined ? ASK_SUPERVISOR : FIX_THE_CAUSE,
  };
};

export const wordStalls: Wording<'stalls'> = (cause, { facts }) => {
  const { members } = findConcerned(cause, facts);
  const place = findDominantFunction(members, facts);
  return {
    title: formatMembersTitle(cause.service, members, ['keeps freezing', 'keep freezing']),
    reason: joinSentences(
      formatBusiestCode(members, facts),
      'A member that freezes this often gets no requests from gateways until it has been stable for a while.',
    ),
    advice: place
      ? `${adviseOnFunction(place)} Then check for a CPU limit or a busy host.`
      : 'Check for a CPU limit or a busy host, for long computations, and for long garbage collections.',
  };
};

export const wordBack: Wording<'back'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  const isRestarted = wasRestarted(example);
  const lastWords = isRestarted ? facts.reports?.findEarlierLastWords(example.nodeId) : undefined;
  const pod = wordPod(isRestarted ? example : undefined, facts);
  const history = joinSentences(
    isRestarted ? 'It went down and was restarted.' : 'It was marked as down, but kept running.',
    quoteLastWords(lastWords),
    pod.reason,
    'It gets few requests until it has been stable for a while.',
  );
  const adviceOnRestart = lastWords === undefined ? ASK_SUPERVISOR : FIX_THE_CAUSE;
  return {
    ...pod,
    title: formatMembersTitle(cause.service, members, ['went down and is back', 'went down and are back']),
    reason: attributeSentence(example, members, history),
    advice: isRestarted ? adviceOnRestart : 'Check whether its host was paused, or the network to it was interrupted.',
  };
};

const VERBS_BY_MARK: Readonly<Record<string, Verbs>> = {
  check: ['is failing a critical health check', 'are failing a critical health check'],
  unreached: ['is unreachable from the gateways', 'are unreachable from the gateways'],
  slow: ['is responding slowly', 'are responding slowly'],
};

export const wordMarked: Wording<'marked'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  const mark = example.failing?.cause ?? '';
  const status = example.failing?.refusedStatus;
  if (status !== undefined && members.every((member) => member.failing?.refusedStatus === status))
    return {
      title: formatMembersTitle(cause.service, members, [
        `returns ${status} where its peers succeed`,
        `return ${status} where their peers succeed`,
      ]),
      reason: joinSentences(
        attributeSentence(example, members, quoteMark(example.failing)),
        'Gateways send its requests to the other members.',
      ),
      advice: `Compare the settings, keys and release of ${example.nodeId} with those of the other members.`,
    };
  const verbs = members.every(({ failing }) => failing?.cause === mark) ? VERBS_BY_MARK[mark] : undefined;
  return {
    title: formatMembersTitle(cause.service, members, verbs ?? ['is failing', 'are failing']),
    reason: joinSentences(
      attributeSentence(example, members, quoteMark(example.failing)),
      formatHotFunction(members, facts),
    ),
    advice: adviseOnMember({ ...example, status: 'DEGRADED' }),
  };
};

export const wordNotReady: Wording<'not-ready'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  return {
    title: formatMembersTitle(cause.service, members, ['is not becoming ready', 'are not becoming ready']),
    reason: attributeSentence(example, members, quoteMark(example.failing)),
    advice: adviseOnMember(example),
  };
};

export const wordDoubled: Wording<'doubled'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  const addresses = plain(facts.sharedIds?.[example.nodeId] ?? '');
  return {
    title: formatMembersTitle(cause.service, members, [
      'is the node id of two processes',
      'are node ids of two processes each',
    ]),
    reason: attributeSentence(
      example,
      members,
      `They run at ${addresses}. Only the newer one, at the second address, is watched and gets requests.`,
    ),
    advice: 'Give each machine a host name of its own, or each process its own node.id, and restart them.',
  };
};

export const wordWeak: Wording<'weak'> = (cause, { facts }) => {
  const { members, example } = findConcerned(cause, facts);
  return {
    title: members.length > 1 ? `All members of ${cause.service.name} are degraded` : `${example.nodeId} is degraded`,
    reason: joinSentences(
      attributeSentence(example, members, briefly(example, facts.nowUnixMs)),
      formatHotFunction(members, facts),
    ),
    advice: adviseOnMember(example),
  };
};

export const wordCrashes: Wording<'crash'> = ({ service, symptoms }, { facts, release }) => {
  const crashes = symptoms.map(({ crash }) => crash);
  const latest = findLatestCrash(symptoms);
  const nodeIds = crashes.map(({ nodeId }) => nodeId).sort();
  const crashCount = sumBy(crashes, ({ count }) => count);
  const spanMs = Math.max(...crashes.map(({ firstAgoMs }) => firstAgoMs));
  const member = latest.isAtStart ? undefined : service.all.find(({ nodeId }) => nodeId === latest.nodeId);
  const pod = wordPod(member, facts);
  const verb = latest.isAtStart
    ? `${chooseVerb(nodeIds.length, 'crashes', 'crash')} on startup`
    : `${chooseVerb(nodeIds.length, 'keeps', 'keep')} crashing`;
  const onRelease = release ? ` ${formatOnRelease(release)}` : '';
  return {
    ...pod,
    title: `${formatNames(nodeIds)} ${verb}${onRelease}`,
    reason: joinSentences(
      nodeIds.length > 1 && `${latest.nodeId}:`,
      quoteLastWords(latest.lastWords),
      crashCount !== 1 && `${formatCount(crashCount, 'crash', 'crashes')} in ${formatSeconds(spanMs)}.`,
      pod.reason,
    ),
    advice: release?.isWorse
      ? `${adviseOnRelease(release)} Fix the error in the details.`
      : `Fix the error in the details, or undo the last change to ${service.name} or its settings.`,
  };
};

export const wordLimit: Wording<'limit'> = (cause, { facts }) => {
  const { limit, member } = cause.symptoms[0] as LimitSymptom;
  const members = listMembersNearLimit(cause);
  const isHeap = limit.resource === 'heap';
  const state = `running out of ${isHeap ? 'heap memory' : 'file descriptors'}`;
  const use = `It uses ${formatNearLimit(limit)}${isHeap ? ', after a full garbage collection' : ''}.`;
  return {
    title: formatMembersTitle(cause.service, members, [`is ${state}`, `are ${state}`]),
    reason: attributeSentence(member, members, use),
    advice: isHeap
      ? `Restart ${member.nodeId} before it crashes. Then check for a memory leak, or raise ${findAdviceFor(members, facts).memoryLimit}.`
      : 'Check for sockets or files that are never closed, or raise its limit of open files (ulimit -n).',
  };
};

function formatLastMissing(member: Watched | undefined, facts: Facts): string {
  if (member === undefined) return 'No other member is known.';
  if (member.status !== 'LEFT') return `${member.nodeId}: ${briefly(member, facts.nowUnixMs)}`;
  return `${member.nodeId} was the last to leave, with a clean shutdown. ${formatPodSentence(member, facts.reports)}`;
}

export const wordShortage: Wording<'shortage'> = ({ service }, { facts }) => {
  const { name, needed, servingCount } = service;
  const serving = servingCount === 0 ? 'no working member' : `only ${formatCount(servingCount, 'working member')}`;
  return {
    title: `${name} has ${serving}, and its minimum is ${formatNumber(needed ?? 0)}`,
    reason: formatLastMissing(listMissingMembers(service)[0], facts),
    advice:
      name === COORDINATOR
        ? `Start the missing coordinator. If it was removed on purpose, fill in its name (${NEEDS_SECRET}): ${formatRemovePeerCommand()}`
        : `Start more members of ${name}. If it was scaled down on purpose, lower its minimum.`,
  };
};
