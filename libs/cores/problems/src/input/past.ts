/**
 * Holds what earlier evaluations have found: the verdicts of the open problems, and a memory of recent harm.
 *
 * The memory is not replicated, so a new leader starts with the open problems alone.
 */
import type { Affected, Problem, ProblemSymptom } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { LAST_FAILURE_MS, RECENT_MS, RECOVERY_MS, SETTLING_MS } from '@muster/reports';
import type { Facts } from './facts.js';
import { ADDRESS_FAULT, SLOW_FAULT } from './fault.js';

type Sentences = 'title' | 'reason' | 'advice' | 'impact' | 'earlier' | 'timeline';

export type AffectedVerdict = Pick<Affected, 'key' | 'through' | 'severity'>;

/**
 * This is a problem without its title, reason and other texts. Rules get earlier problems in this form, so that no
 * rewording can change what a rule decides.
 */
export interface JudgedProblem extends Omit<Problem, Sentences | 'symptoms' | 'affected'> {
  readonly symptoms?: readonly Omit<ProblemSymptom, 'title'>[] | undefined;
  readonly affected?: readonly AffectedVerdict[] | undefined;
}

export interface LastHarm {
  /** Holds the key of the problem that did the harm. */
  readonly by: string;
  readonly atUnixMs: number;
}

export interface LastExplanation {
  readonly atUnixMs: number;
  /** True once later evaluations have found no cause for the failures any more. */
  readonly hasEnded: boolean;
}

/** Names the series of a route, or of the calls to a target. */
export interface SeriesName {
  readonly service: string;
  readonly name: string;
}

/** Holds what one evaluation hands to the next. */
export interface Memory {
  /**
   * Maps the id of an observation, such as a failing route, to the time since which it has been made without a break.
   */
  readonly seenSince: ReadonlyMap<string, number>;
  /** Maps the key of a problem to the last time at which that problem was open. */
  readonly openAt: ReadonlyMap<string, number>;
  /** Maps the key of a service, group or server to the last time at which a problem harmed it. */
  readonly harmed: ReadonlyMap<string, LastHarm>;
  /** Maps the key of a service to the last time at which a failure kept its requests, messages or jobs waiting. */
  readonly heldUp: ReadonlyMap<string, LastHarm>;
  /** Maps the id of a route to the last time at which a problem explained its failures. */
  readonly explained: ReadonlyMap<string, LastExplanation>;
  /** Maps the key of an open problem to the series that have failed at its cause, and would show its repair first. */
  readonly failedAtCause: ReadonlyMap<string, readonly SeriesName[]>;
  /** Holds the keys of the open problems that have been critical while none of their members was down. */
  readonly paged: ReadonlySet<string>;
}

export const NO_MEMORY: Memory = {
  seenSince: new Map(),
  openAt: new Map(),
  harmed: new Map(),
  heldUp: new Map(),
  explained: new Map(),
  failedAtCause: new Map(),
  paged: new Set(),
};

export const identifyRoute = ({ key, route }: { readonly key: string; readonly route: string }): string =>
  `${key} ${route}`;

export const isSlowdown = ({ fault }: JudgedProblem): boolean => fault?.startsWith(SLOW_FAULT) === true;

/** Lists the key of a problem, and the keys of the services and groups that the problem affects. */
export const listConcernedKeys = ({ key, affected = [] }: JudgedProblem): string[] => [
  key,
  ...affected.map((entry) => entry.key),
];

/** Returns the short hash under which a problem lists a route or a symptom. Stored problems and silences hold these. */
export const hashId = (identity: string): string => fnv1a(identity).toString(36);

export class Past implements Memory {
  /** Holds the open problems, without those that already have a closing time. */
  readonly problems: readonly JudgedProblem[];
  /** Holds the keys of the open problems. Rules ask for less evidence to keep a problem open than to open it. */
  readonly open: ReadonlySet<string>;
  /** Holds the keys of the open slowdowns, and of everything that those slowdowns affect. */
  readonly slow: ReadonlySet<string>;
  readonly seenSince = new Map<string, number>();
  readonly openAt: Map<string, number>;
  readonly harmed: Map<string, LastHarm>;
  readonly heldUp: Memory['heldUp'];
  readonly explained: Memory['explained'];
  readonly failedAtCause: Memory['failedAtCause'];
  readonly paged: Memory['paged'];
  /** Holds the observations of the previous evaluation. */
  readonly seenBefore: Memory['seenSince'];
  private readonly nowUnixMs: number;

  constructor(facts: Facts, problems: readonly JudgedProblem[], memory: Memory) {
    const { nowUnixMs } = facts;
    this.nowUnixMs = nowUnixMs;
    this.seenBefore = memory.seenSince;
    this.heldUp = memory.heldUp;
    this.problems = problems.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined);
    this.slow = new Set(this.problems.filter(isSlowdown).flatMap(listConcernedKeys));
    this.open = new Set([
      ...this.problems.map(({ key }) => key),
      ...this.problems.flatMap((problem) => listWrongAddressKeys(problem, facts)),
    ]);
    this.failedAtCause = new Map([...memory.failedAtCause].filter(([key]) => this.open.has(key)));
    this.paged = new Set([...memory.paged].filter((key) => this.open.has(key)));
    this.openAt = new Map([...memory.openAt].filter(([, atUnixMs]) => this.agoMs(atUnixMs) < RECENT_MS));
    this.harmed = new Map([...memory.harmed].filter(([, { atUnixMs }]) => this.agoMs(atUnixMs) < RECOVERY_MS));
    this.explained = new Map(
      [...memory.explained].filter(([, { atUnixMs }]) => this.agoMs(atUnixMs) < LAST_FAILURE_MS.until),
    );
    for (const problem of this.problems) {
      this.openAt.set(problem.key, nowUnixMs);
      for (const { key, severity } of problem.affected ?? [])
        if (severity) this.harmed.set(key, { by: problem.key, atUnixMs: nowUnixMs });
    }
  }

  /** Returns true if the open problem with this key already lists the route as failing. */
  isReported(key: string, route: string): boolean {
    const { symptoms = [] } = this.findProblem(key) ?? {};
    return symptoms.some(({ routeIds }) => routeIds?.includes(hashId(route)));
  }

  /** True if a problem has explained the route's last failure, which was that long ago, and its cause has ended since. */
  isRepaired(key: string, route: string, failureAgoMs: number): boolean {
    const last = this.explained.get(identifyRoute({ key, route }));
    // A report is some seconds old, so its last failure seems later than it was.
    return last?.hasEnded === true && failureAgoMs + SETTLING_MS >= this.agoMs(last.atUnixMs);
  }

  findProblem(key: string): JudgedProblem | undefined {
    return this.problems.find((problem) => problem.key === key);
  }

  /**
   * Records that this evaluation has made an observation, such as a failing route. Returns for how long that
   * observation has been made without a break.
   */
  measureLastingMs(id: string): number {
    const sinceUnixMs = this.seenBefore.get(id) ?? this.nowUnixMs;
    this.seenSince.set(id, sinceUnixMs);
    return this.agoMs(sinceUnixMs);
  }

  /** Returns the absolute difference between now and a past time, which may lie ahead if the clock was set back. */
  agoMs(atUnixMs: number): number {
    return Math.abs(this.nowUnixMs - atUnixMs);
  }
}

/**
 * Lists the keys of the servers that a service with a wrong address tries to call. These servers are judged as if they
 * had an open problem too, so that the service's problem stays open while no call is made.
 */
function listWrongAddressKeys({ fault, service = '' }: JudgedProblem, { reports }: Facts): string[] {
  if (fault !== ADDRESS_FAULT) return [];
  return Array.from(reports?.findStarts(service)?.newAddresses.keys() ?? [], (place) => `dependency/${place}`);
}
