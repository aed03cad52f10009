/**
 * Combines the spans of members into those of their service. A service is up while a member takes its requests and can
 * answer them. Without one it is down, also after an orderly shutdown, because its callers get no answer either way.
 * It is off once its last member has been forgotten.
 */
import type { Condition, Period } from '@muster/contracts';
import { type PossibleTaker, servingOf, standingKeyOf } from '@muster/membership';
import { lengthMs, overlapOf } from './coverage.js';
import { isForgetting, type Span, type StoredChange, takerIn } from './member-spans.js';

interface Edge {
  readonly atUnixMs: number;
  readonly by: 1 | -1;
  readonly span: Span;
}

/** A span of a service, with the kinds of members that serve in it. */
interface ServiceSpan extends Span {
  readonly servingKinds: readonly string[];
}

/** Members that are alike for routing. One example stands for all, so that the cost does not grow with the service. */
interface Kind extends PossibleTaker {
  readonly key: string;
  count: number;
}

/** `ofMembers` are the spans of one service. */
export function serviceSpans(ofMembers: readonly Span[]): ServiceSpan[] {
  return [...Map.groupBy(ofMembers, ({ change }) => change.source).values()].flatMap(sweep);
}

/** Makes a marked member `up` for the times in which it served its service as the last resort. Keeps the order. */
export function withLastResort(ofMembers: readonly Span[]): readonly Span[] {
  const isMarked = ({ condition, change }: Span): boolean => condition !== 'unknown' && change.marks.length > 0;
  const marked = new Set(ofMembers.filter(isMarked).map(({ change }) => change.service));
  if (marked.size === 0) return ofMembers;
  const served = new Map<string, Period[]>();
  for (const [service, own] of Map.groupBy(ofMembers, ({ change }) => change.service))
    for (const span of marked.has(service) ? serviceSpans(own) : [])
      for (const kind of span.servingKinds) {
        const key = `${service} ${span.change.source} ${kind}`;
        const periods = served.get(key) ?? [];
        served.set(key, periods);
        periods.push(span);
      }
  return ofMembers.flatMap((span) => {
    if (!isMarked(span)) return [span];
    const { service, source } = span.change;
    return upDuring(span, served.get(`${service} ${source} ${standingKeyOf(takerIn(span.change))}`) ?? []);
  });
}

/** `periods` are in order, and do not overlap. */
function upDuring(span: Span, periods: readonly Period[]): Span[] {
  const parts: Span[] = [];
  let fromUnixMs = span.fromUnixMs;
  for (const up of periods.map((period) => overlapOf(period, span)).filter((period) => lengthMs(period) > 0)) {
    if (fromUnixMs < up.fromUnixMs) parts.push({ ...span, fromUnixMs, toUnixMs: up.fromUnixMs });
    parts.push({ ...span, fromUnixMs: up.fromUnixMs, toUnixMs: up.toUnixMs, condition: 'up' });
    fromUnixMs = up.toUnixMs;
  }
  return parts.length === 0 || fromUnixMs < span.toUnixMs ? [...parts, { ...span, fromUnixMs }] : parts;
}

function sweep(ofMembers: readonly Span[]): ServiceSpan[] {
  const edges: Edge[] = [];
  for (const span of ofMembers) {
    edges.push({ atUnixMs: span.fromUnixMs, by: 1, span });
    if (span.toUnixMs !== Infinity) edges.push({ atUnixMs: span.toUnixMs, by: -1, span });
  }
  // At each moment, beginnings come last, so that the last edge has the change that decided the condition.
  edges.sort((one, other) => one.atUnixMs - other.atUnixMs || one.by - other.by);
  const present = new PresentMembers();
  const turns: Omit<ServiceSpan, 'toUnixMs'>[] = [];
  for (const [at, { atUnixMs, by, span }] of edges.entries()) {
    present.count(span, by);
    if (edges[at + 1]?.atUnixMs === atUnixMs) continue;
    const servingKinds = present.listServingKinds();
    const condition = servingKinds.length > 0 ? 'up' : present.conditionWithoutServing(span.change);
    turns.push({ fromUnixMs: atUnixMs, condition, change: span.change, servingKinds });
  }
  return turns.map((turn, at) => Object.assign(turn, { toUnixMs: turns[at + 1]?.fromUnixMs ?? Infinity }));
}

/** The members of one service at one moment. */
class PresentMembers {
  private readonly kinds = new Map<string, Kind>();
  private unknownCount = 0;
  /** Kept until the kinds change, because most changes of a large service leave them as they are. */
  private servingKinds: readonly string[] | null = null;

  count({ condition, change }: Span, by: 1 | -1): void {
    if (condition === 'unknown') this.unknownCount += by;
    else if (change.to !== 'LEFT' && change.standing?.isReplaced !== true && !isForgetting(change)) {
      const member = takerIn(change);
      const key = standingKeyOf(member);
      const kind = this.kinds.get(key) ?? { ...member, key, count: 0 };
      if (kind.count === 0 || kind.count + by === 0) this.servingKinds = null;
      kind.count += by;
      if (kind.count === 0) this.kinds.delete(key);
      else this.kinds.set(key, kind);
    }
  }

  listServingKinds(): readonly string[] {
    return (this.servingKinds ??= servingOf([...this.kinds.values()]).map(({ key }) => key));
  }

  conditionWithoutServing(latest: StoredChange): Condition {
    if (this.unknownCount > 0) return 'unknown';
    return this.kinds.size === 0 && isForgetting(latest) ? 'off' : 'down';
  }
}
