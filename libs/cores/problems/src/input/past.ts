/** What earlier evaluations have found. A new leader has only the open problems. */
import type { Problem } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { MARK_LASTS_MS, RECOVERY_MS } from '@muster/reports';
import type { Facts } from './facts.js';

/** `by`: the key of the problem. */
export type Harmed = ReadonlyMap<string, { readonly by: string; readonly atUnixMs: number }>;

/** What one evaluation hands to the next. */
export interface Memory {
  /** By any id: since when it has been seen in every evaluation. */
  readonly seenSince: ReadonlyMap<string, number>;
  /** By key: when its problem was last open. */
  readonly openAt: ReadonlyMap<string, number>;
  /** By key: when a problem has last harmed it. */
  readonly harmed: Harmed;
  /** By key: when a failure has last kept its work waiting. */
  readonly heldUp: Harmed;
}

export const NO_MEMORY: Memory = { seenSince: new Map(), openAt: new Map(), harmed: new Map(), heldUp: new Map() };

export const SLOW_FAULT = 'slow-';
export const ADDRESS_FAULT = 'address';
export const ABSENT_FAULT = 'no-traffic';

export const isSlowdown = ({ fault }: Problem): boolean => fault?.startsWith(SLOW_FAULT) === true;
export const keysOf = ({ key, affected = [] }: Problem): string[] => [key, ...affected.map((one) => one.key)];

/** The form in which the symptoms of a problem list a route. */
export const identifyRoute = (route: string): string => fnv1a(route).toString(36);

export class Past implements Memory {
  readonly problems: readonly Problem[];
  /** Keeping a problem open takes less evidence than opening it. */
  readonly open: ReadonlySet<string>;
  /** The keys that an open slowdown has or affects. */
  readonly slow: ReadonlySet<string>;
  readonly seenSince = new Map<string, number>();
  readonly openAt: Map<string, number>;
  readonly harmed: Map<string, { readonly by: string; readonly atUnixMs: number }>;
  readonly heldUp: Harmed;
  private readonly nowUnixMs: number;
  private readonly seenBefore: Memory['seenSince'];

  constructor({ nowUnixMs, reports }: Facts, problems: readonly Problem[], memory: Memory) {
    this.nowUnixMs = nowUnixMs;
    this.seenBefore = memory.seenSince;
    this.heldUp = memory.heldUp;
    this.problems = problems.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined);
    this.slow = new Set(this.problems.filter(isSlowdown).flatMap(keysOf));
    // The problem of a wrong address stands for the dependency there.
    const addresses = this.problems.flatMap(({ fault, service = '' }) =>
      fault === ADDRESS_FAULT ? [...(reports?.startsOf(service)?.newAddresses.keys() ?? [])] : [],
    );
    this.open = new Set([...this.problems.map(({ key }) => key), ...addresses.map((place) => `dependency/${place}`)]);
    this.openAt = new Map([...memory.openAt].filter(([, atUnixMs]) => this.agoMs(atUnixMs) < MARK_LASTS_MS));
    this.harmed = new Map([...memory.harmed].filter(([, { atUnixMs }]) => this.agoMs(atUnixMs) < RECOVERY_MS));
    for (const { key: by, affected = [] } of this.problems) {
      this.openAt.set(by, nowUnixMs);
      for (const { key, severity } of affected) if (severity) this.harmed.set(key, { by, atUnixMs: nowUnixMs });
    }
  }

  /** Whether the open problem of that key says that this route fails. */
  isReported(key: string, route: string): boolean {
    const { symptoms = [] } = this.problems.find((problem) => problem.key === key) ?? {};
    return symptoms.some(({ routeIds }) => routeIds?.includes(identifyRoute(route)));
  }

  /** Notes that something is seen now, and returns for how long it has been. */
  lastedMs(id: string): number {
    const sinceUnixMs = this.seenBefore.get(id) ?? this.nowUnixMs;
    this.seenSince.set(id, sinceUnixMs);
    return this.agoMs(sinceUnixMs);
  }

  /** The clock may have been set back. */
  agoMs(atUnixMs: number): number {
    return Math.abs(this.nowUnixMs - atUnixMs);
  }
}
