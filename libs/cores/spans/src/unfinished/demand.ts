/**
 * Finds the requests that arrive at the program's port and end no span, by comparing its connections with its spans.
 *
 * A request that lies unread is lost for certain. Any other connection without a span may be harmless, so it counts only
 * if there are more of them than usual, and if fewer requests end than usual. A scanner does only the first, and a quiet
 * hour only the second.
 */
import { type Connection, Connections, HUNG_MS, type Signs } from './connections.js';

export interface Lost {
  readonly count: number;
  /** `hung` if the requests wait, and `no-span` if their connections are closed without a span. */
  readonly code: 'hung' | 'no-span';
}

type Doubtful = Exclude<keyof Signs, 'unread'>;
/**
 * `ended` counts the requests that have ended in a span, and `anonymous` those spans that name no connection. `judgedMs`
 * leaves out the first seconds, in which no connection is old enough to be judged.
 */
type Counts = Record<keyof Signs | 'ms' | 'judgedMs' | 'ended' | 'anonymous', number>;
type Step = Counts & { isLoss: boolean };

/** Of two signs that show a similar loss, the earlier one says more. */
const DOUBTFUL: readonly Doubtful[] = ['held', 'left', 'silent'];
const FIELDS = ['ms', 'judgedMs', 'ended', 'anonymous', 'unread', ...DOUBTFUL] as const;
/** A loss is looked for in each of these times. A smaller share takes a longer one. */
const WINDOWS_MS = [20_000, 30_000, 45_000, 60_000, 120_000];
const KEPT_MS = 120_000;
/** While requests end, a sign must show in two such parts in a row, which outlasts a wave of reconnects. */
const PART_MS = 10_000;
/** A smaller share of the requests cannot be told from the drift of the traffic. */
const SHARE = { toBegin: 0.1, toGoOn: 0.05 };
const LOST_MIN = 5;
/** A difference is beyond chance from this many standard deviations on. */
const DEVIATIONS = 3;
const HALF_LIFE_MS = 600_000;
/** A loss is over once it has not shown for this long. */
const CALM_MS = 30_000;
/** At most this many missing usual connections excuse later ones. */
const CREDIT_MAX = 3;

const createCounts = (): Counts => ({
  ms: 0,
  judgedMs: 0,
  ended: 0,
  anonymous: 0,
  unread: 0,
  held: 0,
  left: 0,
  silent: 0,
});

function addUp(steps: readonly Counts[]): Counts {
  const sum = createCounts();
  for (const step of steps) for (const field of FIELDS) sum[field] += step[field];
  return sum;
}

const measureMs = (counts: Counts, field: keyof Counts): number =>
  field === 'silent' || field === 'held' ? counts.judgedMs : counts.ms;

const expectIn = (counts: Counts, usual: Counts, field: keyof Counts): number =>
  (usual[field] * measureMs(counts, field)) / (measureMs(usual, field) || 1);

/** A span that names no connection may be the answer of any, so it excuses one. */
const countExcess = (counts: Counts, usual: Counts, sign: Doubtful): number =>
  counts[sign] - expectIn(counts, usual, sign) - (sign === 'left' ? 0 : counts.anonymous);

/** The usual rate is itself an estimate, which adds to the variance. */
const isBeyondChance = (difference: number, counts: Counts, usual: Counts, field: keyof Counts): boolean =>
  difference >=
  DEVIATIONS *
    Math.sqrt((1 + expectIn(counts, usual, field)) * (1 + counts.ms / Math.max(PART_MS, measureMs(usual, field))));

interface Loss {
  readonly sign: Doubtful;
  readonly usual: Counts;
  shownAtMs: number;
  highestShare: number;
  /** The part of a request that is lost and not counted yet. */
  carry: number;
}

export class Demand {
  private readonly connections = new Connections();
  private readonly learned = createCounts();
  /** The latest steps, the newest first. */
  private steps: Step[] = [];
  private next = createCounts();
  private lookedAtMs: number | undefined;
  private startedMs: number | undefined;
  private loss: Loss | undefined;

  /** Notes a span of the server. Returns true if its request has been counted as lost already. */
  noteSpan(peerPort: number | undefined, isWork: boolean, nowMs: number): boolean {
    if (peerPort === undefined) this.next.anonymous += 1;
    const wasLost = peerPort !== undefined && this.connections.noteAnswer(peerPort, nowMs);
    if (isWork && !wasLost) this.next.ended += 1;
    return wasLost;
  }

  /** Returns the requests that are lost since the last look. `areSpansLost` says that the wrapper has dropped spans. */
  look(connections: readonly Connection[], nowMs: number, areSpansLost: boolean): Lost {
    const signs = this.connections.look(connections, nowMs);
    const ms = nowMs - (this.lookedAtMs ?? nowMs);
    const judgedMs = nowMs - (this.startedMs ??= nowMs) > HUNG_MS ? ms : 0;
    const step = { ...this.next, ...signs, ms, judgedMs, isLoss: false };
    [this.next, this.lookedAtMs] = [createCounts(), nowMs];
    this.remember(step);
    const latest = addUp(this.splitAt(PART_MS)[0]);
    const unread = latest.unread >= SHARE.toBegin * (latest.unread + latest.ended) ? step.unread : 0;
    this.loss = areSpansLost ? undefined : (this.loss ?? this.findLoss(nowMs));
    const others = this.followLoss(step, latest, nowMs);
    step.isLoss = unread > 0 || this.loss !== undefined || areSpansLost;
    // Even a few requests that wait show a hang, because a look misses those whose clients give up soon.
    const { sign, usual = latest } = this.loss ?? {};
    const hangs = sign !== 'silent' || latest.unread > 0 || countExcess(latest, usual, 'held') >= 1;
    return { count: unread + others, code: hangs ? 'hung' : 'no-span' };
  }

  private remember(step: Step): void {
    this.steps.unshift(step);
    const [kept, old] = this.splitAt(KEPT_MS);
    this.steps = kept;
    for (const past of old.filter(({ isLoss }) => !isLoss))
      for (const field of FIELDS)
        this.learned[field] = this.learned[field] * 2 ** (-past.ms / HALF_LIFE_MS) + past[field];
  }

  /** Returns the steps of the last `ms`, and the older ones. */
  private splitAt(ms: number): [Step[], Step[]] {
    let [count, coveredMs] = [0, 0];
    for (; count < this.steps.length && coveredMs < ms; count += 1) coveredMs += this.steps[count]?.ms ?? 0;
    return [this.steps.slice(0, count), this.steps.slice(count)];
  }

  private findLoss(nowMs: number): Loss | undefined {
    const [last, both] = [this.splitAt(PART_MS)[0], this.splitAt(2 * PART_MS)[0]];
    const parts = [addUp(last), addUp(both.slice(last.length))];
    if (!DOUBTFUL.some((sign) => parts.some((part) => part[sign] > 0))) return undefined;
    for (const windowMs of WINDOWS_MS) {
      const [steps, older] = this.splitAt(windowMs);
      const usual = addUp([this.learned, ...older.filter(({ isLoss }) => !isLoss)]);
      const counts = addUp(steps);
      const sign = findSignOfLoss(counts, parts, usual);
      if (sign === undefined) continue;
      for (const step of steps) step.isLoss = true;
      // Callers with a limited pool send no more while they wait, so a standstill also counts what has come before.
      const carry = counts.ended === 0 ? countExcess(addUp(steps.slice(1)), usual, sign) : 0;
      return { sign, usual, shownAtMs: nowMs, highestShare: 0, carry };
    }
    return undefined;
  }

  /** Returns the number of requests that the present loss has cost in this step. */
  private followLoss(step: Step, latest: Counts, nowMs: number): number {
    const { loss } = this;
    if (loss === undefined) return 0;
    const excess = countExcess(latest, loss.usual, loss.sign);
    const share = excess < 1 ? 0 : excess / (excess + latest.ended);
    loss.highestShare = Math.max(loss.highestShare, share);
    // The usual rate may be wrong or outdated, so a loss is also over once it has shrunk and no requests are missing.
    const isMended = share < loss.highestShare / 2 && !areMissing(addUp(this.splitAt(CALM_MS)[0]), loss.usual);
    const isShown = share >= SHARE.toGoOn && isLasting(latest, loss) && !isMended;
    if (isShown) loss.shownAtMs = nowMs;
    if (nowMs - loss.shownAtMs >= CALM_MS) this.loss = undefined;
    const lost = Math.max(-CREDIT_MAX, loss.carry + (isShown ? countExcess(step, loss.usual, loss.sign) : 0));
    const count = Math.max(0, Math.floor(lost));
    loss.carry = lost - count;
    return count;
  }
}

/** The usual connections without a span vary, and must not keep a loss going that is over. */
const isLasting = (latest: Counts, { usual, sign }: Loss): boolean =>
  countExcess(latest, usual, sign) >= 2 * Math.sqrt(expectIn(latest, usual, sign));

const areMissing = (counts: Counts, usual: Counts): boolean =>
  usual.ms >= PART_MS && isBeyondChance(expectIn(counts, usual, 'ended') - counts.ended, counts, usual, 'ended');

function findSignOfLoss(counts: Counts, parts: readonly Counts[], usual: Counts): Doubtful | undefined {
  const shown = DOUBTFUL.filter((sign) => {
    const excess = countExcess(counts, usual, sign);
    const isLarge = (part: Counts): boolean =>
      countExcess(part, usual, sign) > SHARE.toBegin * expectIn(part, usual, 'ended');
    if (excess < LOST_MIN || (counts.ended > 0 && !parts.every(isLarge))) return false;
    // A program that hangs from its start has no usual rate. Its clients give up, and it finishes nothing.
    if (sign === 'left' && counts.ended === 0 && usual.left === 0) return true;
    if (sign === 'silent' && usual.judgedMs < PART_MS) return false;
    return areMissing(counts, usual) && isBeyondChance(excess, counts, usual, sign);
  });
  const most = Math.max(...shown.map((sign) => countExcess(counts, usual, sign)));
  return shown.find((sign) => countExcess(counts, usual, sign) >= most / 2);
}
