/**
 * Finds what Muster itself withholds: requests and leases from running members, answers from callers, and membership
 * from services that try to join.
 */
import type { Shed } from '@muster/contracts';
import { environmentIn, isGone, isOwnMember, isPlainlyNotProduction } from '@muster/membership';
import {
  FAILURES_MIN,
  HANDFUL,
  isOnBehalfOfService,
  JOIN_REFUSED_NEAR_MS,
  sumBy,
  WINDOW_MS,
  WITHHELD_MS,
} from '@muster/reports';
import { convertToUnixMs, type Facts, findEarliest, findLatest, getFreshReport, type Watched } from '../input/facts.js';
import { listConcernedKeys } from '../input/past.js';
import { readLossKind } from '../input/reasons.js';
import type { Context, Service } from '../topology/topology.js';
import type { KeptOutSymptom, LockedOutSymptom, ShedSymptom, Symptom, TurnedAwaySymptom } from './symptom.js';

export const REFUSED_KEY = 'cluster/refused';
export const SHEDDING_KEY = 'cluster/shedding';

type Streak = Pick<Shed, 'streak' | 'streakMs' | 'lastMs'>;

/** A few refusals, or many within a moment, happen when something starts. */
const hasLasted = ({ streak, streakMs, lastMs }: Streak): boolean =>
  streak >= HANDFUL && streakMs - lastMs >= WITHHELD_MS;

export function findWithheldSymptoms(context: Context): Symptom[] {
  const { facts, topology } = context;
  // Only Muster's own services have doors. An excluded one has not proven that it is one of them.
  const servers = facts.members.filter((member) => isOwnMember(member) && member.excluded === undefined);
  const turnedAway = findTurnedAway(servers, context);
  return [
    ...turnedAway,
    ...topology.services.flatMap((service) => findKeptOut(service, context)),
    ...topology.services.flatMap((service) => findLockedOut(service, turnedAway[0], context)),
    ...findShed(servers, context),
  ];
}

function findTurnedAway(servers: readonly Watched[], { facts, past }: Context): TurnedAwaySymptom[] {
  const refusals = servers.flatMap((server) =>
    (getFreshReport(server, facts)?.turnedAway ?? []).map((refusal) => ({ ...refusal, by: server.nodeId })),
  );
  if (refusals.length === 0) return [];
  const open = past.findProblem(REFUSED_KEY);
  const starts = refusals.map(({ streakMs }) => convertToUnixMs(streakMs, facts));
  // A server that restarts begins to count anew, so the open problem knows better when the refusals began.
  const sinceUnixMs = findEarliest([...starts, open?.openedAtUnixMs ?? Infinity]);
  const isMaterial = open !== undefined || refusals.some(hasLasted);
  return [{ kind: 'turned-away', key: REFUSED_KEY, refusals, isMaterial, sinceUnixMs }];
}

const isRunning = ({ status }: Watched): boolean => !isGone(status) && status !== 'LEAVING';
const lacksToken = ({ excluded }: Watched): boolean => excluded?.cause === 'token';

/** An evicted process that goes on sending heartbeats runs, although it is listed as DOWN. */
const isEvictedAndRunning = (member: Watched, { reports }: Facts): boolean =>
  member.status === 'DOWN' && readLossKind(member) === 'ordered' && reports?.findReport(member)?.isStale === false;

/** A worker does not stand in for a server, so the servers of a service can be kept out while its workers are not. */
function listKeptOut({ all }: Service, facts: Facts): Watched[] {
  const kept = all.filter((member) =>
    isRunning(member) ? member.excluded !== undefined && !lacksToken(member) : isEvictedAndRunning(member, facts),
  );
  if (kept.length === 0) return [];
  const accepted = all.filter((member) => !isGone(member.status) && member.excluded === undefined);
  if (accepted.some(({ httpUrl }) => httpUrl !== null)) return [];
  return accepted.length === 0 ? kept : kept.filter(({ httpUrl }) => httpUrl !== null);
}

export const isStagingCopy = ({ excluded, tags }: Watched): boolean =>
  excluded?.cause === 'environment' && isPlainlyNotProduction(environmentIn(tags) ?? null);

function findKeptOut(service: Service, { facts, past }: Context): KeptOutSymptom[] {
  const { key, all, expected } = service;
  const kept = listKeptOut(service, facts);
  // A staging copy is no replacement for members that have failed or are too few, so Muster is not the cause then.
  const areOnlyCopiesLeft = expected.length === 0 && service.needed === null && kept.every(isStagingCopy);
  const members = areOnlyCopiesLeft ? kept : kept.filter((member) => !isStagingCopy(member));
  if (members.length === 0) return [];
  // A gateway or command line evaluates only once, so it goes by the latest change of a member.
  const forMs = facts.reports
    ? past.measureLastingMs(`kept-out/${key}`)
    : facts.nowUnixMs - findLatest(all.map(({ changedAtUnixMs }) => changedAtUnixMs));
  const isMaterial = forMs >= WITHHELD_MS || past.findProblem(key)?.cause?.kind === 'muster';
  return [{ kind: 'kept-out', key, service, members, isMaterial, sinceUnixMs: convertToUnixMs(forMs, facts) }];
}

/**
 * Finds a known service that has no accepted member, if refusals may be the reason. A refusal does not say whose it is,
 * so the evidence is a member that lacks its token, a limit that names the service, or the time of the service's loss.
 */
function findLockedOut(
  service: Service,
  turnedAway: TurnedAwaySymptom | undefined,
  context: Context,
): LockedOutSymptom[] {
  const { facts, past } = context;
  const { key, name, all } = service;
  const isKnown = isKnownService(service, context);
  const own = all.filter(({ excluded }) => excluded?.cause !== 'environment');
  const isSilenced = (member: Watched): boolean => isSilencedBy(turnedAway, member, facts);
  const isAccepted = (member: Watched): boolean => !isGone(member.status) && !lacksToken(member) && !isSilenced(member);
  if (!isKnown || own.length === 0 || own.some(isAccepted)) return [];
  const lostAtUnixMs = findLatest(own.map(({ changedAtUnixMs }) => changedAtUnixMs));
  const common = { kind: 'locked-out', key, service, sinceUnixMs: lostAtUnixMs } as const;
  if (facts.limits?.some((limit) => limit.name === 'members' && limit.services.includes(name)))
    return [{ ...common, by: 'limit', isMaterial: true }];
  const isReported = past.findProblem(REFUSED_KEY)?.affected?.some((affected) => affected.key === key) === true;
  const hasTokenless = own.some(
    (member) => isSilenced(member) || (lacksToken(member) && (isRunning(member) || turnedAway !== undefined)),
  );
  if (!hasTokenless && (turnedAway === undefined || !mayBeOwnRefusals(own, lostAtUnixMs, turnedAway))) return [];
  const forMs = past.measureLastingMs(`locked-out/${key}`);
  const isMaterial = isReported || (forMs >= WITHHELD_MS && (hasTokenless || turnedAway?.isMaterial === true));
  return [{ ...common, by: 'token', isMaterial, sinceUnixMs: convertToUnixMs(forMs, facts) }];
}

/** An agent whose token is replaced loses its lanes, so it falls silent at the moment at which the refusals begin. */
export function isSilencedBy(turnedAway: TurnedAwaySymptom | undefined, member: Watched, facts: Facts): boolean {
  const { status, changedAtUnixMs } = member;
  if (turnedAway === undefined || (status !== 'SUSPECT' && status !== 'DOWN')) return false;
  if (readLossKind(member) !== 'silent' && readLossKind(member) !== 'lossy') return false;
  return turnedAway.refusals.some(({ streak, streakMs }) => {
    const lostAfterMs = changedAtUnixMs - convertToUnixMs(streakMs, facts);
    return streak >= FAILURES_MIN && lostAfterMs >= -WINDOW_MS && lostAfterMs <= WITHHELD_MS + WINDOW_MS;
  });
}

/**
 * A rollout stops the old members some time after their successors were first refused. A member that has failed is
 * different: only lasting refusals that follow can be those of its restart, and a stranger must not get the blame.
 */
function mayBeOwnRefusals(members: readonly Watched[], lostAtUnixMs: number, turnedAway: TurnedAwaySymptom): boolean {
  const refusedAfterMs = turnedAway.sinceUnixMs - lostAtUnixMs;
  if (Math.abs(refusedAfterMs) > JOIN_REFUSED_NEAR_MS) return false;
  const hasFailed = members.some(
    ({ status, changedAtUnixMs }) => status === 'DOWN' && changedAtUnixMs === lostAtUnixMs,
  );
  if (hasFailed) return turnedAway.isMaterial && refusedAfterMs >= -WITHHELD_MS;
  return turnedAway.isMaterial || turnedAway.refusals.some(({ streak }) => streak >= HANDFUL);
}

/**
 * True if the service has had a member that was not excluded for its token. Anybody who can write to Kafka can list a
 * member under a name of their choice, and that name must reach no message.
 */
function isKnownService({ key, all }: Service, { past }: Context): boolean {
  const id = `known/${key}`;
  const isKnown =
    !all.every(lacksToken) ||
    past.seenBefore.has(id) ||
    past.problems.some((problem) => listConcernedKeys(problem).includes(key));
  if (isKnown) past.measureLastingMs(id);
  return isKnown;
}

function findShed(servers: readonly Watched[], { facts, past, topology }: Context): ShedSymptom[] {
  const current = servers.flatMap((gateway) =>
    (getFreshReport(gateway, facts)?.shed ?? []).flatMap((shed) =>
      shed.lastMs < WINDOW_MS ? { ...shed, by: gateway } : [],
    ),
  );
  const groups = Map.groupBy(current, (shed) => `${shed.service} ${isOnBehalfOfService(shed)}`);
  return Array.from(groups.values(), (refusals): ShedSymptom => {
    const [first] = refusals as [(typeof refusals)[number]];
    const service = topology.getService(first.service);
    const isOwnLimit = !isOnBehalfOfService(first);
    return {
      kind: 'shed',
      key: service.key,
      service,
      refusals,
      isOwnLimit,
      failed: sumBy(refusals, ({ failed }) => failed),
      isMaterial: past.open.has(isOwnLimit ? SHEDDING_KEY : service.key) || refusals.some(hasLasted),
      sinceUnixMs: findEarliest(refusals.map(({ streakMs }) => convertToUnixMs(streakMs, facts))),
    };
  });
}
