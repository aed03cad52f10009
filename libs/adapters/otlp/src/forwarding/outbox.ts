/** Holds the exports of one signal until the backend has taken them, and repeats what the protocol allows to repeat. */
import { jitteredBackOffMs, messageOf, type Timer, type Timers } from '@muster/base';
import type { OtlpExport } from '../otlp-export.js';
import type { Attempt, Sender } from './sender.js';

const BACK_OFF = { pauseMsMin: 500, pauseMsMax: 15_000 };
/** A backend's own wish for a pause is cut to this, so that one wrong header cannot end the forwarding. */
const PAUSE_MS_MAX = 60_000;
/** An export that still fails at this age is dropped, because it may be the one that breaks the backend. */
export const AGE_MS_MAX = 15 * 60_000;
/** A restart of the backend is no news, so a failure is only reported after this many rounds of attempts. */
const QUIET_ROUNDS = 3;
/** Each export counts at least this much, so that the limit in bytes also limits the number of empty exports. */
const OVERHEAD_BYTES = 1024;
/** Stands for a partial rejection among the reasons of refusals, so that it too is reported once. */
const PARTLY = 'partly';

export interface OutboxOptions {
  /** What messages call the exports and their backend, such as `traces to http://jaeger:4318`. */
  readonly name: string;
  readonly senders: Readonly<Record<OtlpExport['transport'], Sender>>;
  readonly underWayMax: number;
  readonly timers: Timers;
  readonly say: (line: string) => void;
}

interface Held {
  readonly sent: OtlpExport;
  readonly bytes: number;
  readonly cameAtMs: number;
  isUnderWay: boolean;
}

/** A time of trouble, which lasts until the backend has taken all that waited. */
interface Episode {
  dropped: number;
  wasFailureReported: boolean;
}

export class Outbox {
  /** The size of all exports that are held, including those under way. */
  bytes = 0;
  private held: Held[] = [];
  private underWay = 0;
  private failedRounds = 0;
  private pause: { readonly timer: Timer; readonly isAskedFor: boolean } | null = null;
  private episode: Episode = { dropped: 0, wasFailureReported: false };
  private readonly reportedRefusals = new Set<string>();
  private endFlush: (() => void) | null = null;
  private isClosed = false;

  constructor(private readonly options: OutboxOptions) {}

  /** When the oldest export came that can be dropped. Infinite if there is none. */
  get oldestAtMs(): number {
    return this.held.find(({ isUnderWay }) => !isUnderWay)?.cameAtMs ?? Infinity;
  }

  add(sent: OtlpExport): void {
    const bytes = sent.body.byteLength + JSON.stringify(sent.headers).length + OVERHEAD_BYTES;
    this.held.push({ sent, bytes, cameAtMs: this.options.timers.nowMs(), isUnderWay: false });
    this.bytes += bytes;
  }

  sendWaiting(): void {
    // While the backend fails, one export at a time finds out whether it is back.
    const underWayMax = this.failedRounds > 0 ? 1 : this.options.underWayMax;
    while (this.pause === null && this.underWay < underWayMax) {
      const next = this.held.find(({ isUnderWay }) => !isUnderWay);
      if (next === undefined) return;
      void this.send(next);
    }
  }

  dropOldest(why: string): void {
    const oldest = this.held.find(({ isUnderWay }) => !isUnderWay);
    if (oldest === undefined) return;
    this.remove(oldest);
    if (this.episode.dropped++ === 0) this.options.say(`dropping the oldest ${this.options.name}: ${why}`);
  }

  /** Resolves when nothing is held, or at the next failure: an absent backend must not delay the end of the program. */
  flush(): Promise<void> {
    if (this.held.length === 0 || this.pause?.isAskedFor === true) return Promise.resolve();
    return new Promise((resolve) => {
      this.endFlush = resolve;
      this.endPause();
    });
  }

  close(): void {
    const lost = this.held.length + this.episode.dropped;
    if (lost > 0) this.options.say(`${exportsOf(lost)} of ${this.options.name} could not be passed on before the end`);
    this.isClosed = true;
    this.held = [];
    this.bytes = 0;
    this.pause?.timer.cancel();
    for (const sender of Object.values(this.options.senders)) sender.close();
  }

  private async send(held: Held): Promise<void> {
    held.isUnderWay = true;
    this.underWay++;
    const attempt = await this.options.senders[held.sent.transport]
      .send(held.sent)
      .catch((error: unknown): Attempt => ({ outcome: 'repeat', reason: reasonOf(error) }));
    held.isUnderWay = false;
    this.underWay--;
    if (this.isClosed) return;
    if (attempt.outcome === 'repeat') this.noteFailure(held, attempt.reason, attempt.afterMs);
    else this.noteAnswer(held, attempt);
    const isStuck = this.pause !== null && this.underWay === 0;
    if (this.held.length === 0 || isStuck) this.endFlush?.();
    this.sendWaiting();
  }

  private noteAnswer(held: Held, attempt: Attempt): void {
    const { name, say } = this.options;
    this.remove(held);
    this.failedRounds = 0;
    if (attempt.outcome === 'refused' && !this.reportedRefusals.has(attempt.reason)) {
      this.reportedRefusals.add(attempt.reason);
      say(`the backend refuses ${name} (${attempt.reason}); exports that it refuses are dropped`);
    }
    if (attempt.outcome === 'taken' && attempt.rejectedCount && !this.reportedRefusals.has(PARTLY)) {
      this.reportedRefusals.add(PARTLY);
      say(`the backend rejects a part of ${name} (${attempt.rejectedCount} in one export); its own log may say why`);
    }
    if (attempt.outcome !== 'taken' || this.held.length > 0) return;
    const { dropped, wasFailureReported } = this.episode;
    if (dropped > 0 || wasFailureReported) say(`passing on ${name} has caught up, with ${exportsOf(dropped)} dropped`);
    this.episode = { dropped: 0, wasFailureReported: false };
  }

  private noteFailure(held: Held, reason: string, afterMs: number | undefined): void {
    const { name, say, timers } = this.options;
    if (timers.nowMs() - held.cameAtMs > AGE_MS_MAX) this.dropOldest(`they have waited ${AGE_MS_MAX / 60_000} minutes`);
    // Exports that were under way together fail together, which is one round.
    if (this.pause !== null) return;
    const askedMs = Math.min(afterMs ?? 0, PAUSE_MS_MAX);
    const pauseMs = Math.max(askedMs, jitteredBackOffMs(BACK_OFF, this.failedRounds++));
    const timer = timers.wakeAfter(pauseMs, () => this.endPause(), { holdsProcess: false });
    this.pause = { timer, isAskedFor: askedMs > 0 };
    if (this.failedRounds <= QUIET_ROUNDS || this.episode.wasFailureReported) return;
    this.episode.wasFailureReported = true;
    say(`cannot pass on ${name} (${reason}); keeping them and trying again`);
  }

  private endPause(): void {
    this.pause?.timer.cancel();
    this.pause = null;
    this.sendWaiting();
  }

  private remove(held: Held): void {
    this.held.splice(this.held.indexOf(held), 1);
    this.bytes -= held.bytes;
  }
}

const exportsOf = (count: number): string => (count === 1 ? '1 export' : `${count} exports`);

/** Prefers the underlying error, because the advice that `exchange` adds is about the cluster's own certificates. */
function reasonOf(error: unknown): string {
  const { code } = ((error as Error).cause ?? error) as { code?: unknown };
  return typeof code === 'string' && code !== 'ENOENT' ? code : messageOf(error);
}
