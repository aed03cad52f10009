/**
 * This file says how many records a service is expected to send to one topic, and so finds when it has stopped. It
 * learns how many records the service sends there for each request or record that it takes in. A gap in those sends is
 * a fault only if the input is as usual, and no other topic has got the missing records.
 */
import { sumBy } from '../window.js';
import { hasVanished, isFarBelow } from '../../learning/chance.js';
import { computeKeptShare } from '../../learning/fading-sum.js';
import type { Finding } from '../../learning/life-cycle.js';
import { Absence } from '../absence.js';
import type { Loss } from '../loss.js';
import {
  DRY,
  FAILURES_MIN,
  HALF_LIFE_MS,
  HANDFUL,
  HARM_ACCEPTED_AFTER_MS,
  STEADY,
  SURGE_TIMES,
} from '../../policy/index.js';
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

/** The good work of a topic is the records that are sent to it. */
export interface DryTopic extends Loss {
  readonly topic: string;
  /** Names the input for which most records used to be sent. */
  readonly input: string;
  /** Counts the requests or records of that input since the onset. */
  readonly taken: number;
}

/** Further inputs of one topic are not learned. */
const SOURCES_MAX = 16;

/** This many records were usually sent in each millisecond, before the input changed at `sinceMs`. */
interface RateBefore {
  readonly sinceMs: number;
  readonly usualRate: number;
}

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
  private readonly absence = new Absence();
  /** Holds the inputs and sends of the absence's gap. */
  private gap: Gap | undefined;
  /** While the topic is dry, this covers the time since it was last checked whether its records go elsewhere. */
  private latest: Gap | undefined;
  private surge: RateBefore | undefined;
  /** This exists from a fall of the input that came with a gap, until records flow again. */
  private dip: RateBefore | undefined;

  constructor(readonly state: FlowState) {}

  findLoss(nowMs: number): DryTopic | undefined {
    const { absence, gap, state } = this;
    if (gap === undefined || !absence.isOpen) return undefined;
    const { input } = state.sources.reduce((a, b) => (b.sent > a.sent ? b : a));
    const taken = gap.taken.get(input) ?? 0;
    return { ...absence.loss, sinceMs: nowMs - gap.sinceMs, topic: state.topic, input, taken };
  }

  /**
   * Takes a period that has just ended. `usuallyTaken` says what each input usually brings in such a period. Returns
   * `accepted` if the topic has been dry for so long that this now counts as usual.
   */
  advance(period: Period, usuallyTaken: ReadonlyMap<string, number>, nowMs: number): 'accepted' | undefined {
    const { absence, state } = this;
    const step = new Gap(nowMs - period.ms).add(state.topic, period, usuallyTaken);
    const gap = (this.gap ??= new Gap(step.sinceMs)).add(state.topic, period, usuallyTaken);
    if (absence.isOpen) (this.latest ??= new Gap(step.sinceMs)).add(state.topic, period, usuallyTaken);
    // A consumer that works through old records again skips them, and reads much faster than usual meanwhile.
    const isReplay = !absence.isOpen && isFarBelow(gap.sentCount, this.expect(gap.taken)) && this.isSurge(step);
    const action = isReplay
      ? 'discard'
      : absence.advance(
          { ms: step.ms, good: step.sentCount, expected: this.expect(step.taken) },
          {
            form: 'dry',
            acceptedAfterMs: HARM_ACCEPTED_AFTER_MS,
            judge: () => this.judge(gap),
          },
        );
    if (action === 'learn') this.learn(gap, step);
    if (action === 'accept' || (action === 'hold' && this.checkForLateSwitch())) this.restart(true);
    else if (action !== 'hold') this.endGap();
    return action === 'accept' ? 'accepted' : undefined;
  }

  /** Returns how many records are usually sent to this topic for each request or record of that input. */
  findRatio(input: string): number {
    return this.expect(new Map([[input, 1]]));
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

  private judge(gap: Gap): Finding {
    const { steadyMs, mayBeBatch, longestGap } = this.state;
    if (this.expect(gap.taken) < DRY.timesLongestGap * longestGap) return 'doubtful';
    const isSteady = steadyMs >= (mayBeBatch ? STEADY.historyMs : DRY.steadyMs);
    const hasFallen = this.hasInputFallen(gap);
    const isQuiet = hasFallen || this.mayInputHaveStopped(gap);
    if (isSteady && !isQuiet && !this.hasSwitched(gap)) return 'trouble';
    // A fault may begin in a short dip of the input, so the ratio is kept until the input has had time to return.
    const usualRate = this.expect(gap.usuallyTaken) / gap.ms;
    const dip = isSteady && hasFallen ? (this.dip ??= { sinceMs: gap.sinceMs, usualRate }) : undefined;
    if (dip !== undefined && gap.sinceMs - dip.sinceMs < DRY.dipMs) return 'explained';
    this.forgetRatio(mayBeBatch || !isQuiet);
    return 'explained';
  }

  private hasInputFallen({ taken, usuallyTaken, ms }: Gap): boolean {
    return this.expect(taken) < Math.max(this.expect(usuallyTaken), (this.dip?.usualRate ?? 0) * ms) / 2;
  }

  /** If it is not known which input the records are sent for, any input that has stopped may explain the gap. */
  private mayInputHaveStopped({ taken, usuallyTaken }: Gap): boolean {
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
    const missedEarlier = this.expect(gap.taken) - this.expect(step.taken);
    state.longestGap = Math.max(missedEarlier, state.longestGap * computeKeptShare(gap.ms, HALF_LIFE_MS.durations));
    if (step.sentCount > 0) {
      state.steadyMs += step.ms;
      this.dip = undefined;
    }
    for (const input of gap.sent.keys()) {
      const isNew = state.sources.every((source) => source.input !== input);
      if (isNew && state.sources.length < SOURCES_MAX)
        state.sources.push({ input, taken: 0, sent: 0, sentAnywhere: 0 });
    }
    for (const source of state.sources) {
      const taken = gap.taken.get(source.input) ?? 0;
      // A ratio is kept while its input is quiet, and fades only while it rests on many records.
      if (taken === 0 && source.taken > 0) continue;
      const keptShare = source.sent < DRY.sentMin ? 1 : computeKeptShare(gap.ms, HALF_LIFE_MS.load);
      source.taken = keptShare * source.taken + taken;
      source.sent = keptShare * source.sent + (gap.sent.get(source.input) ?? 0);
      source.sentAnywhere = keptShare * source.sentAnywhere + (gap.sentAnywhere.get(source.input) ?? 0);
    }
  }

  /** True if the records of a dry topic have begun to go to another topic. */
  private checkForLateSwitch(): boolean {
    const { latest } = this;
    if (latest === undefined || !hasVanished(latest.sentCount, this.expect(latest.taken))) return false;
    this.latest = undefined;
    return this.hasSwitched(latest);
  }

  private restart(mayBeBatch: boolean): void {
    this.forgetRatio(mayBeBatch);
    this.endGap();
  }

  /** The gap has shown that the ratio does not hold. */
  private forgetRatio(mayBeBatch: boolean): void {
    Object.assign(this.state, { sources: [], steadyMs: 0, mayBeBatch });
    this.dip = undefined;
  }

  private endGap(): void {
    this.absence.drop();
    this.gap = this.latest = undefined;
  }
}
