/**
 * This file decides whether other routes of a service have taken over the work that one route has lost, as when clients
 * move to `/v2`. It compares what each route has done since a snapshot with what that route usually does.
 */
import { sumBy } from './window.js';
import { computeMisfit } from '../learning/chance.js';
import { REPLACED, TAKEOVER, UNUSED } from '../policy/index.js';

export interface Sibling {
  /** Counts its good work since it was first seen. */
  readonly goodTotal: number;
  /** This is the time for which it has been watched. */
  readonly watchedMs: number;
  expectGood(ms: number): number;
}

export class Takeover {
  private readonly before: ReadonlyMap<Sibling, { readonly goodTotal: number; readonly perMs: number }>;

  /** `leadMs` is the time since the onset of the loss. A sibling that has begun shortly before that counts as new. */
  constructor(
    siblings: readonly Sibling[],
    private readonly atWatchedMs: number,
    leadMs: number,
  ) {
    const newForMs = leadMs + Math.min(2 * UNUSED.movedMs, (atWatchedMs - leadMs) / 2);
    const describe = (sibling: Sibling) => ({
      goodTotal: sibling.goodTotal,
      perMs: sibling.watchedMs <= newForMs ? 0 : sibling.expectGood(1),
    });
    this.before = new Map(siblings.map((sibling) => [sibling, describe(sibling)]));
  }

  /** Undefined until the snapshot is old enough to tell. `new` means that routes without earlier work have the work. */
  findTaker(siblings: readonly Sibling[], lostPerMs: number, watchedMs: number): 'new' | 'known' | 'none' | undefined {
    const ms = watchedMs - this.atWatchedMs;
    const lost = lostPerMs * ms;
    if (ms < TAKEOVER.ms || lost < TAKEOVER.count) return undefined;
    const changes = siblings.map((sibling) => {
      const { goodTotal = 0, perMs = 0 } = this.before.get(sibling) ?? {};
      return { good: sibling.goodTotal - goodTotal, expected: perMs * ms };
    });
    const gainOfNew = sumBy(changes, ({ good, expected }) => (expected < 1 ? good : 0));
    if (gainOfNew >= lost / 5) return 'new';
    // A quiet new route may have got only a few requests by chance, so more are awaited.
    if (gainOfNew > 0 && lost < 3 * TAKEOVER.count) return undefined;
    // A burst on a known route is no takeover, unless it is about as large as the loss.
    const hasTakenOver = ({ good, expected }: (typeof changes)[number]): boolean =>
      good - expected >= lost / 2 && good - expected <= 2 * lost && computeMisfit(good, expected) >= REPLACED.evidence;
    return changes.some(hasTakenOver) ? 'known' : 'none';
  }
}
