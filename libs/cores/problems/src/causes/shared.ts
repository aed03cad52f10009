/** Members of several services that fail together: on one host, in one zone, or at one check. */
import { asSentence, briefly, lastWordsIn, formatCount, formatNames, formatNumber } from '@muster/explain';
import { ELSEWHERE_SHARE_MAX, sumOf, TOGETHER_MIN, TOGETHER_MS, withPodLastWords } from '@muster/reports';
import { about, earliest, type Facts, type Finding, latest, servicesOf, type Watched } from '../find/facts.js';
import type { Common } from '../find/of-zones.js';
import { isBack, isExcused } from '../find/member-status.js';
import { HOST, type Trait, ZONE } from '../find/traits.js';
import { checkOf, placesIn } from './by-names.js';

export interface Sharing {
  readonly facts: Facts;
  readonly open: ReadonlySet<string>;
  /** Members whose trouble belongs to a problem already. */
  readonly covered: ReadonlyMap<string, string>;
  /** By node id: the dependency that it fails to call. */
  readonly failingCalls: ReadonlyMap<string, string>;
}

const sinceOf = ({ failing, status, changedAtUnixMs }: Watched): number[] =>
  status === 'HEALTHY' && failing === undefined ? [] : [failing?.sinceUnixMs ?? changedAtUnixMs];
const isLost = ({ status, reason }: Watched): boolean =>
  status === 'SUSPECT' || (status === 'DOWN' && lastWordsIn(reason) === '');

export function ofShared(sharing: Sharing): Common {
  const found: Finding[] = [];
  const covered = new Map(sharing.covered);
  const taken = new Set(covered.values());
  const add = (finding: Finding | null, members: readonly Watched[]): void => {
    if (finding === null || taken.has(finding.key)) return;
    found.push(finding);
    for (const { nodeId } of members) covered.set(nodeId, finding.key);
  };
  const all = sharing.facts.members.filter((member) => !isExcused(member));
  const bad = all.filter(
    (one) =>
      isLost(one) ||
      isBack(one) ||
      (one.failing && one.failing.cause !== 'stuck') ||
      sharing.failingCalls.has(one.nodeId),
  );
  const left = (): Watched[] => bad.filter(({ nodeId }) => !covered.has(nodeId));
  for (const trait of left().length === 0 ? [] : [HOST, ZONE]) {
    const counts = { all: countsOf(all), bad: countsOf(left()), lost: countsOf(left().filter(isLost)) };
    let places: Map<string | undefined, Watched[]> | undefined;
    for (const [value, members] of Map.groupBy(left(), trait.of)) {
      const isOpen = sharing.open.has(`${trait.kind}/${value}`);
      if (value === undefined || (!isOpen && servicesOf(members).length < 2)) continue;
      const place = { trait, value, members, all: (places ??= Map.groupBy(all, trait.of)).get(value) ?? [] };
      // Lost zones have their own rule.
      if (trait === ZONE && members.every((one) => isLost(one) || isBack(one))) continue;
      if (isOpen ? members.length > 1 || members.some(isBack) : isToBlame(place, counts))
        add(placeFinding(place, sharing), members);
    }
  }
  for (const [check, members] of Map.groupBy(left(), checkOf))
    if (check !== undefined) add(checkFinding(check, members, sharing), members);
  return { found, covered };
}

interface Place {
  readonly trait: Trait;
  readonly value: string;
  readonly members: readonly Watched[];
  readonly all: readonly Watched[];
}

const countsOf = (members: readonly Watched[]): Map<string, number> =>
  new Map(
    Array.from(
      Map.groupBy(members, ({ service }) => service),
      ([key, { length }]) => [key, length],
    ),
  );

/** Whether most members with this trait fail, and the same services are well elsewhere. `counts` are by service. */
function isToBlame(
  { members, all }: Place,
  counts: Readonly<Record<'all' | 'bad' | 'lost', ReadonlyMap<string, number>>>,
): boolean {
  const isGone = members.length === all.length && members.every(isLost);
  if ((members.length < TOGETHER_MIN && !isGone) || members.length <= all.length / 2 || !isTogether(members))
    return false;
  if (members.every((one) => one.status === 'SUSPECT' || isBack(one))) return false;
  const services = servicesOf(members);
  const sum = (of: ReadonlyMap<string, number>): number => sumOf(services, (one) => of.get(one));
  const elsewhere = sum(counts.all) - all.filter(({ service }) => services.includes(service)).length;
  return (
    elsewhere >= (isGone ? 1 : 2) &&
    sum(isGone ? counts.lost : counts.bad) - members.length <= ELSEWHERE_SHARE_MAX * elsewhere
  );
}

function isTogether(members: readonly Watched[]): boolean {
  const times = members.flatMap(sinceOf);
  return times.length === 0 || latest(times) - earliest(times) <= TOGETHER_MS;
}

/** Suspects are not confirmed yet, so they only "may be down". */
function conditionOf(away: readonly Watched[]): string {
  const are = away.length === 1 ? 'is' : 'are';
  if (!away.every(isLost)) return `${are} failing`;
  const downCount = away.filter(({ status }) => status === 'DOWN').length;
  return downCount === 0 ? 'may be down' : downCount < away.length ? 'are down or suspected' : `${are} down`;
}

function placeFinding({ trait, value, members, all }: Place, { facts, failingCalls }: Sharing): Finding | null {
  const away = members.filter((one) => !isBack(one));
  const [first = members[0]] = away;
  if (first === undefined) return null;
  const name = trait.format(value);
  const called = failingCalls.get(first.nodeId);
  const who =
    away.length === all.length
      ? `All ${formatCount(all.length, 'member')}`
      : `${formatNumber(away.length)} of ${formatCount(all.length, 'member')}`;
  return {
    key: `${trait.kind}/${value}`,
    kind: away.length === 0 ? 'back' : away.every(isLost) ? 'lost' : 'failing',
    severity: 'warning',
    cause: { kind: trait.kind, name },
    title: away.length === 0 ? `The members of ${name} are coming back` : `${who} of ${name} ${conditionOf(away)}`,
    reason: `They belong to ${formatNames(servicesOf(members), 5)}. ${first.nodeId}: ${called === undefined ? briefly(withPodLastWords(first, facts.reports), facts.nowUnixMs) : `Its calls to ${called} fail.`}`,
    advice:
      away.length === 0
        ? 'Wait until they are steady.'
        : `Check ${name} and its network, or move these members away from it.`,
    ...(trait === ZONE && { zone: value }),
    ...about(members),
    openedAtUnixMs: earliest([facts.nowUnixMs, ...members.flatMap(sinceOf)]),
  };
}

/** Checks with the same name are unrelated if they give different addresses or errors, or if coordinators run them. */
function checkFinding(check: string, members: readonly Watched[], { open, facts }: Sharing): Finding | null {
  const key = `check/${check}`;
  const started = members.filter(({ status, checked }) => status !== 'JOINING' && checked === undefined);
  const [first] = started;
  const places = new Set(members.flatMap(({ failing }) => placesIn(failing?.detail ?? '').slice(0, 1)));
  const errors = Map.groupBy(
    started,
    ({ failing: { detail = '' } = {} }) => placesIn(detail)[0] ?? detail.replace(/\d+/g, ''),
  );
  const isAlike = places.size <= 1 && [...errors.values()].some((some) => servicesOf(some).length > 1);
  if (first === undefined || servicesOf(started).length < 2 || (!open.has(key) && (!isAlike || !isTogether(started))))
    return null;
  return {
    key,
    kind: 'failing',
    severity: 'warning',
    cause: { kind: 'check', name: `the check ${check}` },
    title: `The check ${check} fails in ${formatNames(servicesOf(members))}`,
    reason: `${formatCount(members.length, 'member')} fail it. ${first.nodeId}: ${asSentence(first.failing?.detail ?? '')}`,
    advice: `Repair what the check ${check} asks.`,
    ...about(members),
    openedAtUnixMs: earliest([facts.nowUnixMs, ...members.flatMap(sinceOf)]),
  };
}
