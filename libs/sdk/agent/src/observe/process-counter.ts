/** Connects the hooks, which belong to the whole process, with the counter of the agent that observes the process. */
import { Counter } from '@muster/counting';
import type { Undo } from '../hooks/guards.js';
import { hasContext, startingWork } from './context.js';
import { JavaScriptErrors } from './error-reader.js';
import { workNames } from './work-names.js';

let hooked: Counter | undefined;
let hasKafkaClient = false;

export function createCounter(hasMessages: boolean, nowMs: number, maskRoute?: (name: string) => string): Counter {
  const errors = new JavaScriptErrors(hasMessages);
  // Only the counter that sees the sends reports flows. Any other would report input that never has an output.
  const reportsFlows = (): boolean => hasKafkaClient && hooked === counter;
  const counter: Counter = new Counter(
    { errors, names: workNames, hasContext, seesLogs: true, usesKafka: reportsFlows },
    nowMs,
    maskRoute,
  );
  return counter;
}

/** Makes the hooks count errors and sent records in this counter. Until then, and after the undo, they count nothing. */
export function hookCounter(counter: Counter): Undo {
  hooked = counter;
  return () => void (hooked = undefined);
}

export const hookedErrors = (): Counter['errors'] | undefined => hooked?.errors;

/** Call it in the context of the application's `send`, whether or not that will succeed. */
export const noteSent = (topic: string, records: number): void =>
  hooked?.flows.addSent(topic, records, startingWork()?.successor ?? startingWork(), performance.now());

/** A process with a Kafka client reports its input even while it sends nothing, because sending nothing may be the fault. */
export const noteKafkaClient = (): void => void (hasKafkaClient = true);

export const usesKafka = (): boolean => hasKafkaClient;
