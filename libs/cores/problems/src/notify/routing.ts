/**
 * Which receivers get a problem. Its subjects are its cause and everything that it affects. Each subject goes to the
 * receivers of its team, or else to the default receivers. These also stand in for a team that cannot be reached.
 */
import type { Problem, ReceiverRoute } from '@muster/contracts';
import { teamsByService } from '@muster/explain';
import { type Facts, groupKey, nameIn, serviceKey } from '../input/facts.js';
import { isPage, rankOf } from '../severity/severity.js';
import { receiverOf } from '../state/log-name.js';
import { isSame, muteOf, type ProblemState } from '../state/problem-state.js';

export interface Routed {
  readonly name: string;
  /** Absent: a default receiver. */
  readonly route?: ReceiverRoute | undefined;
  /** Present while it keeps failing: why, and the keys of the problems whose notifications wait for it. */
  readonly failure?: { readonly fault: string; readonly keys: ReadonlySet<string> } | undefined;
}

/** A team's receiver for which the default stands in. */
export interface Unreached {
  readonly receiver: string;
  readonly fault: string;
  readonly subjects: readonly string[];
}

export interface Selected {
  /** The keys of the subjects for which a receiver gets a problem. Empty: the problem is not for it. */
  readonly subjects: readonly string[];
  readonly unreached?: readonly Unreached[];
  /** The receiver takes no warnings, so it gets a closing when the problem is no longer critical. */
  readonly takesOnlyPages?: true;
}

export type Selection = (problem: Problem) => Selected;

type Directory = Pick<Facts, 'members' | 'groups' | 'nowUnixMs'>;

/** These causes belong to no team, so the default receivers get them even if all who suffer have one. */
const INFRASTRUCTURE = /^(?:zone|host|kafka|cluster)\//;

/** Subjects that the log keeps for one receiver and problem. More than a problem lists as affected. */
const SUBJECTS_MAX = 200;

/** Valid for one moment: it caches its answers. */
export class Routing {
  private readonly teams: ReadonlyMap<string, string>;
  private readonly services: ReadonlyMap<string, string>;
  private readonly selections = new Map<string, ReadonlyMap<string, Selected>>();

  constructor(
    private readonly receivers: readonly Routed[],
    private readonly state: Pick<ProblemState, 'told' | 'mutes'>,
    private readonly directory: Directory,
  ) {
    this.teams = teamsByService(directory.members);
    this.services = new Map(directory.members.map(({ nodeId, service }) => [nodeId, service]));
  }

  select(receiver: string, problem: Problem): Selected {
    const selections = this.selections.get(problem.key) ?? this.distribute(problem);
    this.selections.set(problem.key, selections);
    return selections.get(receiver) ?? { subjects: [] };
  }

  private distribute(problem: Problem): Map<string, Selected> {
    const known = this.subjectsOf(problem);
    // A problem without subjects goes to the default, unless a team already has it.
    const subjects = known.length === 0 ? [problem.key] : known;
    const teams = new Map(subjects.map((key) => [key, this.teamsOf(key, problem)]));
    const log = this.state.told.filter((entry) => isSame(entry, problem));
    const selections = new Map<string, Selected>();
    const unclaimed = new Set(subjects);
    const failing: Unreached[] = [];
    for (const { name, route, failure } of this.receivers) {
      const sent = log.find((entry) => receiverOf(entry) === name);
      if (route === undefined || (sent === undefined && rankOf(problem.severity) < rankOf(route.minSeverity))) continue;
      const limit = isPage(route.minSeverity) && { takesOnlyPages: true as const };
      if (route.teams.length === 0) {
        selections.set(name, { subjects: subjects.slice(0, SUBJECTS_MAX), ...limit });
        continue;
      }
      // A subject stays with the team that was notified of it, also after its last member is forgotten.
      const matching = subjects.filter((key) => teams.get(key)?.some((team) => route.teams.includes(team)));
      const own = [...new Set([...matching, ...(sent?.subjects ?? [])])];
      selections.set(name, { subjects: own.slice(0, SUBJECTS_MAX), ...limit });
      const claimed = sent !== undefined && known.length === 0 ? subjects : own;
      if (failure?.keys.has(problem.key)) failing.push({ receiver: name, fault: failure.fault, subjects: claimed });
      else for (const key of claimed) unclaimed.delete(key);
    }
    const ofDefault = standingIn([...unclaimed].slice(0, SUBJECTS_MAX), failing);
    for (const { name, route } of this.receivers) if (route === undefined) selections.set(name, ofDefault);
    return selections;
  }

  /** A dependency has no team, so only its callers are subjects. */
  private subjectsOf(problem: Problem): string[] {
    const { key, service, affected = [] } = problem;
    const isOwned = service !== undefined && !key.startsWith('dependency/');
    const cause = INFRASTRUCTURE.test(key) || key.startsWith('group/') ? [key] : isOwned ? [serviceKey(service)] : [];
    const others = [...affected.map((one) => one.key), ...this.servicesOf(problem).map(serviceKey)].filter(
      (one) => muteOf(this.state, one, this.directory.nowUnixMs) === undefined,
    );
    return [...new Set([...cause, ...others])];
  }

  /** The services of the problem's own members. A problem names only ten members, and a zone has more. */
  private servicesOf({ key, service, group, zone, nodeIds, closedAtUnixMs }: Problem): string[] {
    if (service !== undefined) return [service];
    if (group !== undefined) return [];
    const isAreaLost = (zone !== undefined || key === 'cluster/silence') && closedAtUnixMs === undefined;
    const lost = (isAreaLost ? this.directory.members : []).filter(
      (member) => member.zone === (zone ?? member.zone) && (member.status === 'DOWN' || member.status === 'SUSPECT'),
    );
    const all = [...nodeIds, ...lost.map(({ nodeId }) => nodeId)];
    return [...new Set(all.flatMap((nodeId) => this.services.get(nodeId) ?? []))];
  }

  /** A consumer group belongs to the teams of its consumers. */
  private teamsOf(key: string, problem: Problem): string[] {
    const teamOf = (service = ''): string | [] => this.teams.get(service) ?? [];
    if (key.startsWith('service/')) return [nameIn(key)].flatMap(teamOf);
    if (!key.startsWith('group/')) return [];
    const consumers = (this.directory.groups ?? []).flatMap((group) => (groupKey(group) === key ? group.members : []));
    const named = key === problem.key ? problem.nodeIds : [];
    return [...consumers, ...named].flatMap((nodeId) => teamOf(this.services.get(nodeId)));
  }
}

/** A receiver that fails is left out if others of its team have all its subjects. */
function standingIn(subjects: readonly string[], failing: readonly Unreached[]): Selected {
  const unreached = failing
    .map((one) => ({ ...one, subjects: one.subjects.filter((key) => subjects.includes(key)) }))
    .filter((one) => one.subjects.length > 0);
  return { subjects, ...(unreached.length > 0 && { unreached }) };
}
