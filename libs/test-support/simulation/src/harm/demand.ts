/**
 * Draws what users ask of one operation: visits, with bursts and a daily rhythm. Each operation has random
 * numbers of its own, so two plays of a seed have the same requests, and a larger loss contains every smaller one.
 */
import { computeVisitedMean } from '../member/clients.js';
import { SeededRandom } from '../seeded-random.js';
import { DAY, type Period } from '../week/calendar.js';
import { SHARES } from './loss.js';
import type { Operation, System } from './system.js';

const BURST = { gapSeconds: 240, leastSeconds: 4, mostSeconds: 20 };
/** The busiest hour has four times the traffic of the quietest. */
const RHYTHM_AMPLITUDE = 0.6;

export const computeRhythm = ({ secondOfDay }: System, second: number): number =>
  1 - RHYTHM_AMPLITUDE * Math.cos((2 * Math.PI * (secondOfDay + second)) / DAY);

class Bursts {
  private next: Period & { readonly times: number };

  constructor(
    private readonly random: SeededRandom,
    private readonly timesMax: number,
    from: number,
  ) {
    this.next = this.drawAfter(from);
  }

  /** Returns the mean factor of the rate in a period. Periods must follow each other. */
  takeFactor({ from, until }: Period): number {
    let extra = 0;
    for (; this.next.from < until; this.next = this.drawAfter(this.next.until)) {
      extra += (this.next.times - 1) * (Math.min(until, this.next.until) - Math.max(from, this.next.from));
      if (this.next.until > until) break;
    }
    return 1 + extra / (until - from);
  }

  private drawAfter(second: number): Period & { readonly times: number } {
    const { random } = this;
    const from = second + random.exponential(BURST.gapSeconds);
    const until = from + random.between(BURST.leastSeconds, BURST.mostSeconds);
    return { from, until, times: random.between(1, this.timesMax) };
  }
}

export class Demand {
  private readonly arrivals: SeededRandom;
  private readonly losses: SeededRandom;
  private readonly ownBursts: Bursts;
  private readonly sharedBursts: Bursts;

  constructor(
    private readonly system: System,
    readonly operation: Operation,
    from: number,
  ) {
    const random = new SeededRandom(system.seed);
    this.arrivals = random.fork(`arrivals ${operation.name}`);
    this.losses = random.fork(`losses ${operation.name}`);
    this.ownBursts = new Bursts(random.fork(`bursts ${operation.name}`), system.burstTimesMax, from);
    this.sharedBursts = new Bursts(random.fork('bursts'), system.burstTimesMax, from);
  }

  /** Returns the mean rate of requests in the next period. */
  takeRate(period: Period): number {
    const burst = Math.max(this.ownBursts.takeFactor(period), this.sharedBursts.takeFactor(period));
    return this.operation.perSecond * computeRhythm(this.system, period.from) * burst;
  }

  /** Draws the requests that would succeed, and those that are refused on any day. */
  drawRequests(perSecond: number, period: Period): { readonly good: number; readonly mistaken: number } {
    const { name, refusedShare } = this.operation;
    const mean = computeVisitedMean(`${this.system.seed} ${name}`, perSecond, period);
    const good = this.arrivals.poisson(mean * (1 - refusedShare));
    return { good, mistaken: refusedShare > 0 ? this.arrivals.poisson(mean * refusedShare) : 0 };
  }

  /** The requests are always dealt into all layers between two shares, so the same ones are lost in every play. */
  drawLost(good: number, share: number): number {
    let [left, below, lost] = [good, 0, 0];
    for (const layer of SHARES) {
      const count = layer === 1 ? left : this.losses.binomial(left, (layer - below) / (1 - below));
      if (layer <= share) lost += count;
      left -= count;
      below = layer;
    }
    return lost;
  }
}
