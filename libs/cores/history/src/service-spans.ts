/**
 * Combines the spans of members into those of their service. A service is up while any member is. Without one it is
 * down, also after an orderly shutdown, because its callers get no answer either way.
 */
import type { Condition } from '@muster/contracts';
import type { Span, StoredChange } from './member-spans.js';

interface Edge {
  readonly atUnixMs: number;
  readonly by: 1 | -1;
  readonly span: Span;
}

export function serviceSpans(ofMembers: readonly Span[]): Span[] {
  return [...Map.groupBy(ofMembers, ({ change }) => change.source).values()].flatMap(sweep);
}

function sweep(ofMembers: readonly Span[]): Span[] {
  const edges: Edge[] = [];
  for (const span of ofMembers) {
    edges.push({ atUnixMs: span.fromUnixMs, by: 1, span });
    if (span.toUnixMs !== Infinity) edges.push({ atUnixMs: span.toUnixMs, by: -1, span });
  }
  // At each moment, beginnings come last, so that the last edge has the change that decided the condition.
  edges.sort((one, other) => one.atUnixMs - other.atUnixMs || one.by - other.by);
  const counts: Record<Condition, number> = { up: 0, down: 0, off: 0, unknown: 0 };
  const turns: { fromUnixMs: number; condition: Condition; change: StoredChange }[] = [];
  for (const [at, { atUnixMs, by, span }] of edges.entries()) {
    counts[span.condition] += by;
    if (edges[at + 1]?.atUnixMs === atUnixMs) continue;
    const condition = counts.up > 0 ? 'up' : counts.unknown > 0 ? 'unknown' : 'down';
    turns.push({ fromUnixMs: atUnixMs, condition, change: span.change });
  }
  return turns.map(({ fromUnixMs, condition, change }, at) => ({
    fromUnixMs,
    toUnixMs: turns[at + 1]?.fromUnixMs ?? Infinity,
    condition,
    change,
  }));
}
