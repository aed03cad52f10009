/** The controller that an undici handler sees; it stays the same across attempts. */
import type { DispatchController, DispatchHandler } from './undici-types.js';

export class Relay implements DispatchController {
  reason: Error | null = null;
  private readonly stopping = new AbortController();
  private target: DispatchController | null = null;

  constructor(readonly handler: DispatchHandler) {}

  /** Aborted when the caller gives up before an instance answers. */
  get signal(): AbortSignal {
    return this.stopping.signal;
  }

  /** Delegates to the controller of the attempt that was answered. */
  follow(controller: DispatchController | null): void {
    this.target = controller;
  }

  get aborted(): boolean {
    return this.reason !== null;
  }

  get paused(): boolean {
    return this.target?.paused ?? false;
  }

  get rawHeaders(): unknown {
    return this.target?.rawHeaders ?? null;
  }

  get rawTrailers(): unknown {
    return this.target?.rawTrailers ?? null;
  }

  abort(reason: Error): void {
    this.reason ??= reason;
    if (this.target === null) this.stopping.abort(reason);
    else this.target.abort(reason);
  }

  pause(): void {
    this.target?.pause();
  }

  resume(): void {
    this.target?.resume();
  }
}
