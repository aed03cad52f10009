/**
 * This file decides whether the work of a series is absent. It serves routes, topics and whole services alike. Its
 * caller says how much work it expects, and whether something harmless explains that the work is missing.
 */
import { WINDOW_MS } from '../failing.js';
import { hasVanished, isFarBelow } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import { HANDFUL } from '../policy.js';
import type { Loss } from './loss.js';

/** Counts the work that has come in `ms` milliseconds, and the work that was expected. */
export type Arrivals = Record<'ms' | 'good' | 'expected', number>;

export interface AbsenceRules {
  /** A gap lasts while less than this share of the expected work comes. */
  readonly share: number;
  /** A shorter gap is not judged. */
  readonly lastingMs: number;
  readonly acceptedAfterMs?: number;
  /** Judges a gap that is long enough, and that chance cannot explain. Without this function, such a gap is trouble. */
  readonly judge?: (gap: Readonly<Arrivals>) => Finding;
}

const createArrivals = (): Arrivals => ({ ms: 0, good: 0, expected: 0 });

export class Absence {
  /** The gap covers the time since the work last came at about its expected rate. */
  readonly gap = createArrivals();
  private readonly cycle = new LifeCycle();
  /** While the absence is open, these counts cover the time since it was last checked whether the work is back. */
  private latest: Arrivals | undefined;

  get isOpen(): boolean {
    return this.cycle.isOpen;
  }

  get loss(): Loss {
    const { ms, good, expected } = this.gap;
    const share = expected === 0 ? 0 : Math.max(0, 1 - good / expected);
    return { sinceMs: ms, good, expected, share, isLasting: this.isOpen };
  }

  advance(step: Readonly<Arrivals>, rules: AbsenceRules): Action {
    addFading(this.gap, step);
    const finding = this.isOpen ? this.checkReturn(step) : this.judgeGap(rules);
    return this.conclude(finding, step.ms, rules.acceptedAfterMs);
  }

  /** Ends the gap, because the caller has found another explanation for it. */
  drop(): void {
    this.conclude('explained', 0);
  }

  private conclude(finding: Finding, ms: number, acceptedAfterMs?: number): Action {
    const action = this.cycle.advance(finding, ms, acceptedAfterMs);
    if (action === 'hold') return action;
    this.gap.ms = this.gap.good = this.gap.expected = 0;
    this.latest = undefined;
    return action;
  }

  private judgeGap({ share, lastingMs, judge }: AbsenceRules): Finding {
    const { gap } = this;
    if (gap.good >= share * gap.expected) return 'usual';
    if (gap.ms < lastingMs || !hasVanished(gap.good, gap.expected)) return 'doubtful';
    return judge?.(gap) ?? 'trouble';
  }

  /** A pause in the demand is no repair, so only work that has come back ends the absence. */
  private checkReturn(step: Readonly<Arrivals>): Finding {
    const latest = (this.latest ??= createArrivals());
    addFading(latest, step);
    if (latest.ms < WINDOW_MS || Math.max(latest.good, latest.expected) < HANDFUL) return 'doubtful';
    const isBack = !isFarBelow(latest.good, latest.expected);
    if (isBack && latest.good < HANDFUL) return 'doubtful';
    this.latest = undefined;
    return isBack ? 'usual' : 'trouble';
  }
}
