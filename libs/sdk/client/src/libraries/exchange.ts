/**
 * One attempt over undici. Its events are buffered until the request is committed to this instance, then streamed.
 *
 * A short response is buffered completely, so that a truncated one can be retried on another instance.
 */
import { connectionFault } from '@muster/net';
import type { AttemptResult, Doubt, Running } from '../call/carrier.js';
import { cutOff } from '../call/refusals.js';
import type { Relay } from './relay.js';
import type {
  Dispatch,
  DispatchController,
  DispatchHandler,
  DispatchHeaders,
  DispatchOptions,
} from './undici-types.js';

/** Longer responses are streamed. Bytes. */
const WHOLE_BYTES_MAX = 65_536;

export interface ExchangeParts {
  readonly nodeId: string;
  readonly onHead: (status: number) => void;
  /** Returns how many pieces of a streamed request body have been read. */
  readonly countUploaded: () => number;
}

export class Exchange implements Running<Exchange>, DispatchHandler {
  readonly result: Promise<AttemptResult<Exchange>>;
  wasSent = false;
  streamEnd: Promise<void> | null = null;
  private endStream = (): void => {};
  /** Counts the head and each piece of the response. */
  private receivedCount = 0;
  private settle: (result: AttemptResult<Exchange>) => void = () => {};
  private isSettled = false;
  private controller: DispatchController | null = null;
  private held: ((relay: Relay) => void)[] = [];
  private relay: Relay | null = null;

  constructor(
    dispatch: Dispatch,
    private readonly options: DispatchOptions,
    private readonly parts: ExchangeParts,
  ) {
    this.result = new Promise((resolve) => {
      this.settle = resolve;
    });
    try {
      dispatch(options, this);
    } catch (error) {
      this.finish({ kind: 'body-failed', error: error as Error });
    }
  }

  callOff({ isFault, fault }: Doubt): void {
    if (this.isSettled) return;
    this.finish({ kind: 'called-off', wasSent: this.wasSent, isFault, fault });
    this.controller?.abort(new Error(fault));
  }

  progress(): number | null {
    return this.controller?.paused === true ? null : this.receivedCount + this.parts.countUploaded();
  }

  cut(fault: string): void {
    this.finish({ kind: 'failed', wasSent: this.wasSent, fault });
    this.controller?.abort(cutOff(this.parts.nodeId, fault));
  }

  /** Ends an answer that nobody will read. */
  discard(): void {
    this.controller?.abort(new Error('its status is tried at another instance'));
  }

  /** Forwards buffered and future events to the caller's handler. */
  passTo(relay: Relay): void {
    relay.follow(this.controller);
    this.relay = relay;
    for (const emit of this.held.splice(0)) emit(relay);
  }

  /** The request goes out on a connection now. */
  onRequestStart(controller: DispatchController): void {
    this.controller = controller;
    if (this.isSettled) controller.abort(new Error('it is no longer wanted'));
    else this.wasSent = true;
  }

  onResponseStart(_controller: DispatchController, status: number, headers: DispatchHeaders, text?: string): void {
    this.emit((relay) => relay.handler.onResponseStart?.(relay, status, headers, text));
    this.receivedCount += 1;
    if (status < 200) return;
    this.parts.onHead(status);
    const length = this.options.method === 'HEAD' ? 0 : Number(headers['content-length'] ?? Number.POSITIVE_INFINITY);
    if (length <= WHOLE_BYTES_MAX) return;
    this.streamEnd = new Promise((resolve) => (this.endStream = resolve));
    this.finish({ kind: 'answered', answer: this });
  }

  onResponseData(_controller: DispatchController, chunk: Buffer): void {
    this.receivedCount += 1;
    this.emit((relay) => relay.handler.onResponseData?.(relay, chunk));
  }

  onResponseEnd(_controller: DispatchController, trailers: DispatchHeaders): void {
    this.endStream();
    this.emit((relay) => relay.handler.onResponseEnd?.(relay, trailers));
    this.finish({ kind: 'answered', answer: this });
  }

  onResponseError(_controller: DispatchController, error: Error): void {
    this.endStream();
    if (this.isSettled) return this.emit((relay) => relay.handler.onResponseError?.(relay, error));
    const fault = connectionFault(error);
    this.finish({ kind: 'failed', wasSent: this.wasSent, fault });
  }

  private emit(what: (relay: Relay) => void): void {
    if (this.relay === null) this.held.push(what);
    else what(this.relay);
  }

  private finish(result: AttemptResult<Exchange>): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.settle(result);
  }
}
