/**
 * This file collects what the members of one service take in and send to Kafka, in periods. It learns the usual rate of
 * each input, and has each topic and the dead letters of each handler judged.
 */
import type { ErrorCounts, TopicFlows } from '@muster/contracts';
import { computeKeptShare } from '../../learning/fading-sum.js';
import {
  DRY,
  HALF_LIFE_MS,
  HANDFUL,
  LAST_FAILURE_MS,
  PERIOD,
  SINCE_START_MS,
  SURGE_TIMES,
} from '../../policy/index.js';
import { type DeadLetterLoss, DeadLetters, type StoredDeadLetters } from './dead-letters.js';
import { listPassedOn } from './passed-on.js';
import { ANY_INPUT, findTopicOfInput, INPUTS_MAX, nameTopicInput, Period, TOPICS_MAX } from './period.js';
import { type DryTopic, type FlowState, TopicFlow } from './topic-flow.js';

/** Holds the learned counts of one input. They fade, so that the usual rate follows the time of day. */
interface Input {
  readonly input: string;
  taken: number;
  ms: number;
  /** This is the time for which the input has flowed since the service last changed its release. */
  flowedMs: number;
}

export interface StoredFlows {
  readonly inputs: readonly Input[];
  readonly topics: readonly FlowState[];
  /** This field is optional, because releases up to 1.4 neither write nor read it. */
  readonly deadLetters?: readonly StoredDeadLetters[] | undefined;
}

const copyState = (state: FlowState): FlowState => ({
  ...state,
  sources: state.sources.map((source) => ({ ...source })),
});

export class ServiceFlows {
  acceptedAtMs = -Infinity;
  private readonly inputs = new Map<string, Input>();
  private readonly topics = new Map<string, TopicFlow>();
  /** Has an entry for each input that is a topic. */
  private readonly deadLetters = new Map<string, DeadLetters>();
  private period = new Period();
  private periodSinceMs: number | undefined;
  private newest: { readonly incarnation: number; readonly release: string } | undefined;

  constructor(private readonly onFull: () => void = () => undefined) {}

  get stored(): StoredFlows | undefined {
    if (this.topics.size + this.deadLetters.size === 0) return undefined;
    const inputs = Array.from(this.inputs.values(), (input) => ({ ...input }));
    const topics = Array.from(this.topics.values(), ({ state }) => copyState(state));
    return { inputs, topics, deadLetters: Array.from(this.deadLetters.values(), ({ stored }) => stored) };
  }

  restore({ inputs, topics, deadLetters = [] }: StoredFlows): void {
    for (const { from, failures } of deadLetters.slice(0, INPUTS_MAX))
      this.deadLetters.set(nameTopicInput(from), new DeadLetters(from, failures));
    for (const input of inputs.slice(0, INPUTS_MAX)) this.inputs.set(input.input, { ...input });
    for (const state of topics.slice(0, TOPICS_MAX)) this.topics.set(state.topic, new TopicFlow(copyState(state)));
  }

  /** A topic that begins to flow with a new release belongs to that release, and is no batch. */
  noteProcess(incarnation: number, release: string): void {
    const { newest } = this;
    if (newest !== undefined && incarnation < newest.incarnation) return;
    this.newest = { incarnation, release };
    if (newest !== undefined && newest.release !== release)
      for (const input of this.inputs.values()) input.flowedMs = 0;
  }

  /** An agent reports its errors and its flows in turns of their own, so they may come in different heartbeats. */
  takeErrors({ counts }: ErrorCounts): void {
    if (this.deadLetters.size > 0) for (const count of counts) this.period.addErrors(count);
  }

  take(flows: TopicFlows, nowMs: number): void {
    this.period.add(flows);
    const elapsedMs = nowMs - (this.periodSinceMs ??= nowMs - flows.spanMs);
    if (elapsedMs < DRY.periodMs) return;
    // A service without input reports nothing. Such a pause counts only briefly, so that it proves no gap.
    this.period.ms = Math.min(elapsedMs, 2 * DRY.periodMs);
    this.judge(this.period, nowMs);
    if (this.period.isFull) this.onFull();
    this.period = new Period();
    this.periodSinceMs = nowMs;
  }

  listDry(nowMs: number): DryTopic[] {
    return this.isIdle(nowMs) ? [] : [...this.topics.values()].flatMap((flow) => flow.findLoss(nowMs) ?? []);
  }

  listDeadLetters(nowMs: number): DeadLetterLoss[] {
    return this.isIdle(nowMs) ? [] : [...this.deadLetters.values()].flatMap(({ loss }) => loss ?? []);
  }

  /** True if most of the latest records of that topic have met an error in this service. */
  failsOn(topic: string): boolean {
    return this.deadLetters.get(nameTopicInput(topic))?.isFailing === true;
  }

  /** Returns how many requests and records the service usually finishes in `ms` milliseconds. */
  expectWork(ms: number): number {
    const all = this.inputs.get(ANY_INPUT);
    return all === undefined ? 0 : (all.taken * ms) / all.ms;
  }

  sendsTo(topic: string): boolean {
    return (this.topics.get(topic)?.state.sources.length ?? 0) > 0;
  }

  reads(topic: string): boolean {
    return this.inputs.has(nameTopicInput(topic)) || this.deadLetters.has(nameTopicInput(topic));
  }

  /** No loss is listed while the service has long had no input, because nothing is missing then. */
  private isIdle(nowMs: number): boolean {
    return nowMs - (this.periodSinceMs ?? -Infinity) > LAST_FAILURE_MS.until;
  }

  private judgeDeadLetters(period: Period, nowMs: number): void {
    const { deadLetters } = this;
    const passedOn = listPassedOn(period, {
      findRatio: (topic, input) => this.topics.get(topic)?.findRatio(input) ?? 0,
      isKnown: (input) => deadLetters.has(input),
    });
    for (const { topic, countedFor, count } of passedOn) period.removeSent(topic, countedFor, count);
    for (const input of period.handled.keys()) {
      if (deadLetters.has(input)) continue;
      // A handler that `learnInputs` has dropped as the quietest makes room for a new one.
      if (deadLetters.size >= INPUTS_MAX)
        deadLetters.delete([...deadLetters.keys()].find((known) => !this.inputs.has(known)) ?? '');
      if (deadLetters.size < INPUTS_MAX) deadLetters.set(input, new DeadLetters(findTopicOfInput(input) ?? ''));
    }
    for (const [input, ofHandler] of deadLetters) {
      const own = passedOn.filter((sends) => sends.input === input);
      if (ofHandler.advance(period, own)) this.acceptedAtMs = nowMs;
    }
  }

  private judge(period: Period, nowMs: number): void {
    this.judgeDeadLetters(period, nowMs);
    for (const topic of period.sent.keys()) this.addTopic(topic, period);
    const usuallyTaken = new Map(
      Array.from(this.inputs, ([input, { taken, ms }]) => [input, (taken / ms) * period.ms]),
    );
    for (const [topic, flow] of this.topics) {
      if (period.isIncomplete && !period.sent.has(topic)) continue;
      if (flow.advance(period, usuallyTaken, nowMs) === 'accepted') this.acceptedAtMs = nowMs;
    }
    this.learnInputs(period, usuallyTaken);
  }

  private addTopic(topic: string, period: Period): void {
    const { topics } = this;
    if (topics.has(topic)) return;
    if (topics.size >= TOPICS_MAX) {
      const [leastSteady] = [...topics].reduce((a, b) => (b[1].state.steadyMs < a[1].state.steadyMs ? b : a));
      topics.delete(leastSteady);
    }
    const hasFlowedWithoutIt = (input: string): boolean => (this.inputs.get(input)?.flowedMs ?? 0) > SINCE_START_MS / 2;
    const inputs = [...(period.sent.get(topic)?.keys() ?? [])];
    const mayBeBatch = period.sentInBackground.has(topic) || inputs.every(hasFlowedWithoutIt);
    topics.set(topic, new TopicFlow({ topic, sources: [], steadyMs: 0, mayBeBatch, longestGap: 0 }));
  }

  private learnInputs(period: Period, usuallyTaken: ReadonlyMap<string, number>): void {
    const { inputs } = this;
    for (const [input, taken] of period.taken) {
      if (inputs.has(input) || taken === 0) continue;
      if (inputs.size >= INPUTS_MAX)
        inputs.delete([...inputs.values()].reduce((a, b) => (b.taken < a.taken ? b : a)).input);
      inputs.set(input, { input, taken: 0, ms: 0, flowedMs: 0 });
    }
    const keptShare = computeKeptShare(period.ms, HALF_LIFE_MS.load);
    for (const [input, learned] of inputs) {
      const taken = period.taken.get(input) ?? 0;
      // A surge is learned only in part, so that a replay does not become the usual input while it lasts.
      const takenMax = learned.ms < PERIOD.ms ? Infinity : SURGE_TIMES * (usuallyTaken.get(input) ?? 0) + HANDFUL;
      learned.taken = keptShare * learned.taken + Math.min(taken, takenMax);
      learned.ms = keptShare * learned.ms + period.ms;
      if (taken > 0) learned.flowedMs += period.ms;
    }
  }
}
