/** Words the causes in which members of several services fail together: in a zone, on a host, or in one check. */
import { briefly, formatCount, formatNames, formatNumber } from '@muster/explain';
import { withPodLastWords } from '@muster/report-texts';
import { listServiceNames, type Watched } from '../input/facts.js';
import { isBack, readLastWords } from '../input/reasons.js';
import { isLostSilently } from '../links/by-place.js';
import { listMembersWithSymptoms, filterByKind } from '../symptoms/symptom.js';
import { NO_ZONE } from '../topology/members.js';
import { COORDINATOR, type Topology } from '../topology/topology.js';
import { blameZone, nameTrait } from '../verdict/suspects.js';
import { chooseVerb, formatSharedTrait, joinSentences, listNodeIds, quoteLastWords, quoteMark } from './phrases.js';
import type { Wording } from './words.js';

const BRAKE_HOLDS = 'This looks like one shared failure, so no member is marked as down for missing heartbeats alone.';
const WAIT = 'No action is needed yet. Wait until they are stable.';

const formatPart = (count: number, total: number): string =>
  count === total && count > 1
    ? `All ${formatCount(total, 'member')}`
    : `${formatNumber(count)} of ${formatCount(total, 'member')}`;

export const wordZone: Wording<'zone'> = ({ zone, members, lost, back, isBraked, isCutOff }, { topology }) => {
  // Members without a zone are named by their services, of which only those with a loss belong in a title.
  const hit = new Set([...lost, ...back].map(({ service }) => service));
  const named = zone === NO_ZONE ? members.filter(({ service }) => hit.has(service)) : members;
  const { kind, name } = blameZone(zone, named);
  const lostPart = formatPart(lost.length, named.length);
  const are = chooseVerb(lost.length, 'is', 'are');
  const hasNothingToPointTo = kind === 'unknown' && lost.every((member) => readLastWords(member) === undefined);
  if (back.length > lost.length)
    return { title: `The members of ${name} are coming back`, reason: `${lostPart} ${are} still down.`, advice: WAIT };
  if (isCutOff)
    return {
      title: 'Muster gets no heartbeats from any service, and may be cut off itself',
      reason: joinSentences(
        `${formatCount(lost.length, 'member')} of ${formatNames(listServiceNames(lost), 5)} stopped sending heartbeats, and may still be working.`,
        isBraked && BRAKE_HOLDS,
      ),
      advice:
        "Try one of your services as a user would. If it works, check Muster's network. If not, check what they share: a host, a network or power.",
    };
  const hasSuspects = lost.some(({ status }) => status === 'SUSPECT');
  return {
    title: `${lostPart} of ${name} ${hasSuspects ? 'stopped sending heartbeats' : `${are} down`}`,
    reason: joinSentences(
      formatSharedTrait(lost, members),
      formatLoss(lost, topology),
      isBraked && BRAKE_HOLDS,
      hasNothingToPointTo && 'The cause is unknown.',
    ),
    advice: 'Check what they share: a host, a network, power, or a Kafka broker.',
  };
};

/** Says which services the lost members belong to, and which of those services have no member left. */
function formatLoss(lost: readonly Watched[], topology: Topology): string {
  const services = listServiceNames(lost);
  const unserved = services.filter((name) => topology.getService(name).servingCount === 0);
  const coordinators = listNodeIds(lost.filter(({ service }) => service === COORDINATOR));
  const withLastWords = lost.find((member) => readLastWords(member) !== undefined);
  return joinSentences(
    withLastWords && `${withLastWords.nodeId}: ${quoteLastWords(readLastWords(withLastWords))}`,
    `They belong to ${formatNames(services, 5)}.`,
    unserved.length === 0
      ? `${services.length === 1 ? 'It' : 'Each of these'} still has a working member.`
      : `No member is left for ${formatNames(unserved, 5)}.`,
    coordinators.length > 0 && `Muster itself has lost ${formatNames(coordinators)}.`,
  );
}

/** The text says "may be down" of members that are only SUSPECT, because their loss is not confirmed yet. */
function formatCondition(away: readonly Watched[]): string {
  const are = chooseVerb(away.length, 'is', 'are');
  if (!away.every(isLostSilently)) return `${are} failing`;
  const downCount = away.filter(({ status }) => status === 'DOWN').length;
  if (downCount === 0) return 'may be down';
  return downCount < away.length ? 'are down or suspected' : `${are} down`;
}

export const wordPlace: Wording<'place'> = ({ trait, value, members, memberCount, symptoms }, { facts }) => {
  const name = nameTrait(trait, value);
  const away = members.filter((member) => !isBack(member));
  const example = away[0] ?? (members[0] as Watched);
  const failingCalls = filterByKind('calls', symptoms).find(
    ({ isFailing, calls }) => isFailing && calls.some(({ from }) => from === example),
  );
  const ofExample = failingCalls
    ? `Its calls to ${failingCalls.target.name} fail.`
    : briefly(withPodLastWords(example, facts.reports), facts.nowUnixMs);
  const reason = `They belong to ${formatNames(listServiceNames(members), 5)}. ${example.nodeId}: ${ofExample}`;
  if (away.length === 0) return { title: `The members of ${name} are coming back`, reason, advice: WAIT };
  return {
    title: `${formatPart(away.length, memberCount)} of ${name} ${formatCondition(away)}`,
    reason,
    advice: `Check ${name} and its network, or move these members away from it.`,
  };
};

export const wordCheck: Wording<'check'> = ({ check, symptoms }) => {
  const members = listMembersWithSymptoms(symptoms);
  const example = members.find(({ status }) => status !== 'JOINING');
  return {
    title: `Health check ${check} is failing in ${formatNames(listServiceNames(members))}`,
    reason: `${formatCount(members.length, 'member')} are failing it. ${example?.nodeId}: ${quoteMark(example?.failing)}`,
    advice: `Check the system that the health check ${check} tests: these services share it.`,
  };
};
