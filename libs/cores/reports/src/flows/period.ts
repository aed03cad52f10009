/** This file adds up what the members of a service have taken in and sent during some time. */
import type { TopicFlows } from '@muster/contracts';
import { isJob } from '../routes.js';

/** This input stands for all inputs together. Records count for it if the agent cannot tell what they were sent for. */
export const ANY_INPUT = '';
const OF_TOPIC = 'topic ';
/** Further inputs and topics of a service are not counted. */
export const INPUTS_MAX = 128;
export const TOPICS_MAX = 64;

/** Returns the topic that an input reads, or undefined if the input is a route or another handler. */
export const findTopicOfInput = (input: string): string | undefined =>
  input.startsWith(OF_TOPIC) ? input.slice(OF_TOPIC.length) : undefined;

export function addCount(counts: Map<string, number>, key: string, count: number): void {
  if (counts.has(key) || counts.size < INPUTS_MAX) counts.set(key, (counts.get(key) ?? 0) + count);
}

export class Period {
  ms = 0;
  /** Maps each input to its requests or records that have ended well. */
  readonly taken = new Map<string, number>([[ANY_INPUT, 0]]);
  /** Maps each input to the records that were sent for it, to any topic. */
  readonly sentForInput = new Map<string, number>([[ANY_INPUT, 0]]);
  /** Maps each topic and then each input to the records that were sent to that topic for that input. */
  readonly sent = new Map<string, Map<string, number>>();
  /** Holds the topics to which a job or a timer has sent. */
  readonly sentInBackground = new Set<string>();
  /** True if some sends were not counted, so that a missing topic may still flow. */
  isIncomplete = false;

  add({ inputs, outputs, isTruncated = false }: TopicFlows): void {
    // A handler is known by its topic, so that a release may rename the handler.
    const inputsByName = new Map(inputs.map(({ of, topic }) => [of, topic === undefined ? of : OF_TOPIC + topic]));
    this.isIncomplete ||= isTruncated;
    for (const { of, n } of inputs) {
      if (isJob(of)) continue;
      addCount(this.taken, inputsByName.get(of) ?? of, n);
      addCount(this.taken, ANY_INPUT, n);
    }
    for (const { topic, of, n } of outputs) {
      const isBackground = of === '' || isJob(of ?? '');
      const input = of === undefined || isBackground ? ANY_INPUT : (inputsByName.get(of) ?? of);
      if (input !== ANY_INPUT) addCount(this.sentForInput, input, n);
      addCount(this.sentForInput, ANY_INPUT, n);
      this.addSent(topic, input, n, isBackground);
    }
  }

  private addSent(topic: string, input: string, count: number, isBackground: boolean): void {
    if (!this.sent.has(topic) && this.sent.size >= TOPICS_MAX) {
      this.isIncomplete = true;
      return;
    }
    const byInput = this.sent.get(topic) ?? new Map<string, number>();
    this.sent.set(topic, byInput);
    addCount(byInput, input, count);
    if (isBackground) this.sentInBackground.add(topic);
  }
}
