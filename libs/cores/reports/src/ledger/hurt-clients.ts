/**
 * This file counts the distinct clients that lose work of one series, in one form. One client that retries is then no
 * outage, and several clients that lose at once are evidence, long before the good work has clearly fallen.
 *
 * A client counts once in some minutes. A cumulative sum (CUSUM) weighs whether such new clients come at their usual
 * rate for each piece of work, or at a clearly higher one.
 */
import { ClientSketch } from '@muster/counting';
import { computeTallyShare, type Tally } from '../learning/chance.js';
import { addFading, computeKeptShare } from '../learning/fading-sum.js';
import { CLEAR_SHARE, CLIENTS, HALF_LIFE_MS, HANDFUL, PERIOD, PLATEAU, RISE } from '../policy/index.js';
import type { Clients, Form } from './loss.js';
import type { Step } from './plateau.js';
import { isLoss } from './table.js';

/** So many new clients have usually lost in so much work. This is saved, so that it survives a restart. */
export type UsualClients = Record<'count' | 'clients', number>;

/** `n` counts the pieces of lost work whose clients are in the sketch. */
export interface Losers {
  n: number;
  readonly sketch: ClientSketch;
}

/** Holds what the account knows of its series. */
export interface Circumstances<S> {
  readonly form: Form;
  readonly usualShare: number;
  /** This much work usually ends well in each millisecond. */
  readonly goodPerMs: number;
  tally(step: S): Tally;
}

function addLosers(sum: Losers | undefined, added: Losers | undefined): Losers {
  const { n, sketch } = sum ?? { n: 0, sketch: new ClientSketch() };
  return { n: n + (added?.n ?? 0), sketch: sketch.merge(added?.sketch) };
}

export class HurtClients<S extends Step> {
  /** About this many clients have lately been served. */
  served = 0;
  /** Holds the clients of the whole service, if this series is a part of it. */
  whole: Pick<HurtClients<Step>, 'served'> | undefined;
  /** True if the clients have shown the present loss. */
  private isOfRise = false;
  /** These clients wait for the counts of their work, which members send in turns. */
  private early: Losers | undefined;
  private ofLoss: Losers | undefined;
  /** These clients have lately been counted. The older half is forgotten every few minutes, but not while failures rise. */
  private counted: { all: ClientSketch; newer: ClientSketch; ms: number } | undefined;
  /** This exists while the sum is above zero. `lastingMs` ends at the latest lost work. */
  private rise: { work: S; losers: Losers; clients: number; sum: number; lastingMs: number } | undefined;

  constructor(readonly usual: UsualClients = { count: 0, clients: 0 }) {}

  note(losers: Losers): void {
    this.early = addLosers(this.early, losers);
  }

  /** Notes clients whose number proves nothing, because redirects and unknown paths come and go with crawlers. */
  noteWithoutWeight(losers: Losers): void {
    if (!this.isOfRise) this.ofLoss = addLosers(this.ofLoss, losers);
  }

  /** Returns undefined if the clients of most of the `lost` work are not known, or if all work has only a few keys. */
  describe(lost: number, count: number): Clients | undefined {
    const { n, sketch } = addLosers(addLosers(undefined, this.ofLoss), this.early);
    const hurt = sketch.count;
    // A series that the hurt clients alone have used regularly exists for them, as a webhook does for its sender.
    const isTheirs = this.served <= hurt && this.usual.count >= PERIOD.count;
    const served = Math.max(this.served, isTheirs ? 0 : (this.whole?.served ?? 0));
    if (n === 0 || n < lost / 2 || Math.max(hurt, served) < HANDFUL) return undefined;
    // Only a few are put down to the usual errors, because a large number hides whether the others are few.
    const usualCount = (this.usual.clients * count) / Math.max(1, this.usual.count);
    const byChance = Math.min(RISE.unseen, Math.round(RISE.harmlessTimes * usualCount));
    return { hurt, ofMany: served >= HANDFUL * hurt ? Math.max(1, hurt - byChance) : undefined };
  }

  /**
   * Estimates how many clients have lost the `lost` pieces, or returns undefined if they are not told apart. The work of
   * members that name no clients is taken to have as many for each piece, so that such members make nothing milder.
   */
  estimateHurt(lost: number, count: number): number | undefined {
    const hurt = this.describe(lost, count)?.hurt;
    return hurt && hurt * Math.max(1, lost / ((this.ofLoss?.n ?? 0) + (this.early?.n ?? 0)));
  }

  /** Returns the number of clients that have shown the loss. */
  takeRiseAsLoss(): number {
    const { clients = 0 } = this.rise ?? {};
    this.ofLoss = this.rise?.losers;
    this.rise = undefined;
    this.isOfRise = true;
    return clients;
  }

  forgetLoss(): void {
    this.isOfRise = false;
    this.ofLoss = undefined;
  }

  /** Returns the work since the onset if so many clients lose that this is a loss. Nothing is learned while `isOpen`. */
  advance(step: S, series: Circumstances<S>, isOpen: boolean): S | undefined {
    const { count, failed } = series.tally(step);
    const losers = failed > 0 ? this.early : undefined;
    if (losers !== undefined) [this.early, this.ofLoss] = [undefined, addLosers(this.ofLoss, losers)];
    // Sessions expire and links die in spells, so refused clients prove a loss only if they come close together.
    const isTimeless = series.form === 'failed' && this.rise !== undefined;
    const clients = this.countNew(losers, isTimeless ? 0 : step.ms);
    // Other evidence may have been quicker. The rise then belongs to that loss, and must not open it again after its end.
    if (isOpen) {
      this.rise = undefined;
      return undefined;
    }
    if (this.rise === undefined && clients === 0) {
      this.learn(count, 0, step.ms);
      return undefined;
    }
    if (this.rise !== undefined) addFading(this.rise.work, step);
    const rise = (this.rise ??= {
      work: { ...step },
      losers: addLosers(undefined, undefined),
      clients: 0,
      sum: 0,
      lastingMs: 0,
    });
    rise.losers = addLosers(rise.losers, losers);
    rise.clients += clients;
    // Each usual loser is a further chance for a false alarm, so a series that has many needs more evidence.
    const needed = CLIENTS.evidence + Math.log(Math.max(1, this.usual.clients / CLIENTS.usualMax));
    rise.sum = Math.min(2 * needed, rise.sum + this.weigh(clients, count, series.goodPerMs));
    if (losers !== undefined) rise.lastingMs = rise.work.ms;
    const tally = series.tally(rise.work);
    if (rise.sum >= needed && this.isLoss(tally, series)) return rise.work;
    if (rise.sum > 0 && this.usual.count >= PERIOD.count && (isTimeless || rise.work.ms < PLATEAU.ms)) return undefined;
    this.learn(tally.count, rise.clients, rise.work.ms);
    this.rise = undefined;
    return undefined;
  }

  private isLoss(tally: Tally, { form, usualShare, goodPerMs }: Circumstances<S>): boolean {
    const { work, clients = 0, lastingMs: ms = 0 } = this.rise ?? {};
    const share = computeTallyShare(tally);
    // A swarm or a sale loses more than the series has work for, and takes nothing from its users.
    const [good, usualGood] = [tally.count - tally.failed, goodPerMs * (work?.ms ?? 0)];
    const isSwarm =
      clients > Math.max(good, RISE.times * usualGood) ||
      (tally.failed > Math.max(good, usualGood) && good > usualGood / 2);
    // In the evening each piece of work has more new clients, so the share of lost work must have grown too.
    const hasGrown = share >= RISE.times * usualShare;
    const measure = { evidence: 'clients', count: clients, share: share - usualShare, ms } as const;
    return this.usual.count >= PERIOD.count && hasGrown && !isSwarm && isLoss(form, measure);
  }

  /** Returns the log-likelihood ratio of a rise, for so many new clients in so much work. */
  private weigh(clients: number, count: number, goodPerMs: number): number {
    // Where each client asks for much, even a large loss has few new clients for each piece of work.
    const servedCount = Math.min(this.usual.count, goodPerMs * CLIENTS.servedMs);
    const more = Math.min(CLIENTS.more, (CLEAR_SHARE * Math.max(HANDFUL, this.served)) / servedCount);
    const usual = Math.max(more / CLIENTS.timesMax, (this.usual.clients + RISE.unseen) / (this.usual.count + 1));
    const risen = Math.max(RISE.harmlessTimes * usual, usual + more);
    return clients * Math.log(risen / usual) - (risen - usual) * count;
  }

  private countNew(losers: Losers | undefined, ms: number): number {
    if (this.counted !== undefined && (this.counted.ms += ms) >= PLATEAU.ms) {
      const { newer } = this.counted;
      this.counted = newer.count === 0 ? undefined : { all: newer, newer: new ClientSketch(), ms: 0 };
    }
    if (losers === undefined) return 0;
    const { all, newer } = (this.counted ??= { all: new ClientSketch(), newer: new ClientSketch(), ms: 0 });
    const before = all.count;
    newer.merge(losers.sketch);
    return Math.max(0, Math.min(losers.n, all.merge(losers.sketch).count - before));
  }

  private learn(count: number, clients: number, ms: number): void {
    if (count > 0) addFading(this.usual, { count, clients }, computeKeptShare(ms, HALF_LIFE_MS.durations));
  }
}
