/** The error of a consumer or of its handler, as heartbeats may carry it. */
import { errorClassOf } from '@muster/base';
import { fieldsOf, safely, type Undo } from '../hooks/guards.js';
import { quoteMessage } from '../redaction/error-texts.js';

/** Number of agents in this process with `errorMessages: false`. */
let objections = 0;

export function withoutMessages(): Undo {
  objections += 1;
  return () => void (objections -= 1);
}

/** Handlers throw anything; NestJS throws plain objects with a message. Any other object may be the record itself. */
export function errorText(error: unknown): string {
  const message = safely(() => fieldsOf(error).message) ?? error;
  return objections > 0 || Object(message) === message ? errorClassOf(error) : quoteMessage(error);
}
