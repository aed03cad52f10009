/** Lets a request go on for longer than the usual time when its service stops. */
import type { ServerResponse } from 'node:http';

/** Gets the monotonic time at which the service began to stop, and returns the time until which the request may go on. */
export type StopDeadline = (stopMs: number) => number;

const DEADLINE = Symbol('stop deadline');
type Marked = ServerResponse & { [DEADLINE]?: StopDeadline };

export function letFinish(response: Marked, deadline: StopDeadline): void {
  response[DEADLINE] = deadline;
}

/** 0 for a request that gets only the usual time. */
export const deadlineOf = (response: Marked, stopMs: number): number => response[DEADLINE]?.(stopMs) ?? 0;
