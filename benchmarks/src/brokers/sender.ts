/** Posts numbered log records without a break, as a careful client does: a post that fails is repeated with the same ids. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

export const SERVICE = 'drill';
/** In each post. */
const RECORDS = 40;
/** Keys; enough to reach nearly every partition. */
const SOURCES = 40;
const PAUSE_MS = 100;

export interface SendRate {
  readonly pauseMs: number;
  /** With fewer than all, the sources take turns. */
  readonly sourcesPerPost: number;
}

export class Sender {
  /** Records. */
  acknowledged = 0;
  readonly failures: string[] = [];
  /** When the latest post was acknowledged, by `performance.now()`. */
  lastAckMs = 0;
  private isStopped = false;
  private readonly running: Promise<void>;

  constructor(
    private readonly post: (records: readonly object[]) => Promise<unknown>,
    private readonly rate: SendRate = { pauseMs: PAUSE_MS, sourcesPerPost: SOURCES },
  ) {
    this.running = this.run();
  }

  /** Resolves once the last post is acknowledged. */
  stop(): Promise<void> {
    this.isStopped = true;
    return this.running;
  }

  private async run(): Promise<void> {
    const { pauseMs, sourcesPerPost } = this.rate;
    for (let number = 0; !this.isStopped; number++) {
      const records = Array.from({ length: RECORDS }, (_, at) => ({
        id: randomUUID(),
        service: SERVICE,
        source: `source-${(number * sourcesPerPost + (at % sourcesPerPost)) % SOURCES}`,
        message: String(number),
      }));
      while (!(await this.succeeds(records))) await pause(PAUSE_MS);
      this.acknowledged += records.length;
      this.lastAckMs = performance.now();
      await pause(pauseMs);
    }
  }

  private async succeeds(records: readonly object[]): Promise<boolean> {
    try {
      await this.post(records);
      return true;
    } catch (error) {
      this.failures.push(String(error));
      return false;
    }
  }
}
