/** Many members that are lost together are one problem: that of their zone, or of the whole cluster. */
import type { Brake } from '@muster/contracts';
import { asSentence, lastWordsIn, plain, formatCount, formatNames, formatNumber, formatZone } from '@muster/explain';
import { LOST_SHARE, TOGETHER_MIN } from '@muster/reports';
import { about, type Facts, type Finding, servicesOf, type Watched } from './facts.js';
import { isBack, isExcused, isServing } from './member-status.js';
import { NO_ZONE, sharedSentence } from './traits.js';

const SILENCE_KEY = 'cluster/silence';
const LOOK_FOR = 'Look for what they share: a host, a network, power, or a Kafka broker.';
const PROTECTED = 'This looks like one common fault, so no member is declared down for silence alone.';

interface Place {
  readonly members: readonly Watched[];
  /** DOWN or SUSPECT. */
  readonly lost: readonly Watched[];
  readonly back: readonly Watched[];
}

/** Problems of members of several services. */
export interface Common {
  readonly found: readonly Finding[];
  /** For each of their members: the key of its problem. */
  readonly covered: ReadonlyMap<string, string>;
}

export function ofZones(facts: Facts, open: ReadonlySet<string>): Common {
  const expected = facts.members.filter((member) => !isExcused(member));
  const zones = new Map([...Map.groupBy(expected, ({ zone }) => zone)].map(([zone, own]) => [zone, placeOf(own)]));
  const braked = brakedZones(facts.brakes, expected);
  const all = placeOf(expected);
  const isSilent = braked.size > 1 && facts.brakes.some(({ zone }) => zone === null);
  const found: Finding[] = [];
  const covered = new Map<string, string>();
  const add = (finding: Finding, { lost, back }: Place): void => {
    found.push(finding);
    for (const { nodeId } of [...lost, ...back]) covered.set(nodeId, finding.key);
  };
  if (isSilent || (open.has(SILENCE_KEY) && isStillLost(all))) add(findingOf(null, all, expected, isSilent), all);
  else
    for (const [zone, place] of zones) {
      const isBraked = braked.has(zone) && place.lost.length > 0;
      if (isBraked || (open.has(keyOf(zone)) ? isStillLost(place) : isLost(place, [...zones.values()])))
        add(findingOf(zone, place, expected, isBraked), place);
    }
  return { found, covered };
}

const keyOf = (zone: string | null): string => (zone === null ? SILENCE_KEY : `zone/${zone}`);

const placeOf = (members: readonly Watched[]): Place => ({
  members,
  lost: members.filter(({ status }) => status === 'DOWN' || status === 'SUSPECT'),
  back: members.filter(isBack),
});

function brakedZones(brakes: readonly Brake[], members: readonly Watched[]): Set<string> {
  const nodeIds = new Set(brakes.flatMap((brake) => brake.nodeIds));
  return new Set(members.filter(({ nodeId }) => nodeIds.has(nodeId)).map(({ zone }) => zone));
}

/** One service that fails everywhere is no fault of a zone, however many of the zone's members it has. */
function isLost(place: Place, zones: readonly Place[]): boolean {
  // A process that has said why it ended did not lose its host.
  const down = place.lost.filter(({ status, reason }) => status === 'DOWN' && lastWordsIn(reason) === '');
  if (down.length < TOGETHER_MIN || down.length <= LOST_SHARE.from * place.members.length) return false;
  const services = new Set(down.map(({ service }) => service));
  const elsewhere = zones.flatMap((other) => (other === place ? [] : other.members.filter(isServing)));
  return services.size > 1 ? elsewhere.length > 0 : elsewhere.some(({ service }) => services.has(service));
}

const isStillLost = ({ members, lost, back }: Place): boolean =>
  back.length > 0 || lost.length > LOST_SHARE.until * members.length;

function findingOf(zone: string | null, place: Place, all: readonly Watched[], isBraked: boolean): Finding {
  const { members, lost, back } = place;
  const affected = [...lost, ...back];
  const isNamed = zone !== null && zone !== NO_ZONE;
  const name = plain(zone === NO_ZONE ? formatNames(servicesOf(members), 4) : formatZone(zone));
  const count = `${formatNumber(lost.length)} of ${formatCount(members.length, 'member')}`;
  const who = `${lost.length === members.length && lost.length > 1 ? `All ${formatCount(lost.length, 'member')}` : count} of ${name}`;
  const [is, has] = lost.length === 1 ? ['is', 'has'] : ['are', 'have'];
  const isSilent = lost.some(({ status }) => status === 'SUSPECT');
  const isComing = back.length > lost.length;
  const common = {
    key: keyOf(zone),
    kind: isComing ? 'back' : zone === null ? 'silence' : 'zone',
    cause: { kind: isNamed ? 'zone' : 'unknown', name },
    ...about(affected),
  } as const;
  // Use the median, because a member that failed days ago says nothing about this incident.
  const times = affected.map(({ changedAtUnixMs }) => changedAtUnixMs).sort((a, b) => a - b);
  return {
    ...common,
    ...(zone === null ? {} : { zone }),
    severity: isComing ? 'warning' : 'critical',
    title: isComing
      ? `The members of ${name} are coming back`
      : `${who} ${isSilent ? `${has} fallen silent` : `${is} down`}`,
    reason: isComing
      ? `${count} ${is} still away.`
      : [sharedSentence(lost, members), ...effectsOf(lost, all), isBraked ? PROTECTED : '']
          .filter((text) => text !== '')
          .join(' '),
    advice: isComing ? 'Wait until they are steady.' : LOOK_FOR,
    openedAtUnixMs: times[times.length >> 1] ?? 0,
  };
}

function effectsOf(lost: readonly Watched[], all: readonly Watched[]): string[] {
  const serving = new Set(all.filter(isServing).map(({ service }) => service));
  const hit = servicesOf(lost);
  const without = hit.filter((service) => !serving.has(service));
  const coordinators = lost.filter(({ service }) => service === 'coordinator').map(({ nodeId }) => nodeId);
  const spoken = lost.find(({ reason }) => lastWordsIn(reason) !== '');
  return [
    spoken === undefined ? '' : `${spoken.nodeId}: ${asSentence(lastWordsIn(spoken.reason))}`,
    `They belong to ${formatNames(hit, 5)}.`,
    without.length === 0
      ? `${hit.length === 1 ? 'It' : 'Each of these'} still has a member that serves.`
      : `No member is left for ${formatNames(without, 5)}.`,
    coordinators.length === 0 ? '' : asSentence(`the coordinators lack ${formatNames(coordinators)}`),
  ];
}
