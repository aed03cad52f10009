/** The timer and the check of one watched consumer. Both exist only between `begin` and `rest`. */
import { inspect } from 'node:util';
import { checkOf, ConsumerJudge, type ConsumerVerdict, type FetchWatch, LOOK_INSIDE_MS } from '@muster/consumption';
import type { Logger } from '@muster/contracts';
import type { CheckFunction } from '../vitals/checks.js';
import type { WatchOptions } from './port.js';

export interface WatchHost {
  readonly logger: Logger;
  /** Adds a watch's check to the heartbeats and returns its remover. Null if that fails or the agent has stopped. */
  enrol(watch: Watch, check: CheckFunction): (() => void) | null;
  /** Called at every evaluation while the consumer is stuck. */
  stuck(watch: Watch): void;
}

export class Watch {
  readonly judge: ConsumerJudge;
  verdict: ConsumerVerdict = { state: 'joining' };
  memberId: string | null = null;
  /** Tells the judge what the client does not announce by itself. */
  beforeLook: () => void = () => undefined;
  private timer: NodeJS.Timeout | undefined;
  private withdraw: (() => void) | null = null;
  private isClosed = false;

  constructor(
    private readonly host: WatchHost,
    fetches: FetchWatch,
    readonly options: WatchOptions,
  ) {
    const { patienceMs = 0, remedy, ...others } = options;
    const [unknown] = Object.keys(others);
    if (unknown !== undefined)
      throw new Error(`a watched consumer has no option ${unknown}: there are patienceMs and remedy`);
    if (remedy !== undefined && remedy !== 'exit' && typeof remedy !== 'function')
      throw new Error(`remedy is ${inspect(remedy)}: give it 'exit', or a function that replaces the consumer`);
    if (!Number.isFinite(patienceMs) || patienceMs < 0)
      throw new Error(`patienceMs is ${inspect(patienceMs)}: give it a number of milliseconds, such as 60000`);
    this.judge = new ConsumerJudge(fetches, patienceMs);
  }

  begin(group: string): void {
    if (this.isClosed || this.withdraw !== null) return;
    this.judge.group = group;
    this.withdraw = this.host.enrol(this, () => checkOf(this.verdict, this.memberId));
    if (this.withdraw !== null) this.timer = setInterval(() => this.look(), LOOK_INSIDE_MS).unref();
  }

  /** The application stopped its consumer, and may run it again. */
  rest(): void {
    clearInterval(this.timer);
    this.withdraw?.();
    this.withdraw = null;
    this.judge.joining();
    this.judge.assigned([]);
    this.verdict = { state: 'joining' };
  }

  close(): void {
    this.isClosed = true;
    this.rest();
  }

  private look(): void {
    const { group } = this.judge;
    const wasStuck = this.verdict.state === 'stuck';
    this.beforeLook();
    const verdict = (this.verdict = this.judge.look(performance.now()));
    if (verdict.state !== 'stuck') {
      if (wasStuck) this.host.logger.info({ group }, 'the consumer is no longer stuck');
      return;
    }
    if (!wasStuck)
      this.host.logger.warn({ group, cause: verdict.cause, reason: verdict.reason }, 'a consumer is stuck');
    this.host.stuck(this);
  }
}

/** Handlers throw anything; NestJS throws plain objects with a message. */
export function errorText(error: unknown): string {
  const { message = error } = Object(error) as { readonly message?: unknown };
  return typeof message === 'string' ? message : inspect(message, { breakLength: Infinity });
}
