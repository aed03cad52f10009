/** A line that the application has logged as an error without an error object, and the place that has logged it. */
import { redact } from '@muster/base';
import { gatherEvidence } from '../redaction/gather-evidence.js';
import { framesOf } from '../runtime/frames.js';

const STACK = /^(\w*(?:Error|Exception))(?:: ([^]*?))?\n +at /;
/** A longer message is not searched for the frames that follow it. */
const STACK_HEAD_MAX = 2000;
/** The frames of the agent and of a logger lie above the application's, and may be more than Node's default of ten. */
const FRAMES_MAX = 24;

export class LoggedLine {
  /** V8 formats this stack only when it is read, which happens for a few samples. */
  private readonly site: { stack?: string } = {};

  /** Must be called while the application's call of its logger is on the stack. */
  constructor(private readonly texts: readonly string[]) {
    const limit = Error.stackTraceLimit;
    // `Reflect.set` does not throw if the intrinsics are frozen.
    Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
    Error.captureStackTrace(this.site, LoggedLine);
    Reflect.set(Error, 'stackTraceLimit', limit);
  }

  /** The words of the line that the source of the place that has logged it vouches for. */
  quote(): string {
    return redact(this.texts.join(' '), gatherEvidence(this.site));
  }
}

/**
 * A logger such as that of NestJS takes an error as the text of its stack, which says more than the line beside it.
 * The stack of another program, such as a browser's, is only text.
 */
export function readLoggedTexts(texts: readonly string[]): unknown {
  for (const stack of texts) {
    const [, name, message = ''] = STACK.exec(stack.slice(0, STACK_HEAD_MAX)) ?? [];
    if (name !== undefined && framesOf({ message, stack }).length > 0) return { name, message, stack };
  }
  return new LoggedLine(texts);
}
