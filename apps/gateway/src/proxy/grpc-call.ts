/**
 * What a gRPC caller sends, over all attempts of its call: the deadline and the messages.
 *
 * Messages are passed on as they come, and never parsed. The first ones are also kept until an answer begins, because a
 * member may refuse a call unread after they have left.
 */
import type { ClientHttp2Stream } from 'node:http2';
import { type StreamResponse, wasReset } from '@muster/service-host';
import type { RequestContext } from './request-context.js';
import { noteForwarded } from './spent-buffers.js';

const KEPT_BYTES_MAX = 65_536;
const TIMEOUT = /^(\d{1,8})([HMSmun])$/;
const UNIT_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };
/** The header has room for eight digits. */
const TIMEOUT_VALUE_MAX = 99_999_999;

interface Target {
  readonly stream: ClientHttp2Stream;
  readonly onTooLarge: () => void;
}

export class GrpcCall {
  readonly response: StreamResponse;
  /** The time that the caller allows. Infinity if it has set no deadline. Milliseconds. */
  readonly timeoutMs: number;
  private kept: Buffer[] = [];
  private target: Target | null = null;
  private isAttached = false;
  private hasEnded = false;

  constructor(private readonly context: RequestContext) {
    this.response = context.response as unknown as StreamResponse;
    const [, value, unit = ''] = TIMEOUT.exec(String(context.request.headers['grpc-timeout'])) ?? [];
    this.timeoutMs = value === undefined ? Number.POSITIVE_INFINITY : Number(value) * (UNIT_MS[unit] ?? 1);
  }

  get deadlineMs(): number {
    return this.context.startedMs + this.timeoutMs;
  }

  /** The value of `grpc-timeout` for the time that is left. */
  formatTimeout(nowMs: number): string {
    const leftMs = Math.max(1, Math.ceil(this.deadlineMs - nowMs));
    return leftMs <= TIMEOUT_VALUE_MAX ? `${leftMs}m` : `${Math.min(Math.ceil(leftMs / 1000), TIMEOUT_VALUE_MAX)}S`;
  }

  /** Sends all messages so far to this member, and then each one as it comes. */
  sendTo(target: Target): void {
    const source = this.response.stream;
    this.target = target;
    for (const chunk of this.kept) target.stream.write(chunk);
    if (this.hasEnded || source.endAfterHeaders) return void target.stream.end();
    if (!this.isAttached) source.on('data', this.onData).once('end', this.onEnd);
    this.isAttached = true;
    source.resume();
  }

  /** Holds further messages back until another member is tried. */
  stopSending(): void {
    this.target = null;
    if (!this.response.writableFinished) this.response.stream.pause();
  }

  /** From now on, the call cannot go to another member. */
  commit(): void {
    this.context.bodyUse.isUsed = true;
    this.kept = [];
  }

  private readonly onData = (chunk: Buffer): void => {
    const { target } = this;
    const { bodyUse } = this.context;
    if (target === null) return;
    noteForwarded(chunk);
    bodyUse.readBytes += chunk.length;
    if (bodyUse.readBytes > bodyUse.bytesMax) return target.onTooLarge();
    if (bodyUse.readBytes > KEPT_BYTES_MAX) this.commit();
    if (!bodyUse.isUsed) this.kept.push(chunk);
    if (!target.stream.writable || target.stream.write(chunk)) return;
    this.response.stream.pause();
    bodyUse.onBackPressure();
    target.stream.once('drain', () => this.target === target && this.response.stream.resume());
  };

  /** A call that was cancelled must not look complete to the member. */
  private readonly onEnd = (): void => {
    this.hasEnded = !wasReset(this.response.stream);
    if (this.hasEnded) this.target?.stream.end();
  };
}
