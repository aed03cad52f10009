/** This file adds up what the members of a service have taken in and sent during some time. */
import type { CountedError, ErrorCount, FlowInput, TopicFlows } from '@muster/contracts';
import { identifyError } from '../caught-errors/error-series.js';
import { isHandler, isJob } from '../routes.js';

/** This input stands for all inputs together. Records count for it if the agent cannot tell what they were sent for. */
export const ANY_INPUT = '';
const OF_TOPIC = 'topic ';
/** Further inputs and topics of a service are not counted. */
export const INPUTS_MAX = 128;
export const TOPICS_MAX = 64;
/** Further kinds of error of one handler are not counted in a period. */
const ERRORS_MAX = 16;

/** Returns the topic that an input reads, or undefined if the input is a route or another handler. */
export const findTopicOfInput = (input: string): string | undefined =>
  input.startsWith(OF_TOPIC) ? input.slice(OF_TOPIC.length) : undefined;

export function addCount(counts: Map<string, number>, key: string, count: number): void {
  if (counts.has(key) || counts.size < INPUTS_MAX) counts.set(key, (counts.get(key) ?? 0) + count);
}

export const nameTopicInput = (topic: string): string => OF_TOPIC + topic;

/** Counts all records that a topic's handler has finished, and those of them that have met an error. */
export interface Handled {
  readonly name: string;
  count: number;
  withError: number;
}

type SentCounts = Map<string, Map<string, number>>;

function addSends(counts: SentCounts, topic: string, input: string, count: number): void {
  const byInput = counts.get(topic) ?? new Map<string, number>();
  counts.set(topic, byInput);
  addCount(byInput, input, count);
}

export class Period {
  ms = 0;
  /** Maps each input to its requests or records that have ended well. */
  readonly taken = new Map<string, number>([[ANY_INPUT, 0]]);
  /** Maps each input to the records that were sent for it, to any topic. */
  readonly sentForInput = new Map<string, number>([[ANY_INPUT, 0]]);
  /** Maps each topic and then each input to the records that were sent to that topic for that input. */
  readonly sent: SentCounts = new Map();
  /** Holds the part of `sent` whose handler had met an error. */
  readonly sentAfterError: SentCounts = new Map();
  /** Maps the input of each topic to what its handler has done. */
  readonly handled = new Map<string, Handled>();
  /** Maps the name of each handler to the errors of its work that has not failed, by their kind. */
  readonly errors = new Map<string, Map<string, CountedError>>();
  /** Holds the topics to which a job or a timer has sent. */
  readonly sentInBackground = new Set<string>();
  /** True if some sends were not counted, so that a missing topic may still flow. */
  isIncomplete = false;
  /** True if a topic was left out because of the limits of this class. */
  isFull = false;

  add({ inputs, outputs, isTruncated = false }: TopicFlows): void {
    // A handler is known by its topic, so that a release may rename the handler.
    const inputsByName = new Map(inputs.map(({ of, topic }) => [of, topic === undefined ? of : nameTopicInput(topic)]));
    this.isIncomplete ||= isTruncated;
    for (const { of, n } of inputs) {
      if (isJob(of)) continue;
      addCount(this.taken, inputsByName.get(of) ?? of, n);
      addCount(this.taken, ANY_INPUT, n);
    }
    for (const input of inputs) this.addHandled(input);
    for (const { topic, of, n, afterError = 0 } of outputs) {
      const isBackground = of === '' || isJob(of ?? '');
      const input = of === undefined || isBackground ? ANY_INPUT : (inputsByName.get(of) ?? of);
      if (afterError === n && this.takeRetries(topic, input, n)) continue;
      if (input !== ANY_INPUT) addCount(this.sentForInput, input, n);
      addCount(this.sentForInput, ANY_INPUT, n);
      this.addSent(topic, input, n, isBackground);
      if (afterError > 0 && !isBackground && this.sent.has(topic))
        addSends(this.sentAfterError, topic, input, afterError);
    }
  }

  addErrors({ of, errors = [] }: ErrorCount): void {
    if (errors.length === 0 || !isHandler(of)) return;
    if (!this.errors.has(of) && this.errors.size >= INPUTS_MAX) return;
    const byKind = this.errors.get(of) ?? new Map<string, CountedError>();
    this.errors.set(of, byKind);
    for (const error of errors) {
      const id = identifyError(error);
      const earlier = byKind.get(id);
      if (earlier !== undefined || byKind.size < ERRORS_MAX)
        byKind.set(id, { ...earlier, ...error, n: (earlier?.n ?? 0) + error.n });
    }
  }

  /** Dead letters are no output that must go on, so they are taken out before the flows are learned. */
  removeSent(topic: string, input: string, count: number): void {
    const byInput = this.sent.get(topic);
    const left = (byInput?.get(input) ?? 0) - count;
    if (left > 0) byInput?.set(input, left);
    else byInput?.delete(input);
    if (byInput?.size === 0) this.sent.delete(topic);
    for (const summed of new Set([input, ANY_INPUT])) addCount(this.sentForInput, summed, -count);
  }

  /**
   * A handler that sends a record back to its own topic after an error will try it again. Such an attempt is taken out,
   * so that each record counts once. Returns false if the sends are no retries.
   */
  private takeRetries(topic: string, sentFor: string, count: number): boolean {
    const input = nameTopicInput(topic);
    const handled = sentFor === input || sentFor === ANY_INPUT ? this.handled.get(input) : undefined;
    // If the agent cannot tell what it sends for, the errors of that topic's handler must account for the sends.
    if (handled === undefined || (sentFor === ANY_INPUT && handled.withError < count)) return false;
    const retryCount = Math.min(count, handled.withError);
    handled.count -= retryCount;
    handled.withError -= retryCount;
    return true;
  }

  private addHandled({ of, topic, n, failed = 0, withError = 0 }: FlowInput): void {
    if (topic === undefined) return;
    const input = nameTopicInput(topic);
    if (!this.handled.has(input) && this.handled.size >= INPUTS_MAX) {
      this.isFull = true;
      return;
    }
    const handled = this.handled.get(input) ?? { name: of, count: 0, withError: 0 };
    this.handled.set(input, handled);
    handled.count += n + failed;
    handled.withError += withError;
  }

  private addSent(topic: string, input: string, count: number, isBackground: boolean): void {
    if (!this.sent.has(topic) && this.sent.size >= TOPICS_MAX) {
      this.isIncomplete = true;
      this.isFull = true;
      return;
    }
    addSends(this.sent, topic, input, count);
    if (isBackground) this.sentInBackground.add(topic);
  }
}
