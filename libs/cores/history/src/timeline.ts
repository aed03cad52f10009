/** Cuts the spans of one member or service to the known parts of a period, and fills the rest. */
import type { Condition, Period } from '@muster/contracts';
import { contains, lengthMs, overlapOf, type SeenTerm } from './coverage.js';
import type { Span, StoredChange } from './member-spans.js';

export interface Stretch extends Period {
  readonly condition: Condition;
  /** The change that led to it; null where there is none. */
  readonly cause: StoredChange | null;
  /** True if the condition began earlier: before the period, or before a time that is unknown. */
  readonly isContinued: boolean;
}

/** The stretches cover the period exactly, and neighbours differ in their condition. */
export function timelineOf(spans: readonly Span[], coverage: readonly SeenTerm[], period: Period): Stretch[] {
  const timeline: Stretch[] = [];
  const add = (stretch: Stretch): void => {
    const last = timeline.at(-1);
    if (last?.condition === stretch.condition) timeline[timeline.length - 1] = { ...last, toUnixMs: stretch.toUnixMs };
    else timeline.push(stretch);
  };
  const fill = (condition: Condition, toUnixMs: number): void => {
    const fromUnixMs = timeline.at(-1)?.toUnixMs ?? period.fromUnixMs;
    if (fromUnixMs < toUnixMs) add({ fromUnixMs, toUnixMs, condition, cause: null, isContinued: false });
  };
  for (const known of coverage) {
    fill('unknown', known.fromUnixMs);
    let before: Condition | null = null;
    for (const span of spans) {
      if (span.change.source !== known.source) continue;
      // The last thing that a group agrees on before it loses its quorum is often the failure that costs it the quorum.
      const isLastSeen =
        span.condition === 'down' && span.fromUnixMs === known.toUnixMs && contains(period, known.toUnixMs);
      if (isIn(known, span) || isLastSeen) {
        const { fromUnixMs, toUnixMs } = overlapOf(span, known);
        const isContinued = span.fromUnixMs < fromUnixMs || span.condition === before || isRestoredDown(span);
        fill('off', fromUnixMs);
        add({ fromUnixMs, toUnixMs, condition: span.condition, cause: span.change, isContinued });
      }
      before = span.condition;
    }
    fill('off', known.toUnixMs);
  }
  fill('unknown', period.toUnixMs);
  return timeline;
}

/** Only a restore adds a member that is down already. Its failure was counted when it happened. */
const isRestoredDown = ({ change: { from, to, isSnapshot } }: Span): boolean =>
  from === null && !isSnapshot && (to === 'DOWN' || to === 'SUSPECT');

/** Whether a span, which may have no length, lies partly in the period. */
export const isIn = (period: Period, span: Period): boolean =>
  contains(period, span.fromUnixMs) || lengthMs(overlapOf(span, period)) > 0;
