/**
 * This file decides whether the work of a series is absent. It serves routes, topics and whole services alike. Its
 * caller says how much work it expects, and whether something harmless explains that the work is missing.
 */
import { WINDOW_MS } from './window.js';
import { hasVanished, isFarBelow } from '../learning/chance.js';
import { addFading } from '../learning/fading-sum.js';
import { type Action, type Finding, LifeCycle } from '../learning/life-cycle.js';
import { HANDFUL } from '../policy/index.js';
import type { Form, Loss } from './loss.js';
import { findLeast, isLoss } from './table.js';

/** Counts the work that has come in `ms` milliseconds, and the work that was expected. */
export type Arrivals = Record<'ms' | 'good' | 'expected', number>;

export interface AbsenceRules {
  /** The table's row for this form says how much work must be missing, and for how long. */
  readonly form: Form;
  readonly acceptedAfterMs?: number;
  /** This many pieces of work come together, so chance decides about visits and not about each of them. */
  readonly visitSize?: number;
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
    return { sinceMs: ms, good, lost: Math.round(share * expected), share, isLasting: this.isOpen };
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

  private judgeGap({ form, judge, visitSize = 1 }: AbsenceRules): Finding {
    const { gap } = this;
    const { lost: count, share } = this.loss;
    if (share <= findLeast(form, 'vanished').share) return 'usual';
    if (
      !isLoss(form, { evidence: 'vanished', count, share, ms: gap.ms }) ||
      !hasVanished(gap.good / visitSize, gap.expected / visitSize)
    )
      return 'doubtful';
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
