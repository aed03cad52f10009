/** The agent's cumulative histograms, fed with counts, and the turns in which heartbeats carry them. */
import { BUCKETS, type Histogram as Encoded, HISTOGRAMS_MAX, USES_MAX } from '@muster/contracts';

/** The shares of consecutive buckets around a mean, which lies in the fifth. */
const SHARES = [0.04, 0.1, 0.18, 0.24, 0.2, 0.13, 0.07, 0.03, 0.008, 0.002];
const FACTORS = SHARES.map((_, at) => 2 ** ((at - 4) / BUCKETS.perDoubling));
const STATUS_MS = 100;
const VOTES_MAX = 8;
const NAMES_MAX = 64;
const USE_KEPT_SECONDS = 60;

export class Histogram {
  readonly outcomes: Pick<Encoded, 'failed' | 'untimed' | 'redirected' | 'refused' | 'status' | 'busyMs'> = {};
  private ms = 0;
  private votes = 0;
  isChanged = false;
  sentAt = -Infinity;
  /** The time taken since then. */
  urgency = 0;
  private readonly counts: number[] = Array.from({ length: BUCKETS.count }, () => 0);
  private readonly uses: { to: string; n: number; ms: number; usedAt: number }[] = [];

  constructor(private readonly name: string) {}

  count(field: Exclude<keyof Histogram['outcomes'], 'status'>, count: number): void {
    this.outcomes[field] = (this.outcomes[field] ?? 0) + count;
    this.isChanged = true;
  }

  vote(status: number, count: number): void {
    this.urgency += STATUS_MS * count;
    this.votes += status === this.outcomes.status ? count : -count;
    if (this.votes < 0) [this.outcomes.status, this.votes] = [status, -this.votes];
  }

  /** Returns the sum of the durations. `offset` is a random number below 1; without it, all take the same time. */
  time(count: number, meanMs: number, offset?: number): number {
    const first = Math.ceil(BUCKETS.perDoubling * Math.log2(meanMs / BUCKETS.firstMs)) - 4;
    let sumMs = 0;
    for (let at = 0, due = offset ?? 0; at < SHARES.length; at++) {
      due += count * (offset === undefined ? Number(at === 4) : SHARES[at]!);
      const whole = Math.floor(due);
      due -= whole;
      this.counts[Math.max(0, first + at)]! += whole;
      sumMs += whole * meanMs * FACTORS[at]!;
    }
    this.ms += sumMs;
    this.urgency += sumMs;
    this.isChanged = true;
    return sumMs;
  }

  use(to: string, count: number, sumMs: number, now: number): void {
    const { uses } = this;
    let use = uses.find((one) => one.to === to);
    if (use === undefined) {
      const at = uses.length < USES_MAX ? uses.length : uses.findIndex(({ usedAt }) => now - usedAt > USE_KEPT_SECONDS);
      if (at < 0) return;
      use = uses[at] = { to, n: 0, ms: 0, usedAt: now };
    }
    use.n += count;
    use.ms += sumMs;
    use.usedAt = now;
  }

  send(now: number): Encoded {
    const { counts, name, outcomes } = this;
    const from = Math.max(0, counts.findIndex(Boolean));
    const n = counts.slice(from, counts.findLastIndex(Boolean) + 1).join();
    const encoded: Encoded = { of: name, ms: Math.round(this.ms), from, n, ...outcomes };
    if (outcomes.busyMs !== undefined)
      encoded.uses = this.uses.map((one) => ({ to: one.to, n: one.n, ms: Math.round(one.ms) }));
    this.isChanged = false;
    this.sentAt = now;
    this.urgency = 0;
    this.votes = Math.min(VOTES_MAX, this.votes);
    return encoded;
  }
}

export class Histograms {
  private readonly byName = new Map<string, Histogram>();
  private due = 0;
  private turn = 0;

  constructor(private readonly everySeconds: number) {}

  of(given: string): Histogram {
    const { byName } = this;
    const name = byName.size < NAMES_MAX || byName.has(given) ? given : 'other targets';
    return byName.get(name) ?? byName.set(name, new Histogram(name)).get(name)!;
  }

  /** The longest unsent first. Every third turn goes to the one that has taken the most time. */
  take(now: number, seconds: number): Encoded[] {
    this.due += seconds * Math.max(1.25, this.byName.size / 40);
    const count = Math.min(HISTOGRAMS_MAX / 2, Math.floor(this.due));
    this.due %= 1;
    const ready = [...this.byName.values()].filter((one) => one.isChanged && now - one.sentAt >= this.everySeconds);
    if (ready.length <= count) return ready.map((one) => one.send(now));
    return Array.from({ length: count }, () => {
      const isUrgent = ++this.turn % 3 === 0;
      const rankOf = ({ urgency, sentAt, isChanged }: Histogram): number =>
        !isChanged ? -1 : isUrgent ? urgency : now - sentAt;
      return ready.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a)).send(now);
    });
  }
}
