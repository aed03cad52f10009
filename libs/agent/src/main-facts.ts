/**
 * What the main thread knows of the service for a beat: its address, how late its loop runs, its operations and its
 * checks.
 */
import { isPlainUrl, type Logger, type Unreached, UNREACHED_MAX, urlSchema } from '@muster/contracts';
import type { MainFacts } from './engine/messages.js';
import { Checks } from './vitals/checks.js';
import { LoopDelay } from './vitals/loop-delay.js';
import { Operations } from './vitals/operations.js';

export class MainFactsSource {
  readonly checks = new Checks();
  readonly operations = new Operations();
  /** Members that the host of this agent cannot connect to. */
  unreached: () => readonly Unreached[] = () => [];
  private readonly delay: LoopDelay;
  private isUrlReported = false;

  constructor(
    private readonly httpUrl: string | (() => string | undefined) | undefined,
    private readonly logger: Logger,
    private readonly token?: string | (() => string | undefined),
    onTick?: (nowMs: number) => void,
  ) {
    this.delay = new LoopDelay(onTick);
  }

  /**
   * Since the last call; begins a new window and a new run of the checks. `lateMs`: how late the main loop comes to it.
   */
  take(lateMs: number): MainFacts {
    this.checks.runAll();
    return {
      ...this.known(),
      vitals: {
        eventLoopDelayMs: this.delay.take(lateMs),
        errorRate: this.operations.takeErrorRate(),
        checks: this.checks.results(),
      },
      unreached: this.unreachedNow(),
    };
  }

  /** A host that fails to tell it must not end the beats. */
  private unreachedNow(): Unreached[] | undefined {
    try {
      const unreached = this.unreached().slice(0, UNREACHED_MAX);
      return unreached.length === 0 ? undefined : unreached;
    } catch {
      return undefined;
    }
  }

  /** What is known without measuring anything. */
  known(): Omit<MainFacts, 'vitals'> {
    return { httpUrl: this.url(), token: this.tokenNow() };
  }

  close(): void {
    this.delay.close();
  }

  /** A host that fails to tell it must not end the beats. A token read from a file ends with a line break. */
  private tokenNow(): string | undefined {
    if (typeof this.token !== 'function') return this.token?.trim();
    try {
      return this.token()?.trim();
    } catch {
      return undefined;
    }
  }

  /** Null while it is not known: a server that does not listen has no port to tell. */
  url(): string | null {
    const { httpUrl } = this;
    if (typeof httpUrl !== 'function') return httpUrl ?? null;
    let url: string | undefined;
    try {
      url = httpUrl();
    } catch {
      return null;
    }
    if (url === undefined || isPlainUrl(url) || urlSchema.safeParse(url).success) return url ?? null;
    // No coordinator reads a beat with it: better a member that gets no requests than one that is taken for dead.
    if (!this.isUrlReported)
      this.logger.error(
        { httpUrl: url },
        'httpUrl is not the URL of a server: this node gets no requests until it reads http://host:port',
      );
    this.isUrlReported = true;
    return null;
  }
}
