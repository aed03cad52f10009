/**
 * The index for blocking queries (`X-Consul-Index`), for all members and for each service.
 *
 * It is the log index times a million, so clients can switch gateways. Weights are not in the log: each gateway counts
 * their changes in the lower digits, and that count does not carry over to another gateway.
 */
import type { Instance } from '../instance.js';

const STEP = 1_000_000;
/** Smallest weight change that wakes blocking queries. Scores move with every beat. */
const WEIGHT_CHANGE = 10;

interface Published {
  readonly print: string;
  readonly weights: ReadonlyMap<string, number>;
  readonly index: number;
}

export class Changes {
  private readonly services = new Map<string, Published>();
  private latest = 1;
  /** The index of services without instances. */
  private goneAt = 1;

  /** Records all instances, sorted by service, as of `logIndex`. */
  note(instances: readonly Instance[], logIndex: number): void {
    const index = this.next(logIndex);
    const found = new Map<string, Instance[]>();
    for (const instance of instances) {
      const of = found.get(instance.member.service);
      if (of === undefined) found.set(instance.member.service, [instance]);
      else of.push(instance);
    }
    for (const [service, all] of found) {
      const published = this.services.get(service);
      const print = JSON.stringify(all.map(printOf));
      if (published?.print === print && !all.some((one) => isReweighted(one, published))) continue;
      this.services.set(service, { print, weights: new Map(all.map((one) => [one.member.nodeId, one.weight])), index });
      this.latest = index;
    }
    for (const service of this.services.keys())
      if (!found.has(service)) {
        this.services.delete(service);
        this.goneAt = this.latest = index;
      }
  }

  /** The index of a service, or of all members for null. >= 1. */
  of(service: string | null): number {
    return service === null ? this.latest : (this.services.get(service)?.index ?? this.goneAt);
  }

  /** The next index. If the log went backwards, all indexes are reset. */
  private next(logIndex: number): number {
    const base = logIndex * STEP;
    const isAnew = base + STEP <= this.latest;
    if (!isAnew) return Math.max(base, this.latest + 1);
    this.services.clear();
    this.goneAt = this.latest = Math.max(1, base);
    return this.latest;
  }
}

/** A fingerprint of the agreed fields and the health derived from them. */
const printOf = ({ member, health }: Instance): readonly unknown[] => [
  member.nodeId,
  member.incarnation,
  member.index,
  member.status,
  member.marks,
  member.failing,
  member.zone,
  member.httpUrl,
  member.tags,
  health,
];

const isReweighted = ({ member, weight }: Instance, published: Published): boolean =>
  Math.abs((published.weights.get(member.nodeId) ?? weight) - weight) >= WEIGHT_CHANGE;
