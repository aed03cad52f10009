/** How much work of one route, or how many calls of one operation, have ended well, and which errors they have met. */
import { errorClassOf, harmlessCode } from '@muster/base';
import { type CountedError, ERROR_KINDS_MAX, type ErrorCount } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { quoteMessage } from '../redaction/error-texts.js';
import { originOf } from '../runtime/frames.js';
import { causesOf } from './failure.js';
import { LoggedLine } from './logged-line.js';
import type { MetError } from './met-error.js';

/**
 * A message is reported only if most of the last `kept` samples have it, because it is shown as the error of all that
 * work. Samples lie apart, so that a storm of errors costs little and one burst does not decide.
 */
const SAMPLES = { kept: 8, apartMs: 500 };
/** A new kind replaces one that the interval has not seen, and is otherwise not counted. */
const KINDS_MAX = 8;

type Identity = Omit<CountedError, 'n' | 'refused' | 'message' | 'at'>;

function identify({ source, error, via, operation, isWrite, isCallFailure }: MetError): Identity {
  const code = causesOf(error)
    .flatMap((cause) => harmlessCode(cause.code) ?? [])
    .at(-1);
  return {
    source,
    name: error instanceof LoggedLine ? '' : errorClassOf(error),
    ...(code !== undefined && { code }),
    ...(via !== undefined && { via }),
    ...(operation && { operation }),
    ...(isWrite && { isWrite }),
    ...(isCallFailure && { isCallFailure }),
  };
}

/** Empty if redaction has left no word. */
function readMessage(error: unknown): string {
  const message = error instanceof LoggedLine ? error.quote() : quoteMessage(error);
  return /\p{L}/u.test(message) ? message : '';
}

class ErrorKind {
  n = 0;
  refused: CountedError['refused'];
  private messages: string[] = [];
  private sampledAtMs = -Infinity;
  /** The stacks of these errors are read late, because that changes what Node prints if one is uncaught. */
  private samples: unknown[] = [];
  /** The first error of this interval. */
  private example: unknown;

  constructor(private readonly identity: Identity) {}

  get total(): number {
    return this.n + (this.refused?.n ?? 0);
  }

  sample(error: unknown, hasMessages: boolean, nowMs: number): void {
    if (this.total === 0) this.example = error;
    if (!hasMessages || nowMs - this.sampledAtMs < SAMPLES.apartMs) return;
    this.sampledAtMs = nowMs;
    if (this.samples.push(error) > SAMPLES.kept) this.samples.shift();
  }

  reset(): void {
    this.n = 0;
    this.refused = this.example = undefined;
    this.samples = [];
  }

  report(): CountedError {
    const sampled = this.samples.map((error) => safely(() => readMessage(error)) ?? '');
    this.messages = [...this.messages, ...sampled].slice(-SAMPLES.kept);
    const { messages, n, refused } = this;
    const at = safely(() => originOf(this.example));
    const message = messages.find((text) => messages.filter((other) => other === text).length > messages.length / 2);
    return { ...this.identity, ...(message && { message }), ...(at && { at }), n, ...(refused && { refused }) };
  }
}

export class ErrorTally {
  /** In this interval. */
  n = 0;
  hasErrors = false;
  /** It has counts that no heartbeat has carried yet. */
  isListed = false;
  /** Its last report had errors, so coordinators wait to hear that those have ended. */
  hadErrors = false;
  firstAtMs = Infinity;
  sentAtMs = -Infinity;
  /** The database to which its work writes, and the share of its recent work without errors that has done so. */
  writes: { to: string; share: number } | undefined;
  private earlier = 0;
  private kinds: Map<string, ErrorKind> | undefined;

  /** `to` is the database of an operation. */
  constructor(
    readonly of: string,
    readonly to?: string,
  ) {}

  /** The errors of one request, message, job or call. Each kind counts once for it. */
  addErrors(errors: readonly MetError[], refusal: number | undefined, hasMessages: boolean, nowMs: number): void {
    const byKind = new Map(errors.map((met) => [this.findKind(identify(met)), met.error]));
    for (const [kind, error] of byKind) {
      if (kind === undefined) continue;
      this.hasErrors = true;
      kind.sample(error, hasMessages, nowMs);
      if (refusal === undefined) kind.n += 1;
      else kind.refused = { n: (kind.refused?.n ?? 0) + 1, status: refusal };
    }
  }

  /** Ends an interval that is reported. */
  take(of: string, nowMs: number): ErrorCount {
    const { to, n, earlier } = this;
    const errors = [...(this.kinds?.values() ?? [])]
      .filter(({ total }) => total > 0)
      .sort((a, b) => b.total - a.total)
      .slice(0, ERROR_KINDS_MAX)
      .map((kind) => kind.report());
    this.hadErrors = errors.some((error) => error.n > 0);
    this.sentAtMs = nowMs;
    this.earlier = 0;
    this.reset();
    return { of, ...(to !== undefined && { to }), n, ...(earlier > 0 && { earlier }), ...(errors[0] && { errors }) };
  }

  /** Ends an interval that is not reported. One with errors is dropped, so that it is not learned as free of them. */
  skip(): void {
    if (!this.hasErrors) this.earlier += this.n;
    this.reset();
  }

  private reset(): void {
    this.n = 0;
    this.hasErrors = false;
    for (const kind of this.kinds?.values() ?? []) kind.reset();
  }

  private findKind(identity: Identity): ErrorKind | undefined {
    const kinds = (this.kinds ??= new Map<string, ErrorKind>());
    const key = Object.values(identity).join(' ');
    const known = kinds.get(key);
    if (known !== undefined) return known;
    if (kinds.size >= KINDS_MAX) {
      const idle = [...kinds].find(([, { total }]) => total === 0);
      if (idle === undefined) return undefined;
      kinds.delete(idle[0]);
    }
    const kind = new ErrorKind(identity);
    kinds.set(key, kind);
    return kind;
  }
}
