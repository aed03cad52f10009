/** The handled error that goes with the failures of one route. */
import { errorClassOf } from '@muster/base';
import type { Failures, HandledError } from '@muster/contracts';
import type { Failure, Handled } from './failure.js';
import { describeHandled } from './handled-errors.js';

/** An error is redacted this often at most, so a storm of failures costs little. */
const EVERY_MS = 1000;

export class Quotation {
  private latest: { kind: string; atMs: number; handled: HandledError | undefined } | undefined;

  constructor(private readonly hasMessages: boolean) {}

  add({ code, error }: Failure, handled: Handled | undefined, nowMs: number): void {
    if (this.latest?.handled !== undefined && nowMs - this.latest.atMs < EVERY_MS) return;
    const kind = `${code} ${error === undefined ? error : errorClassOf(error)}`;
    this.latest = { kind, atMs: nowMs, handled: handled && describeHandled(handled, this.hasMessages) };
  }

  /** A route reports its commonest failure, which may be of another kind than its latest. */
  addedTo(failures: Failures): Failures {
    const { kind, handled } = this.latest ?? {};
    const isAlike = !failures.via && kind === `${failures.code} ${failures.error?.split(':')[0]}`;
    const isRepeated = failures.error?.includes(handled?.error.replace(/^\w+: /, '') ?? '');
    return handled && isAlike && !isRepeated ? { ...failures, handled } : failures;
  }
}
