/** Finds the call on which an error arose. It needs no asynchronous context. */
import { fieldsOf } from '../hooks/guards.js';
import { causesOf, type Failure } from './failure.js';
import type { Target } from './target.js';

export interface Origin {
  readonly target: Target;
  readonly failure: Failure;
}

/** By the error of a call, or by a request that got a bad status. */
const origins = new WeakMap<object, Origin>();
/** Programs often copy the message of an error into a new one, right after the call. */
let latest: (Origin & { readonly message: string; readonly atMs: number }) | undefined;
/** A shorter message, such as `timeout`, may be a part of any other. */
const QUOTATION = { lengthMin: 16, lengthMax: 1000, withinMs: 5000 };

export function noteOrigin(subject: unknown, origin: Origin, nowMs: number): void {
  if (typeof subject !== 'object' || subject === null) return;
  origins.set(subject, origin);
  const { target, failure } = origin;
  const { message } = fieldsOf(failure.error);
  if (target.isIgnored || typeof message !== 'string') return;
  // Without the error, which may hold the arguments of its call.
  if (message.length >= QUOTATION.lengthMin && message.length <= QUOTATION.lengthMax)
    latest = { target, failure: { ...failure, error: undefined }, message, atMs: nowMs };
}

export function originOf(error: unknown): Origin | undefined {
  for (const one of causesOf(error)) {
    // axios and gRPC make their own errors for a status, and add the request or its trailers.
    const origin = origins.get(one) ?? origins.get((one.request ?? one.metadata) as object);
    if (origin !== undefined) return origin;
  }
  return undefined;
}

/** The latest failed call, if this error quotes its message. */
export function quotedOriginOf(error: unknown, nowMs: number): Origin | undefined {
  const { message } = fieldsOf(error);
  if (typeof message !== 'string' || latest === undefined || nowMs - latest.atMs > QUOTATION.withinMs) return undefined;
  return message.includes(latest.message) ? latest : undefined;
}
