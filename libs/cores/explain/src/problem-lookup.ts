/** Which problem a key leads to, and what open problems say about a service. */
import type { Affected, ClusterProblems, MemberRecord, Problem, ServiceStatus } from '@muster/contracts';
import { isInRotation } from '@muster/membership';
import { plain } from '@muster/wording';

export const affectedIn = ({ affected }: Problem, key: string): Affected | undefined =>
  affected?.find((one) => one.key === key);

/** Whether that is its key, or the key of another address of its cause. */
export const hasKey = (problem: Pick<Problem, 'key' | 'aliases'>, key: string): boolean =>
  problem.key === key || problem.aliases?.includes(key) === true;

/** Without a majority nothing is agreed, so each coordinator has its own opening time for that problem. */
const MAJORITY_SPREAD_MS = 30_000;

/**
 * The open problem with that key, else an open one that affects it, else the latest closed one.
 * `openedAtUnixMs` picks one problem of that key, to the second.
 */
export function findProblem(
  { problems, closed }: Pick<ClusterProblems, 'problems' | 'closed'>,
  key: string,
  openedAtUnixMs?: number,
): Problem | undefined {
  const isOwn = (one: Problem): boolean => one.key === key;
  const isAffecting = (one: Problem): boolean =>
    affectedIn(one, key) !== undefined || hasKey(one, key) || one.dependencies?.includes(key) === true;
  if (openedAtUnixMs !== undefined) {
    const own = [...problems, ...closed].filter(isOwn);
    const isNear = (problem: Problem): boolean =>
      key === 'cluster/majority' && Math.abs(problem.openedAtUnixMs - openedAtUnixMs) < MAJORITY_SPREAD_MS;
    return own.find((problem) => secondOf(problem.openedAtUnixMs) === secondOf(openedAtUnixMs)) ?? own.find(isNear);
  }
  return problems.find(isOwn) ?? problems.find(isAffecting) ?? closed.find((one) => isOwn(one) || isAffecting(one));
}

const secondOf = (unixMs: number): number => Math.floor(unixMs / 1000);

/** Whether the problem is about the service, or affects it. */
export const concerns = (problem: Problem, service: string): boolean =>
  problem.service === service || affectedIn(problem, `service/${service}`) !== undefined;

export interface ShownService extends ServiceStatus {
  /** Replaces the state, which looks only at members. `failing`: its own problem is critical, although it has members. */
  readonly trouble?: 'degraded' | 'affected' | 'recovering' | 'failing' | 'down';
  /** Others are affected by its problem. */
  readonly isCause?: true;
}

/** The API calls a service `impaired` that people know as degraded, like a member. */
export const formatServiceState = (state: ServiceStatus['state']): string =>
  state === 'impaired' ? 'degraded' : state;

/** How many members take requests, as in `2 of 3`. A member that is leaving may be the last to take them. */
export const formatTaking = ({ servingCount, takingCount = servingCount, expectedCount }: ServiceStatus): string =>
  `${takingCount} of ${Math.max(takingCount, expectedCount)}`;

type Running = Pick<MemberRecord, 'service' | 'status' | 'marks' | 'failing' | 'excluded'>;

/**
 * Adds what open problems say to each service. Causes come first, and those that plainly serve last. With `members`, a
 * service whose members fail only because of another is affected, and not down.
 */
export function withProblems(
  services: readonly ServiceStatus[],
  problems: readonly Problem[],
  members: readonly Running[] = [],
): ShownService[] {
  const shown = services.map((service): ShownService => {
    const all = problems.filter((problem) => concerns(problem, service.name));
    const problem = all.find(({ kind }) => kind !== 'back') ?? all[0];
    if (problem === undefined) return service;
    // A service that Muster keeps out looks as if it had been stopped.
    if (problem.cause?.kind === 'muster' && service.state === 'down')
      return { ...service, trouble: 'down', reason: plain(problem.title) };
    const affected = affectedIn(problem, `service/${service.name}`);
    return affected === undefined ? withOwnProblem(service, problem) : asVictim(service, problem, affected, members);
  });
  const rank = ({ isCause, faultyCount, trouble }: ShownService): number =>
    isCause ? 0 : faultyCount > 0 ? 1 : trouble === undefined ? 3 : 2;
  return shown.toSorted((a, b) => rank(a) - rank(b));
}

function withOwnProblem(service: ServiceStatus, problem: Problem): ShownService {
  const { key, kind, fault, severity, cause, title } = problem;
  // A process that fails at its start never joins, so the service looks as if it had been stopped.
  if (service.state === 'down' && service.faultyCount === 0 && fault === 'start')
    return { ...service, trouble: 'down', reason: 'its new process fails at start' };
  if (kind === 'back')
    return service.state === 'serving' ? { ...service, trouble: 'recovering', reason: plain(title) } : service;
  const isOwn = key === `service/${service.name}`;
  const shown: ShownService =
    isOwn && problem.affected?.length && cause?.kind !== 'unknown' ? { ...service, isCause: true } : service;
  if (service.state === 'down') return shown;
  if (isOwn && severity === 'critical') return { ...shown, trouble: 'failing', reason: plain(title) };
  return service.state === 'serving' ? { ...shown, trouble: 'degraded', reason: plain(title) } : shown;
}

function asVictim(
  service: ServiceStatus,
  { kind, title }: Problem,
  affected: Affected,
  members: readonly Running[],
): ShownService {
  const after = (effect: string): string => plain(effect === '' ? title : `${effect} (${title})`);
  const own = members.filter((member) => member.service === service.name);
  if (service.state !== 'serving' && !own.some(isInRotation)) return { ...service, reason: after(service.reason) };
  const trouble = kind === 'back' ? 'recovering' : 'affected';
  return {
    ...service,
    trouble,
    reason: after(affected.effect || affected.evidence),
  };
}
