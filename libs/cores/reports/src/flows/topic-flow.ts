/**
 * This file decides whether a service has stopped sending to one topic. It learns how many records the service sends
 * there for each request or record that it takes in. When far fewer are sent, a gap begins, and learning stops. A gap is
 * a fault if it lasts, the input is as usual, and no other topic has got the missing records.
 */
import { sumBy } from '../failing.js';
import { hasVanished, isFarBelow } from '../outcomes/chance.js';
import { DRY, FAILURES_MIN, HALF_LIFE_MS, HANDFUL, HARM_ACCEPTED_AFTER_MS, STEADY, SURGE_TIMES } from '../policy.js';
import { addCount, ANY_INPUT, type Period } from './period.js';

/** Holds the learned counts of one input for which records are sent to the topic. */
export interface Source {
  readonly input: string;
  taken: number;
  sent: number;
  /** Counts the records that were sent for this input to all topics together. */
  sentAnywhere: number;
}

export interface FlowState {
  readonly topic: string;
  sources: Source[];
  /** This is the time for which records have been seen to flow. */
  steadyMs: number;
  /** True if the sends may be those of a batch, because they began by themselves or come from a job. */
  mayBeBatch: boolean;
  /** This many records were missing in the longest recent gap that was no fault. */
  longestGap: number;
}

export interface DryTopic {
  readonly topic: string;
  /** Names the input for which most records used to be sent. */
  readonly input: string;
  /** The following counts cover the time since the gap began, which is `sinceMs`. */
  readonly taken: number;
  readonly sent: number;
  readonly expected: number;
  readonly sinceMs: number;
}

/** Further inputs of one topic are not learned. */
const SOURCES_MAX = 16;

class Gap {
  ms = 0;
  readonly taken = new Map<string, number>();
  readonly usuallyTaken = new Map<string, number>();
  readonly sent = new Map<string, number>();
  readonly sentAnywhere = new Map<string, number>();

  constructor(readonly sinceMs: number) {}

  get sentCount(): number {
    return sumBy([...this.sent.values()], (count) => count);
  }

  add(topic: string, period: Period, usuallyTaken: ReadonlyMap<string, number>): this {
    this.ms += period.ms;
    for (const [input, count] of period.taken) addCount(this.taken, input, count);
    for (const [input, count] of usuallyTaken) addCount(this.usuallyTaken, input, count);
    for (const [input, count] of period.sent.get(topic) ?? []) addCount(this.sent, input, count);
    for (const [input, count] of period.sentForInput) addCount(this.sentAnywhere, input, count);
    return this;
  }
}

export class TopicFlow {
  private gap: Gap | undefined;
  /** While the topic is dry, these counts cover the time since it was last checked whether that has ended. */
  private latest: Gap | undefined;
  private surge: { readonly sinceMs: number; readonly usualRate: number } | undefined;

  constructor(readonly state: FlowState) {}

  get dry(): DryTopic | undefined {
    const { gap, state } = this;
    if (gap === undefined || this.latest === undefined) return undefined;
    const { input } = state.sources.reduce((a, b) => (b.sent > a.sent ? b : a));
    const counts = { taken: gap.taken.get(input) ?? 0, sent: gap.sentCount, expected: this.expect(gap.taken) };
    return { topic: state.topic, input, ...counts, sinceMs: gap.sinceMs };
  }

  /**
   * Takes a period that has just ended. `usuallyTaken` says what each input usually brings in such a period. Returns
   * `accepted` if the topic has been dry for so long that this now counts as usual.
   */
  advance(period: Period, usuallyTaken: ReadonlyMap<string, number>, nowMs: number): 'accepted' | undefined {
    const { state } = this;
    const step = new Gap(nowMs - period.ms).add(state.topic, period, usuallyTaken);
    const gap = (this.gap ??= new Gap(step.sinceMs)).add(state.topic, period, usuallyTaken);
    if (this.latest !== undefined) return this.followOutage(this.latest.add(state.topic, period, usuallyTaken), nowMs);
    if (!isFarBelow(gap.sentCount, this.expect(gap.taken))) this.learn(gap, step);
    // A consumer that works through old records again skips them, and reads much faster than usual meanwhile.
    else if (this.isSurge(step)) this.gap = undefined;
    else if (this.isLongEnough(gap)) this.judge(gap, nowMs);
    return undefined;
  }

  /** Returns how many records would usually be sent for that input, to this topic or to any. */
  private expect(taken: ReadonlyMap<string, number>, field: 'sent' | 'sentAnywhere' = 'sent'): number {
    return sumBy(this.state.sources, (source) =>
      source.taken < 1 ? 0 : (source[field] / source.taken) * (taken.get(source.input) ?? 0),
    );
  }

  /** For a while, the input is compared with the rate from before the surge, because the usual rate follows a surge. */
  private isSurge({ taken, usuallyTaken, ms, sinceMs }: Gap): boolean {
    const isRemembered = this.surge !== undefined && sinceMs - this.surge.sinceMs < HALF_LIFE_MS.load;
    const before = (isRemembered && this.surge) || { sinceMs, usualRate: this.expect(usuallyTaken) / ms };
    const isSurge = this.expect(taken) > SURGE_TIMES * before.usualRate * ms + HANDFUL;
    if (isSurge) this.surge = before;
    return isSurge;
  }

  private isLongEnough(gap: Gap): boolean {
    const expected = this.expect(gap.taken);
    const isLongerThanUsual = expected >= DRY.timesLongestGap * this.state.longestGap;
    return gap.ms >= DRY.lastingMs && isLongerThanUsual && hasVanished(gap.sentCount, expected);
  }

  private judge(gap: Gap, nowMs: number): void {
    const { steadyMs, mayBeBatch } = this.state;
    const isSteady = steadyMs >= (mayBeBatch ? STEADY.historyMs : DRY.steadyMs);
    if (this.isInputQuiet(gap)) this.restart(mayBeBatch);
    else if (!isSteady || this.hasSwitched(gap)) this.restart(true);
    else this.latest = new Gap(nowMs);
  }

  /** If it is not known which input the records are sent for, any input that has stopped may explain the gap. */
  private isInputQuiet({ taken, usuallyTaken }: Gap): boolean {
    if (this.expect(taken) < this.expect(usuallyTaken) / 2) return true;
    const hasStopped = ([input, usual]: [string, number]): boolean =>
      usual >= FAILURES_MIN && isFarBelow(taken.get(input) ?? 0, usual);
    return this.state.sources.some(({ input }) => input === ANY_INPUT) && [...usuallyTaken].some(hasStopped);
  }

  /** True if most of the missing records have gone to other topics. */
  private hasSwitched(gap: Gap): boolean {
    const sentAnywhere = sumBy(this.state.sources, ({ input }) => gap.sentAnywhere.get(input));
    const missingAnywhere = this.expect(gap.taken, 'sentAnywhere') - sentAnywhere;
    return missingAnywhere < (this.expect(gap.taken) - gap.sentCount) / 2;
  }

  private learn(gap: Gap, step: Gap): void {
    const { state } = this;
    this.gap = undefined;
    const missedEarlier = this.expect(gap.taken) - this.expect(step.taken);
    state.longestGap = Math.max(missedEarlier, state.longestGap * 0.5 ** (gap.ms / HALF_LIFE_MS.durations));
    if (step.sentCount > 0) state.steadyMs += step.ms;
    for (const input of gap.sent.keys()) {
      const isNew = state.sources.every((source) => source.input !== input);
      if (isNew && state.sources.length < SOURCES_MAX)
        state.sources.push({ input, taken: 0, sent: 0, sentAnywhere: 0 });
    }
    for (const source of state.sources) {
      const taken = gap.taken.get(source.input) ?? 0;
      // A ratio is kept while its input is quiet, and fades only while it rests on many records.
      if (taken === 0 && source.taken > 0) continue;
      const keptShare = source.sent < DRY.sentMin ? 1 : 0.5 ** (gap.ms / HALF_LIFE_MS.load);
      source.taken = keptShare * source.taken + taken;
      source.sent = keptShare * source.sent + (gap.sent.get(source.input) ?? 0);
      source.sentAnywhere = keptShare * source.sentAnywhere + (gap.sentAnywhere.get(source.input) ?? 0);
    }
  }

  private followOutage(latest: Gap, nowMs: number): 'accepted' | undefined {
    const expected = this.expect(latest.taken);
    if (Math.max(expected, latest.sentCount) < HANDFUL) return undefined;
    this.latest = new Gap(nowMs);
    const isOld = nowMs - (this.gap?.sinceMs ?? nowMs) >= HARM_ACCEPTED_AFTER_MS;
    if (!isFarBelow(latest.sentCount, expected)) this.gap = this.latest = undefined;
    else if (isOld || (hasVanished(0, expected) && this.hasSwitched(latest))) this.restart(true);
    return isOld ? 'accepted' : undefined;
  }

  /** Forgets the ratio, because the gap has shown that it does not hold. */
  private restart(mayBeBatch: boolean): void {
    Object.assign(this.state, { sources: [], steadyMs: 0, mayBeBatch });
    this.gap = this.latest = undefined;
  }
}
