/**
 * Decides which receivers get a problem. The subjects of a problem are its cause and all services and groups that it
 * affects. Each subject is routed to the receivers of the team that owns it. The default receivers get the subjects
 * that no team takes, and the subjects of a team whose receivers cannot be reached.
 */
import type { Affected, Problem, ReceiverRoute } from '@muster/contracts';
import { type Facts, buildServiceKey } from '../input/facts.js';
import { isPage, rankSeverity } from '../severity/severity.js';
import { readReceiverName } from '../state/log-name.js';
import {
  isSameProblem,
  muteOf,
  type NotificationLogEntry,
  type Owner,
  type OwnersByKey,
  type ProblemState,
} from '../state/problem-state.js';
import { listDistinctOwners, Owners } from './owners.js';

/** A receiver as the routing sees it. */
export interface Routed {
  readonly name: string;
  /** The teams and the minimum severity for this receiver. A receiver without a route is a default receiver. */
  readonly route?: ReceiverRoute | undefined;
  /**
   * Set while the receiver keeps failing. It holds the reason, and the keys of the problems
   * that could not be delivered.
   */
  readonly failure?: { readonly fault: string; readonly keys: ReadonlySet<string> } | undefined;
}

/** A team's receiver that cannot be reached, so that the default receivers get its subjects instead. */
export interface Unreached {
  readonly receiver: string;
  readonly fault: string;
  readonly subjects: readonly string[];
}

/** The result of routing one problem for one receiver. */
export interface Selected {
  /**
   * The keys of the services and groups for which the receiver gets the problem. If the list is empty, the receiver
   * does not get the problem.
   */
  readonly subjects: readonly string[];
  readonly unreached?: readonly Unreached[];
  /**
   * Set if the receiver takes only critical problems. Such a receiver gets a closing when a problem eases to a warning.
   */
  readonly takesOnlyPages?: true;
}

export type Selection = (problem: Problem) => Selected;

/** The parts of a notification that decide who owns its alerts. */
interface OwnedNotification {
  readonly problem: Problem;
  readonly audience?: readonly Affected[];
  readonly subjects?: readonly string[];
}

type Directory = Pick<Facts, 'members' | 'groups' | 'nowUnixMs'>;

/**
 * Matches the keys of causes that no team owns. The default receivers get these problems even if every
 * affected service has a team.
 */
const INFRASTRUCTURE = /^(?:zone|host|kafka|cluster)\//;
/** Matches the keys of subjects that a team can own. */
const OWNED = /^(?:service|group)\//;
/**
 * The maximum number of subjects that are logged for one receiver and problem. It exceeds
 * the limit of affected services.
 */
const SUBJECTS_MAX = 200;

/**
 * Routes problems to receivers. An instance caches its answers, so create a new instance
 * for each round of notifications.
 */
export class Routing {
  private readonly owners: Owners;
  private readonly selectionsByKey = new Map<string, ReadonlyMap<string, Selected>>();

  constructor(
    private readonly receivers: readonly Routed[],
    private readonly state: Pick<ProblemState, 'told' | 'mutes'>,
    private readonly directory: Directory,
  ) {
    this.owners = new Owners(directory);
  }

  select(receiver: string, problem: Problem): Selected {
    const selections = this.selectionsByKey.get(problem.key) ?? this.distribute(problem);
    this.selectionsByKey.set(problem.key, selections);
    return selections.get(receiver) ?? { subjects: [] };
  }

  /** The owners of Muster itself. They get the alerts about causes that no team owns. */
  get ownersOfMuster(): Owner[] {
    return this.owners.ofService('coordinator');
  }

  /**
   * Finds the owners that the alerts of a notification name. A problem of a service or group belongs to its owners. Any
   * other problem, such as that of a dependency, belongs to the owners of everything that it concerns.
   */
  findOwners({ problem, audience = [], subjects = this.listSubjects(problem) }: OwnedNotification): OwnersByKey {
    const listOwners = (key: string): Owner[] =>
      OWNED.test(key) ? this.owners.ofSubject(key, problem) : this.ownersOfMuster;
    const causes = listCauseSubjects(problem).filter((key) => OWNED.test(key));
    const ownersOfProblem = (causes.length > 0 ? causes : subjects).flatMap(listOwners);
    return {
      ...Object.fromEntries(audience.map(({ key }) => [key, listOwners(key)])),
      [problem.key]: ownersOfProblem.length > 0 ? listDistinctOwners(ownersOfProblem) : this.ownersOfMuster,
    };
  }

  /** Distributes the subjects of a problem among all receivers, and returns the result by the name of the receiver. */
  private distribute(problem: Problem): Map<string, Selected> {
    const knownSubjects = this.listSubjects(problem);
    // If a problem concerns no service or group that can be routed, its own key is routed instead. The problem then
    // goes to the default receivers, unless a team's receiver has already got it.
    const hasNoSubjects = knownSubjects.length === 0;
    const subjects = hasNoSubjects ? [problem.key] : knownSubjects;
    const teamsBySubject = new Map(subjects.map((key) => [key, this.listTeams(key, problem)]));
    const log = this.state.told.filter((entry) => isSameProblem(entry, problem));
    const selections = new Map<string, Selected>();
    const unclaimed = new Set(subjects);
    const failing: Unreached[] = [];
    for (const { name, route, failure } of this.receivers) {
      const sent = log.find((entry) => readReceiverName(entry) === name);
      if (route === undefined || !takesSeverity(route, problem, sent)) continue;
      // A receiver whose route names no team gets all subjects, but does not take them away from the default receivers.
      if (route.teams.length === 0) {
        selections.set(name, buildSelection(subjects, route));
        continue;
      }
      const teamSubjects = listTeamSubjects(route, teamsBySubject, sent);
      selections.set(name, buildSelection(teamSubjects, route));
      const claimed = sent !== undefined && hasNoSubjects ? subjects : teamSubjects;
      if (failure?.keys.has(problem.key)) failing.push({ receiver: name, fault: failure.fault, subjects: claimed });
      else for (const key of claimed) unclaimed.delete(key);
    }
    const defaultSelection = buildDefaultSelection([...unclaimed].slice(0, SUBJECTS_MAX), failing);
    for (const { name, route } of this.receivers) if (route === undefined) selections.set(name, defaultSelection);
    return selections;
  }

  /** Lists the keys of the problem's cause, and of all services and groups that it concerns and that are not muted. */
  private listSubjects(problem: Problem): string[] {
    const affectedKeys = (problem.affected ?? []).map(({ key }) => key);
    const unmutedKeys = [...affectedKeys, ...this.listServices(problem).map(buildServiceKey)].filter(
      (key) => muteOf(this.state, key, this.directory.nowUnixMs) === undefined,
    );
    return [...new Set([...listCauseSubjects(problem), ...unmutedKeys])];
  }

  /** Lists the services to which the problem's own members belong. */
  private listServices(problem: Problem): string[] {
    if (problem.service !== undefined) return [problem.service];
    if (problem.group !== undefined) return [];
    return this.owners.listServicesOf([...problem.nodeIds, ...this.listLostMembers(problem)]);
  }

  /**
   * Lists all lost members if the problem is the loss of a zone or of the whole cluster. The problem itself names only
   * ten members, which is not enough to find every team that is concerned.
   */
  private listLostMembers({ key, zone, closedAtUnixMs }: Problem): string[] {
    const isAreaLost = (zone !== undefined || key === 'cluster/silence') && closedAtUnixMs === undefined;
    if (!isAreaLost) return [];
    return this.directory.members
      .filter((member) => member.zone === (zone ?? member.zone))
      .filter(({ status }) => status === 'DOWN' || status === 'SUSPECT')
      .map(({ nodeId }) => nodeId);
  }

  private listTeams(key: string, problem: Problem): string[] {
    return this.owners.ofSubject(key, problem).flatMap(({ team }) => team ?? []);
  }
}

/**
 * Returns the key by which the problem's cause is routed, if any. A dependency has no such key, so its problem goes to
 * the teams of the services that call it.
 */
function listCauseSubjects({ key, service }: Problem): string[] {
  if (INFRASTRUCTURE.test(key) || key.startsWith('group/')) return [key];
  return service === undefined || key.startsWith('dependency/') ? [] : [buildServiceKey(service)];
}

/**
 * True if the problem is severe enough for the route. A receiver that has already got the problem
 * keeps it at any severity.
 */
const takesSeverity = (route: ReceiverRoute, problem: Problem, sent: NotificationLogEntry | undefined): boolean =>
  sent !== undefined || rankSeverity(problem.severity) >= rankSeverity(route.minSeverity);

/**
 * Lists the subjects that belong to the teams of a route. The subjects that were already sent to the receiver are
 * included, so that a service stays with its team after all its members have been forgotten.
 */
function listTeamSubjects(
  route: ReceiverRoute,
  teamsBySubject: ReadonlyMap<string, readonly string[]>,
  sent: NotificationLogEntry | undefined,
): string[] {
  const matching = [...teamsBySubject]
    .filter(([, teams]) => teams.some((team) => route.teams.includes(team)))
    .map(([key]) => key);
  return [...new Set([...matching, ...(sent?.subjects ?? [])])];
}

const buildSelection = (subjects: readonly string[], { minSeverity }: ReceiverRoute): Selected => ({
  subjects: subjects.slice(0, SUBJECTS_MAX),
  ...(isPage(minSeverity) && { takesOnlyPages: true }),
});

/**
 * Builds the selection for the default receivers. A failing receiver is reported as unreached only for the subjects
 * that no working receiver of a team has taken.
 */
function buildDefaultSelection(subjects: readonly string[], failing: readonly Unreached[]): Selected {
  const unreached = failing
    .map((receiver) => ({ ...receiver, subjects: receiver.subjects.filter((key) => subjects.includes(key)) }))
    .filter((receiver) => receiver.subjects.length > 0);
  return { subjects, ...(unreached.length > 0 && { unreached }) };
}
