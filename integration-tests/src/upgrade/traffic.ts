/**
 * Requests through gateways, all the time, sent as a load balancer sends them: in turn to those that say they are
 * ready, and to the next one where no connection is taken. Whatever is answered otherwise than with success has failed.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@muster/testing';

const WORKERS = 3;
const INTERVAL_MS = 30;
const BATCH = 5;
const CHECK_EVERY_MS = 200;
const ANSWER_MS_MAX = 10_000;

export interface TrafficOptions {
  /** Of the log records; no others have it. */
  readonly service: string;
  /** False where a single consumer answers, which is away while it is restarted. */
  readonly areLogsRead: boolean;
}

export class Traffic {
  /** Ids of log records that a producer has acknowledged. */
  readonly acknowledged = new Set<string>();
  /** Requests that were answered with success. Count. */
  answered = 0;
  readonly failures: string[] = [];
  private readonly ready: Set<string>;
  private readonly open = new Set<Promise<unknown>>();
  private readonly stopping = new AbortController();
  private readonly running: Promise<unknown>;
  private turn = 0;

  constructor(
    private readonly gateways: readonly string[],
    private readonly options: TrafficOptions,
  ) {
    this.ready = new Set(gateways);
    this.running = Promise.all([this.check(), ...Array.from({ length: WORKERS }, () => this.work())]);
  }

  /**
   * Resolves when nothing is sent to that gateway any more, and everything that was asked before, of anybody, is
   * answered.
   */
  async leaves(url: string): Promise<void> {
    await until(`nobody to ask ${url}`, () => !this.ready.has(url));
    await Promise.all(this.open);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async check(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      await Promise.all(
        this.gateways.map(async (url) => {
          const answer = await fetch(`${url}/health/ready`).catch(() => null);
          await answer?.text();
          // One without a connection is passed over anyway.
          if (answer?.ok === true) this.ready.add(url);
          else if (answer !== null) this.ready.delete(url);
        }),
      );
      await pause(CHECK_EVERY_MS);
    }
  }

  private async work(): Promise<void> {
    const { service, areLogsRead } = this.options;
    const kinds: readonly (() => Promise<unknown>)[] = [
      () => this.post(),
      () => this.send('/cluster/status'),
      ...(areLogsRead ? [() => this.send(`/api/logs/count?service=${service}`)] : []),
    ];
    while (!this.stopping.signal.aborted)
      for (const ask of kinds) {
        const request = ask();
        this.open.add(request);
        await request;
        this.open.delete(request);
        await pause(INTERVAL_MS);
      }
  }

  private async post(): Promise<void> {
    const records = Array.from({ length: BATCH }, (_, position) => ({
      id: randomUUID(),
      level: 'info',
      service: this.options.service,
      message: 'a record of the drill',
      attributes: { position },
    }));
    const isDone = await this.send('/api/logs', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(records),
    });
    if (isDone) for (const { id } of records) this.acknowledged.add(id);
  }

  private async send(path: string, init: RequestInit = {}): Promise<boolean> {
    const what = `${init.method ?? 'GET'} ${path}`;
    const passedOver: string[] = [];
    for (const url of this.inTurn()) {
      try {
        const answer = await fetch(url + path, { ...init, signal: AbortSignal.timeout(ANSWER_MS_MAX) });
        const text = await answer.text();
        if (answer.ok) this.answered += 1;
        else this.failures.push(`${what} at ${url}: ${answer.status} ${text}`);
        return answer.ok;
      } catch (error) {
        const { message, cause } = error as Error & { cause?: Error & { code?: string } };
        if (cause?.code !== 'ECONNREFUSED') {
          this.failures.push(`${what} at ${url}: ${message}, ${cause?.message}`);
          return false;
        }
        passedOver.push(url);
      }
    }
    this.failures.push(`${what}: no gateway is ready; no connection to ${passedOver.join(', ') || 'any'}`);
    return false;
  }

  private inTurn(): readonly string[] {
    const ready = this.gateways.filter((url) => this.ready.has(url));
    this.turn += 1;
    const first = this.turn % Math.max(1, ready.length);
    return [...ready.slice(first), ...ready.slice(0, first)];
  }
}
