/**
 * The gateway's live stream, with automatic reconnection. The browser resumes a broken stream by itself; this class
 * reopens one that is silent or was refused.
 */
import { atGateway } from '../paths.js';
import type { BriefMessage } from './brief-message.js';
import type { Link } from './link.js';

const PATH = atGateway('/cluster/watch?detail=brief');
const KINDS = ['snapshot', 'member', 'brakes', 'removed', 'pulse'] as const;
/** Pulses come each second. Milliseconds. */
const SILENCE_MS_MAX = 5000;
const LOST_AFTER_MS = 3000;
const PAUSES_MS = [500, 1000, 2000, 5000];

export interface StreamListener {
  onMessage(message: BriefMessage): void;
  onLink(link: Link): void;
}

export class GatewayStream {
  private source: EventSource | null = null;
  private link: Link = { state: 'opening' };
  private receivedMs = performance.now();
  private failures = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private watchdog: ReturnType<typeof setInterval> | undefined;

  constructor(private readonly listener: StreamListener) {}

  get isOpen(): boolean {
    return this.watchdog !== undefined;
  }

  open(): void {
    if (this.isOpen) return;
    this.receivedMs = performance.now();
    this.watchdog = setInterval(() => this.watch(), 1000);
    this.connect();
  }

  /** Reconnects with the new credentials after a sign-in or sign-out. */
  again(): void {
    if (!this.isOpen) return;
    this.failures = 0;
    this.connect();
  }

  close(): void {
    clearInterval(this.watchdog);
    clearTimeout(this.retry);
    this.watchdog = undefined;
    this.source?.close();
    this.source = null;
    // Reset, so that the link state is reported again after the next `open`.
    this.link = { state: 'opening' };
  }

  private connect(): void {
    clearTimeout(this.retry);
    this.source?.close();
    const source = new EventSource(PATH);
    this.source = source;
    for (const kind of KINDS)
      source.addEventListener(kind, ({ data }: MessageEvent<string>) => {
        this.receivedMs = performance.now();
        this.failures = 0;
        // Report the link first, so that the page leaves the signed-out state before it shows data.
        this.reportLink({ state: 'open' });
        this.listener.onMessage(JSON.parse(data) as BriefMessage);
      });
    source.addEventListener('error', () => {
      // Unless the source is closed, the browser is already reconnecting with the last event id.
      if (source === this.source && source.readyState === EventSource.CLOSED) void this.refused();
    });
  }

  /** Schedules a retry, and repeats the request with `fetch`, because `EventSource` hides the reason for a refusal. */
  private async refused(): Promise<void> {
    const pauseMs = PAUSES_MS[Math.min(this.failures, PAUSES_MS.length - 1)];
    this.failures += 1;
    clearTimeout(this.retry);
    this.retry = setTimeout(() => this.connect(), pauseMs);
    const controller = new AbortController();
    try {
      const answer = await fetch(PATH, { signal: controller.signal });
      if (answer.status === 401) this.reportLink({ state: 'signed-out' });
      else if (!answer.ok) this.lose(((await answer.json()) as { message?: string }).message ?? null);
    } catch {
      this.lose(null);
    } finally {
      controller.abort();
    }
  }

  private watch(): void {
    const silentMs = performance.now() - this.receivedMs;
    const isHopeful = this.link.state === 'open' || this.link.state === 'opening';
    if (silentMs > LOST_AFTER_MS && isHopeful) this.lose(null);
    // A silently dropped connection would appear open forever.
    if (silentMs > SILENCE_MS_MAX && this.source?.readyState === EventSource.OPEN) {
      this.receivedMs = performance.now();
      this.connect();
    }
  }

  private lose(why: string | null): void {
    const sinceUnixMs =
      this.link.state === 'lost' ? this.link.sinceUnixMs : Date.now() - (performance.now() - this.receivedMs);
    this.reportLink({ state: 'lost', sinceUnixMs, why });
  }

  private reportLink(link: Link): void {
    if (JSON.stringify(link) === JSON.stringify(this.link)) return;
    this.link = link;
    this.listener.onLink(link);
  }
}
