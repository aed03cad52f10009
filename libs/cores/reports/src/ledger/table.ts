/**
 * This file holds the one test for lost work, and the table that it reads. A row says how much work must be lost, which
 * share that must be, and for how long, given the form of the loss and the evidence for it. Weaker evidence takes longer.
 */
import type { Form } from './loss.js';

export type Evidence =
  /** Members count it in their last 10 s. */
  | 'window'
  /** The same, in every window for some time. */
  | 'lasting'
  /** The same, for calls that are overdue. */
  | 'overdue'
  /** The same, while a problem is open. The row is lower, so that a share near the limit does not come and go. */
  | 'reported'
  /** No work has succeeded since the first failure. */
  | 'streak'
  /** The same, for work that is retried at once, which inflates its count. */
  | 'retried'
  /** Good work has fallen by about as much as is lost. */
  | 'replaced'
  /** The same for a whole service, where a dip in the traffic beside a scanner looks alike for longer. */
  | 'spread'
  /** Nearly all good work is gone. */
  | 'vanished'
  /** The same, but only a few clients are hurt. They may be proxies, or may be refused on purpose. */
  | 'few-clients'
  /** More clients lose than chance explains. The row counts clients, and not their work. */
  | 'clients'
  /** The series has lost clearly more since the onset than it ever did, at any pace. The row counts who is hurt. */
  | 'hurt'
  /** The series hardly ever loses work in this way. */
  | 'new'
  /** The share is higher than chance explains. */
  | 'share';

export interface Measure {
  readonly evidence: Evidence;
  readonly count: number;
  readonly share: number;
  readonly ms: number;
}

type Row = readonly [evidence: Evidence, count: number, share: number, ms: number];

/**
 * Fewer than 20 refusals may be the mistakes of a few users, and a loss below 8% cannot be told from the drift of the
 * traffic. Fewer than five clients meet a dead link together every day on real traffic.
 */
const TABLE: Readonly<Record<Form, readonly Row[]>> = {
  failed: [
    ['window', 10, 0.2, 0],
    ['lasting', 3, 0.2, 20_000],
    // Hanging calls are rarer than errors, and an agent has waited 5 s for each.
    ['overdue', 5, 0.2, 0],
    ['reported', 3, 0.1, 0],
    // A restart or one broken connection fails several calls at the same moment, so a streak must last.
    ['streak', 5, 1, 4000],
    ['streak', 3, 1, 20_000],
    ['retried', 3, 1, 20_000],
    // These two rows are no higher than those of refusals, so that a loss is not sent later as 500s than as 404s.
    ['clients', 4, 0.02, 30_000],
    ['replaced', 20, 0.08, 55_000],
    // A restart or a failover ends sooner.
    ['hurt', 10, 0.1, 20_000],
    // The share of an error that is always there drifts, so its rise must last for minutes.
    ['share', 0, 0.02, 240_000],
  ],
  rejected: [
    // It takes less than this time to renew a token or to reload a proxy.
    ['vanished', 20, 0.75, 15_000],
    ['clients', 5, 0.02, 30_000],
    ['hurt', 10, 0.1, 20_000],
    ['replaced', 20, 0.2, 30_000],
    ['replaced', 20, 0.08, 55_000],
    ['spread', 20, 0.08, 55_000],
    // A client that retries gives up within this time.
    ['few-clients', 20, 0.75, 180_000],
  ],
  // A reconnect or a cold start ends sooner.
  caught: [['share', 10, 0.5, 20_000]],
  'dead-letters': [
    ['replaced', 20, 0.2, 30_000],
    ['hurt', 10, 0.1, 20_000],
    ['new', 20, 0.08, 55_000],
    ['share', 0, 0.02, 240_000],
  ],
  // A rebalance or a rolling restart ends sooner.
  dry: [['vanished', 0, 0.75, 42_000]],
  // Any other trouble that has stopped the demand shows sooner. Monitors still send a tenth when nobody else does.
  unused: [['vanished', 0, 0.9, 75_000]],
  absent: [['vanished', 0, 0.9, 20_000]],
};

/** True if so much lost work is enough for a problem. */
export const isLoss = (form: Form, measure: Measure): boolean =>
  TABLE[form].some(
    ([evidence, count, share, ms]) =>
      evidence === measure.evidence && measure.count >= count && measure.share >= share && measure.ms >= ms,
  );

/** Returns the lowest count, share and time that any row for this evidence asks for. */
export function findLeast(form: Form, evidence: Evidence): Omit<Measure, 'evidence'> {
  const rows = TABLE[form].filter((row) => row[0] === evidence);
  const findLeastIn = (column: 1 | 2 | 3): number => Math.min(...rows.map((row) => row[column]));
  return { count: findLeastIn(1), share: findLeastIn(2), ms: findLeastIn(3) };
}

/** So many failures in one window are a problem at once. */
export const MANY_FAILURES = findLeast('failed', 'window');
/** From this share on, nearly all work of a series is lost. */
export const NEARLY_ALL = findLeast('rejected', 'vanished').share;
