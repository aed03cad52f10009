/** At most one problem for each service: the worst trouble of its members. */
import { asSentence, briefly, lastWordsIn, remedies, formatCount, formatNames, formatNumber } from '@muster/explain';
import { roleOf } from '@muster/membership';
import { isConnectionLost, podSentenceOf, SHARE_FROM_FAILURES, type Target } from '@muster/reports';
import {
  about,
  earliest,
  type Facts,
  type Finding,
  freshReportOf,
  groupKey,
  latest,
  serviceKey,
  type Watched,
} from './facts.js';
import { failingClients } from './of-clients.js';
import { unconsumed, waitingHandlers } from './of-consumers.js';
import { unanswered } from './of-dependencies.js';
import { back, damped, lost } from './of-losses.js';
import { crashLoop, nearLimit } from './of-processes.js';
import { failingRequests, requestsOf } from './of-routes.js';
import { badVersion } from './of-versions.js';
import { isExcused, isServing, keepsStalling } from './member-status.js';
import { sharedSentence } from './traits.js';
import { COORDINATOR, ofOne, type Service, sinceChange, titleOf, type Trouble } from './trouble.js';

/** The tag with which members name the least number of them that their service needs. */
export const MIN_MEMBERS_TAG = 'minMembers';

export interface Judging {
  readonly open: ReadonlySet<string>;
  /** The members whose trouble is a part of another problem. */
  readonly covered: ReadonlyMap<string, string>;
  readonly targets: readonly Target[];
  /** The keys that suffer from an open problem. */
  readonly affected?: ReadonlySet<string>;
  /** The keys of problems that are open or have just closed. A mark outlasts the failures that set it. */
  readonly recent?: ReadonlySet<string>;
  /** The services to judge. Default: all. */
  readonly names?: ReadonlySet<string | undefined>;
  readonly isSuspected?: boolean;
}

export function ofServices(
  facts: Facts,
  { open, covered, targets, affected, names, recent = open, isSuspected = false }: Judging,
): Finding[] {
  const byName = Map.groupBy(facts.members, ({ service }) => service);
  const crashes = Map.groupBy(facts.reports?.crashes ?? [], ({ service }) => service);
  const called = new Map(
    targets.filter(({ service, failing }) => service !== null && failing.length > 0).map((one) => [one.name, one]),
  );
  for (const name of [...Object.keys(facts.minMembers), ...crashes.keys(), ...called.keys()])
    if (!byName.has(name)) byName.set(name, []);
  const stuck = new Set(
    facts.groups?.flatMap((group) => (group.state === 'stuck' || recent.has(groupKey(group)) ? group.members : [])),
  );
  return [...byName].flatMap(([name, all]) => {
    if (names?.has(name) === false) return [];
    const key = serviceKey(name);
    const service = {
      isSuspected,
      isAffected: affected?.has(key) === true,
      isStuck: all.some(({ nodeId, failing }) => stuck.has(nodeId) || failing?.cause === 'stuck'),
      crashes: crashes.get(name) ?? [],
      called: called.get(name),
      ...serviceOf(name, all, facts, covered, open.has(key)),
    };
    const trouble = troubleOf(service, facts);
    return trouble === null ? [] : [{ key, ...findingOf(service, trouble, facts) }];
  });
}

/** A member that stays down must not hide that the others begin to fail. */
function troubleOf(service: Service, facts: Facts): Trouble | null {
  const worstOf = (rules: readonly Rule[]): Trouble | null =>
    rules.reduce<Trouble | null>((worst, rule) => worst ?? rule(service, facts), null);
  const [loss, failure] = [worstOf(LOSSES), worstOf(FAILURES)];
  const other = loss === null && failure?.fault === 'job' ? worstOf(OTHERS) : null;
  if (other !== null) return { fault: other.kind, ...other };
  if (loss === null || failure === null) return loss ?? failure ?? worstOf(OTHERS);
  const members = [...new Set([...loss.members, ...failure.members])];
  if (members.length === loss.members.length) return loss;
  return { ...loss, members, title: `${loss.title}, and ${failure.title}`, reason: `${loss.reason} ${failure.reason}` };
}

function serviceOf(
  name: string,
  all: readonly Watched[],
  facts: Facts,
  covering: ReadonlyMap<string, string>,
  isOpen: boolean,
): Omit<Service, 'crashes' | 'called' | 'isSuspected' | 'isAffected' | 'isStuck'> {
  const expected = all.filter((member) => !isExcused(member));
  const least = Object.hasOwn(facts.minMembers, name) ? (facts.minMembers[name] ?? 0) : taggedMinimum(all);
  return {
    name,
    all,
    own: expected.filter(({ nodeId }) => !covering.has(nodeId)),
    servingCount: expected.filter(isServing).length,
    expectedCount: expected.length,
    needed: all.filter((member) => isCounted(member) || covering.has(member.nodeId)).length < least ? least : null,
    isOpen,
  };
}

/**
 * Whether the member counts towards its service's minimum. Suspects (not confirmed yet), stuck consumers (a problem of
 * their group) and members that an operator holds back all count.
 */
function isCounted(member: Watched): boolean {
  const { status, marks, failing } = member;
  if (status === 'DOWN' || status === 'LEFT' || status === 'LEAVING') return false;
  const isHeld = marks.some((mark) => mark !== 'damped');
  return isServing(member) || isHeld || status === 'SUSPECT' || failing?.cause === 'stuck';
}

/** The minimum in the tag of the newest process, so that a rollout can change it. */
function taggedMinimum(members: readonly Watched[]): number {
  const newest = members.reduce<Watched | null>(
    (best, one) => (best === null || one.incarnation > best.incarnation ? one : best),
    null,
  );
  const text = newest?.tags[MIN_MEMBERS_TAG]?.trim() ?? '';
  return /^\d{1,6}$/.test(text) ? Number(text) : 0;
}

function findingOf(service: Service, { members, isTotal, ...found }: Trouble, facts: Facts): Omit<Finding, 'key'> {
  const { name, servingCount, expectedCount, needed, own } = service;
  const shared = found.cause?.kind === 'version' ? '' : sharedSentence(members, own);
  const trouble = { ...found, reason: `${found.reason} ${shared} ${ejectedSentence(members, facts)}` };
  const { count, failed } = requestsOf(own, facts);
  const share = failed >= SHARE_FROM_FAILURES && { failedShare: Math.round((100 * failed) / count) / 100 };
  const common = { cause: { kind: 'service', name }, ...trouble, service: name, ...about(members), ...share };
  if (trouble.kind === 'back') return { ...common, severity: 'warning' };
  const severity = servingCount === 0 || needed !== null || isTotal ? 'critical' : 'warning';
  if (trouble.kind === 'too-few' || trouble.kind === 'degraded') return { ...common, severity };
  const isAnswering = own.some((one) => one.failing?.cause === 'errors' || keepsStalling(one)) && failed < count;
  if (servingCount === 0 && !isAnswering && own.every(({ failing }) => failing?.cause !== 'stuck'))
    return { ...common, severity, kind: 'down', title: `${name} is down: ${trouble.title}` };
  // Omit the count of serving members: "all" or "none" would contradict a title about a crash or some requests.
  if (needed === null && (servingCount === expectedCount || (trouble.kind === 'failing' && servingCount === 0)))
    return { ...common, severity };
  if (name === COORDINATOR && needed !== null)
    return { ...common, severity, reason: `${trouble.reason} ${marginOf(servingCount, needed)}` };
  const rest = `${formatNumber(servingCount)} of ${formatCount(expectedCount, 'member')} of ${name} ${servingCount === 1 ? 'serves' : 'serve'}`;
  const need = needed === null ? '' : `, and its minimum is ${formatNumber(needed)}`;
  return { ...common, severity, reason: `${trouble.reason} ${rest}${need}.` };
}

function ejectedSentence(members: readonly Watched[], facts: Facts): string {
  const nodeIds = members.filter((one) => freshReportOf(one, facts)?.isEjected).map(({ nodeId }) => nodeId);
  if (nodeIds.length === 0) return '';
  const who = members.length === 1 ? 'It is' : `${formatNames(nodeIds)} ${nodeIds.length === 1 ? 'is' : 'are'}`;
  return `${who} ejected from the Kubernetes Service, and will be tried again.`;
}

/** Only a leader with a majority finds problems, so the cluster works. */
function marginOf(servingCount: number, voters: number): string {
  const mayFail = servingCount - Math.floor(voters / 2) - 1;
  return `The other coordinators go on, ${mayFail > 0 ? `and ${formatNumber(mayFail)} more may fail` : 'but one more loss would end their majority'}.`;
}

type Rule = (service: Service, facts: Facts) => Trouble | null;

/** The worst first. */
const LOSSES: readonly Rule[] = [crashLoop, damped, lost];
const FAILURES: readonly Rule[] = [
  (service, facts) => failingOnes(service, facts, false),
  failingClients,
  badVersion,
  failingRequests,
  waitingHandlers,
  (service, facts) => failingOnes(service, facts, true),
];
const OTHERS: readonly Rule[] = [back, tooFew, notReady, unanswered, nearLimit, degraded, unconsumed];

const FAULTS: Readonly<Record<string, readonly [string, string]>> = {
  check: ['fails a critical check', 'fail a critical check'],
  unreached: ['cannot be reached by any gateway', 'cannot be reached by any gateway'],
  slow: ['answers slowly', 'answer slowly'],
};

/** A member that starts may fail its checks at first, and slowness often passes. */
function failingOnes({ name, own }: Service, { nowUnixMs, graceMs }: Facts, withSlow: boolean): Trouble | null {
  const members = own
    .filter(({ failing, status }) => {
      if (failing === undefined || ['stuck', 'errors'].includes(failing.cause) || status === 'JOINING') return false;
      return failing.cause !== 'slow' || (withSlow && nowUnixMs - failing.sinceUnixMs >= graceMs);
    })
    .sort((a, b) => Number(b.failing?.isTotal) - Number(a.failing?.isTotal));
  const [first] = members;
  if (first?.failing === undefined) return null;
  const { cause, detail } = first.failing;
  const isAlike = members.every(({ failing }) => failing?.cause === cause);
  return {
    kind: 'failing',
    ...(isAlike && cause === 'slow' && { fault: 'slow' }),
    title: titleOf(name, members, (isAlike ? FAULTS[cause] : undefined) ?? ['is failing', 'are failing']),
    reason: ofOne(first, members, asSentence(detail)),
    isOfConnection: isConnectionLost(detail),
    advice: remedies({ ...first, status: 'DEGRADED' }).join(' ') || `Run: muster why ${first.nodeId}`,
    members,
    openedAtUnixMs: earliest(members.map(({ failing }) => failing?.sinceUnixMs ?? nowUnixMs)),
  };
}

/** Each step of a rollout restarts the grace period. */
function tooFew({ name, all, needed, servingCount, isOpen }: Service, facts: Facts): Trouble | null {
  if (needed === null) return null;
  const changes = all.filter(({ status }) => ['JOINING', 'LEAVING', 'LEFT'].includes(status));
  const openedAtUnixMs = latest([facts.sinceUnixMs, ...changes.map(({ changedAtUnixMs }) => changedAtUnixMs)]);
  if (!isOpen && facts.nowUnixMs - openedAtUnixMs < facts.graceMs) return null;
  const members = all.filter((member) => !isCounted(member)).sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  const has = servingCount === 0 ? 'no member that serves' : `${formatCount(servingCount, 'member')} in service`;
  const [last] = members;
  const isCoordinator = name === COORDINATOR;
  return {
    kind: 'too-few',
    title: `${name} has ${has}, and its minimum is ${formatNumber(needed)}`,
    reason:
      last === undefined
        ? 'No other member of it is known.'
        : last.status === 'LEFT'
          ? `${last.nodeId} was the last to leave, in an orderly way. ${podSentenceOf(last, facts.reports)}`
          : `${last.nodeId}: ${briefly(last, facts.nowUnixMs)}`,
    isOfConnection: isConnectionLost(lastWordsIn(last?.reason ?? '')),
    advice: isCoordinator
      ? 'Start the missing coordinator, or take it out of the group: muster raft peers remove NAME'
      : `Start more members. If ${name} is meant to be smaller, lower its minimum.`,
    members,
    openedAtUnixMs,
  };
}

function notReady({ name, own }: Service, { nowUnixMs, graceMs }: Facts): Trouble | null {
  const members = own.filter(
    ({ status, failing }) =>
      status === 'JOINING' &&
      failing !== undefined &&
      failing.cause !== 'stuck' &&
      nowUnixMs - failing.sinceUnixMs >= graceMs,
  );
  const [first] = members;
  if (first?.failing === undefined) return null;
  return {
    kind: 'not-ready',
    title: titleOf(name, members, ['does not become ready', 'do not become ready']),
    reason: ofOne(first, members, asSentence(first.failing.detail)),
    isOfConnection: isConnectionLost(first.failing.detail),
    advice: remedies(first).join(' ') || `Run: muster why ${first.nodeId}`,
    ...sinceChange(members),
  };
}

/** Routing prefers the members that are well, so a low score matters only when none is. */
function degraded({ name, own }: Service, { nowUnixMs, graceMs }: Facts): Trouble | null {
  const members = own.filter((member) => roleOf(member) === 'weak');
  const [first] = members;
  if (first === undefined || members.length < own.length) return null;
  const openedAtUnixMs = latest(members.map(({ changedAtUnixMs }) => changedAtUnixMs));
  if (nowUnixMs - openedAtUnixMs < graceMs) return null;
  return {
    kind: 'degraded',
    title: members.length === 1 ? `${first.nodeId} runs badly` : `All members of ${name} run badly`,
    reason: ofOne(first, members, briefly(first, nowUnixMs)),
    advice: remedies(first).join(' ') || 'Its page says what lowers its health score.',
    members,
    openedAtUnixMs,
  };
}
