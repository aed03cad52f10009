/**
 * Represents a request, message or job that is under way, with the times that only the event loop can tell. Contexts may
 * keep the object alive long after its end, so it holds nothing large.
 */
import { CountedWork } from '@muster/counting';
import { busyMsAt, responsiveMsAt, wasStarved } from '../runtime/stalls.js';
import { noteAction, noteWoken } from './self-time.js';

export class Work extends CountedWork {
  /** The error of the last failed call, even one that says nothing against the server, such as a duplicate key. */
  callError: unknown;
  /** The last error that the work has logged after that call. */
  loggedError: unknown;
  /** True if `loggedError` was logged below the level `error`. */
  isWarning = false;
  /** Node's request object, while the work is a request under way. */
  request: object | undefined;

  private readonly responsiveBeforeMs: number;
  private readonly busyBeforeMs: number;

  constructor(startedMs: number, queuedMs = 0) {
    super(startedMs, queuedMs);
    this.responsiveBeforeMs = responsiveMsAt(startedMs);
    this.busyBeforeMs = noteWoken(this, startedMs);
  }

  /** Fills in `selfMs` and `busyMs`. Call it just before the work is counted. */
  measure(nowMs: number): void {
    this.busyMs = this.busyMsUntil(noteAction(this, nowMs));
  }

  /** Returns the part of the duration that was spent neither on a call nor in the event loop. */
  idleMs(nowMs: number): number {
    const notBusyMs = this.durationMs(nowMs) - this.busyMsUntil(busyMsAt(nowMs));
    return this.uses.reduce((restMs, use) => restMs - use.waitedMs(nowMs), notBusyMs);
  }

  isStarved(nowMs: number): boolean {
    return wasStarved(nowMs - this.startedMs, responsiveMsAt(nowMs) - this.responsiveBeforeMs);
  }

  override end(): void {
    super.end();
    this.callError = this.loggedError = this.request = undefined;
  }

  private busyMsUntil(loopBusyMs: number): number {
    return this.queuedMs + Math.max(0, loopBusyMs - this.busyBeforeMs);
  }
}
