/** Members of several services that fail together. */
import { asSentence, briefly, formatCount, formatNames, formatNumber, formatZone, plain } from '@muster/explain';
import { withPodLastWords } from '@muster/reports';
import { earliest, servicesOf, type Watched } from '../input/facts.js';
import { isBack, lastWordsOf } from '../input/prose.js';
import { isLostSilently, troubledSinceOf } from '../links/by-place.js';
import type { CauseOf } from '../links/cause.js';
import { membersOf, only } from '../symptoms/symptom.js';
import { NO_ZONE } from '../topology/members.js';
import { type Context, COORDINATOR } from '../topology/topology.js';
import { formatTrait, idsOf, type Row, sharedSentence } from './description.js';

const PROTECTED = 'This looks like one common fault, so no member is declared down for silence alone.';
const WAIT = 'Wait until they are steady.';

const formatPart = (count: number, all: number): string =>
  count === all && count > 1
    ? `All ${formatCount(all, 'member')}`
    : `${formatNumber(count)} of ${formatCount(all, 'member')}`;

export const zone: Row<CauseOf<'zone'>> = ({ zone: value, members, lost, back, isBraked, isCutOff }, context) => {
  const name = plain(value === NO_ZONE ? formatNames(servicesOf(members), 4) : formatZone(value));
  const [is, has] = lost.length === 1 ? ['is', 'has'] : ['are', 'have'];
  // Use the median, because a member that failed days ago says nothing about this incident.
  const times = [...lost, ...back].map(({ changedAtUnixMs }) => changedAtUnixMs).sort((a, b) => a - b);
  const common = {
    cause: { kind: value !== null && value !== NO_ZONE ? 'zone' : 'unknown', name },
    ...(value !== null && { zone: value }),
    members: [...lost, ...back],
    openedAtUnixMs: times[times.length >> 1] ?? 0,
  };
  const who = formatPart(lost.length, members.length);
  if (back.length > lost.length)
    return {
      ...common,
      kind: 'back',
      title: `The members of ${name} are coming back`,
      reason: `${who} ${is} still away.`,
      advice: WAIT,
    };
  const kind = value === null ? 'silence' : 'zone';
  if (isCutOff)
    return {
      ...common,
      kind,
      title: 'Muster hears none of your services, and may be cut off itself',
      reason: `${formatCount(lost.length, 'member')} of ${formatNames(servicesOf(lost), 5)} ${has} fallen silent, and may still work. ${isBraked ? PROTECTED : ''}`,
      advice:
        "Try one of them as a user would. If it works, check Muster's network. If not, look for what they share: a host, a network or power.",
    };
  return {
    ...common,
    kind,
    title: `${who} of ${name} ${lost.some(({ status }) => status === 'SUSPECT') ? `${has} fallen silent` : `${is} down`}`,
    reason: [sharedSentence(lost, members), ...effectsOf(lost, context), isBraked ? PROTECTED : ''].join(' '),
    advice: 'Look for what they share: a host, a network, power, or a Kafka broker.',
  };
};

function effectsOf(lost: readonly Watched[], { topology }: Context): string[] {
  const hit = servicesOf(lost);
  const without = hit.filter((name) => topology.service(name).servingCount === 0);
  const coordinators = idsOf(lost.filter(({ service }) => service === COORDINATOR));
  const spoken = lost.find((one) => lastWordsOf(one) !== '');
  return [
    spoken === undefined ? '' : `${spoken.nodeId}: ${asSentence(lastWordsOf(spoken))}`,
    `They belong to ${formatNames(hit, 5)}.`,
    without.length === 0
      ? `${hit.length === 1 ? 'It' : 'Each of these'} still has a member that serves.`
      : `No member is left for ${formatNames(without, 5)}.`,
    coordinators.length === 0 ? '' : `The coordinators lack ${formatNames(coordinators)}.`,
  ];
}

/** Suspects are not confirmed yet, so they only "may be down". */
function conditionOf(away: readonly Watched[]): string {
  const are = away.length === 1 ? 'is' : 'are';
  if (!away.every(isLostSilently)) return `${are} failing`;
  const downCount = away.filter(({ status }) => status === 'DOWN').length;
  return downCount === 0 ? 'may be down' : downCount < away.length ? 'are down or suspected' : `${are} down`;
}

export const place: Row<CauseOf<'place'>> = ({ trait, value, members, memberCount, symptoms }, { facts }) => {
  const away = members.filter((one) => !isBack(one));
  const first = away[0] ?? (members[0] as Watched);
  const name = formatTrait(trait, value);
  const called = only('calls', symptoms).find(
    ({ isFailing, calls }) => isFailing && calls.some(({ from }) => from === first),
  );
  const what = called
    ? `Its calls to ${called.target.name} fail.`
    : briefly(withPodLastWords(first, facts.reports), facts.nowUnixMs);
  return {
    kind: away.length === 0 ? 'back' : away.every(isLostSilently) ? 'lost' : 'failing',
    cause: { kind: trait, name },
    title:
      away.length === 0
        ? `The members of ${name} are coming back`
        : `${formatPart(away.length, memberCount)} of ${name} ${conditionOf(away)}`,
    reason: `They belong to ${formatNames(servicesOf(members), 5)}. ${first.nodeId}: ${what}`,
    advice: away.length === 0 ? WAIT : `Check ${name} and its network, or move these members away from it.`,
    ...(trait === 'zone' && { zone: value }),
    members,
    openedAtUnixMs: earliest([facts.nowUnixMs, ...members.flatMap(troubledSinceOf)]),
  };
};

export const check: Row<CauseOf<'check'>> = ({ check: name, symptoms }) => {
  const members = membersOf(symptoms);
  const first = members.find(({ status }) => status !== 'JOINING');
  return {
    kind: 'failing',
    cause: { kind: 'check', name: `the check ${name}` },
    title: `The check ${name} fails in ${formatNames(servicesOf(members))}`,
    reason: `${formatCount(members.length, 'member')} fail it. ${first?.nodeId}: ${asSentence(first?.failing?.detail ?? '')}`,
    advice: `Repair what the check ${name} asks.`,
    members,
  };
};
