/**
 * This file follows every consumer group in which members report their partitions. Only the leader does that, because
 * it takes the membership to tell a process that has ended from one whose heartbeats are lost.
 */
import type { Refuse } from '@muster/explain';
import { DEPARTURE_MS_MIN, VACANT } from '../policy/partitions.js';
import type { Holder } from './census.js';
import { type Gap, GroupCoverage } from './group-coverage.js';
import type { Seats } from './seats.js';

/** A coordinator follows this many groups. */
const GROUPS_MAX = 2000;

/** A process that is not known to have ended. */
export interface LivingProcess extends Pick<Holder, 'nodeId' | 'incarnation' | 'service'> {
  readonly servesHttp: boolean;
  /** The field is undefined if the process has never reported its consumers. */
  readonly seats: Seats | undefined;
}

/** A service may have servers and workers, of which only one kind consumes. */
type Kind = Pick<LivingProcess, 'service' | 'servesHttp'>;

const identifyKind = ({ service, servesHttp }: Kind): string => `${service} ${servesHttp}`;

export interface CoverageFacts {
  readonly processes: readonly LivingProcess[];
  /** Lists the processes that have ended without ever reporting their consumers. */
  readonly unreportedEnds: readonly (Kind & { readonly agoMs: number })[];
  /** Lists the groups with the nodes whose checks say that they consume there, as agents of all releases do. */
  readonly groups: readonly { readonly group: string; readonly members: readonly string[] }[];
  /** Maps each group that has an open problem about its partitions to the age of that problem. */
  readonly openForMs: ReadonlyMap<string, number>;
}

export type CoverageView = Pick<Coverage, 'listGaps' | 'isUnjudged' | 'findAcceptedAtMs'>;

/** Time counts only while it is observed, so a pause of the coordinator makes no gap last. */
const STEP_MS_MAX = 10_000;

export class Coverage {
  private readonly groups = new Map<string, GroupCoverage>();
  private advancedAtMs: number | undefined;
  private watchedMs = 0;

  constructor(private readonly refuse: Refuse = () => undefined) {}

  advance(facts: CoverageFacts, nowMs: number): void {
    const ms = Math.min(STEP_MS_MAX, nowMs - (this.advancedAtMs ?? nowMs - 1));
    if (ms <= 0) return;
    this.advancedAtMs = nowMs;
    this.watchedMs += ms;
    const holdersByGroup = this.collectHolders(facts);
    for (const [id, coverage] of this.groups) {
      const holders = holdersByGroup.get(id) ?? [];
      coverage.advance(holders, () => mayHaveOtherHolder(holders, facts, nowMs), ms, nowMs);
      if (coverage.vacantMs >= VACANT.keptMs) this.groups.delete(id);
    }
  }

  listGaps(): Gap[] {
    return [...this.groups.values()].flatMap((coverage) => coverage.readGap() ?? []);
  }

  /** True if it is too early to say that the members of a group with this name hold their partitions again. */
  isUnjudged(group: string): boolean {
    const namesakes = this.listNamesakes(group);
    return namesakes.length === 0 ? this.watchedMs < VACANT.openMs : namesakes.some(({ isOpen }) => isOpen);
  }

  findAcceptedAtMs(group: string): number {
    return Math.max(...this.listNamesakes(group).map(({ acceptedAtMs }) => acceptedAtMs));
  }

  private listNamesakes(name: string): GroupCoverage[] {
    return [...this.groups.values()].filter(({ group }) => group === name);
  }

  private collectHolders({ processes, openForMs }: CoverageFacts): Map<string, (Holder & LivingProcess)[]> {
    const holdersByGroup = new Map<string, (Holder & LivingProcess)[]>();
    for (const living of processes) {
      const { seats } = living;
      if (seats === undefined) continue;
      for (const [id, seat] of seats.byGroup) {
        if (!holdersByGroup.has(id)) holdersByGroup.set(id, []);
        holdersByGroup.get(id)?.push({ ...living, seats, seat });
        if (this.groups.has(id)) continue;
        if (!this.makeRoom()) {
          this.refuse('groups', living.service);
          continue;
        }
        const isOfEarlierLeader = this.watchedMs < VACANT.openMs;
        const inheritedMs = isOfEarlierLeader ? openForMs.get(seat.group) : undefined;
        const { service } = living;
        this.groups.set(id, new GroupCoverage(seat.group, inheritedMs, () => this.refuse('topics-of-group', service)));
      }
    }
    return holdersByGroup;
  }

  /** At the limit, a group without members makes room. Programs that take a new group id at each start leave many. */
  private makeRoom(): boolean {
    if (this.groups.size < GROUPS_MAX) return true;
    for (const [id, { vacantMs }] of this.groups) if (vacantMs > 0) return this.groups.delete(id);
    return false;
  }
}

/**
 * True if some process could be in the group without being one of its holders. That is a process which
 * - says so in a check and reports no assignment there, as an older agent does,
 * - has a seat in a group of that name, while its Kafka or that of the holders is unknown,
 * - is of the same service and kind as a holder, and has not said lately what it consumes, or
 * - was such a process, and has ended so recently that Kafka may still keep its place.
 */
function mayHaveOtherHolder(
  holders: readonly (Holder & LivingProcess)[],
  facts: CoverageFacts,
  nowMs: number,
): boolean {
  const { group, kafka } = (holders[0] as Holder).seat;
  const checking = new Set(facts.groups.flatMap((known) => (known.group === group ? known.members : [])));
  const kinds = new Set(holders.map(identifyKind));
  const keptMs = Math.max(DEPARTURE_MS_MIN, ...holders.map(({ seat }) => seat.sessionMs));
  if (facts.unreportedEnds.some((end) => end.agoMs < keptMs && kinds.has(identifyKind(end)))) return true;
  return facts.processes.some((living) => {
    const { nodeId, seats } = living;
    const namesakes = [...(seats?.byGroup.values() ?? [])].filter((seat) => seat.group === group);
    if (namesakes.length > 0) return namesakes.some((seat) => (seat.kafka === undefined) !== (kafka === undefined));
    const isSilent = seats === undefined || nowMs > seats.freshUntilMs;
    return checking.has(nodeId) || (isSilent && kinds.has(identifyKind(living)));
  });
}
