/**
 * Tracks the patterns and queues from which this process takes messages. Senders and consumers report a digest of the
 * masked name, by which coordinators match them. A digest of the real name would give away a phone number in that name.
 */
import { SUBSCRIPTIONS_MAX } from '@muster/contracts';
import { computeDigest, memoized } from '@muster/counting';
import { safely, type Undo } from '../hooks/guards.js';
import { maskedName } from './work-names.js';

/** Returns the digest of a destination, whose name begins with its library, as in `bullmq send-email`. */
export const digestOf = memoized((destination) => computeDigest(maskedName(destination)));

const digests = new Set<string>();
let joined = '';
let listener: (() => void) | undefined;

/** A subscription is never removed, so that the last heartbeat of a worker still says what the worker has consumed. */
export function noteSubscription(destination: string): void {
  if (digests.size < SUBSCRIPTIONS_MAX) joined = [...digests.add(digestOf(destination))].join('');
  safely(() => listener?.());
}

/** Tells the listener of subscriptions about a schedule, because that makes the process a worker too. */
export const noteSchedule = (): void => safely(() => listener?.());

export const subscriptions = (): string => joined;

export function onSubscription(take: () => void): Undo {
  listener = take;
  return () => void (listener = undefined);
}
