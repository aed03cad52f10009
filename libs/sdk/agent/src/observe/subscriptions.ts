/**
 * The destinations from which this process takes messages: patterns and queues. Senders and consumers report a digest
 * of the masked name, by which coordinators match them. One of the real name would give away a phone number in it.
 */
import { DIGEST_LENGTH, SUBSCRIPTIONS_MAX } from '@muster/contracts';
import { safely, type Undo } from '../hooks/guards.js';
import { memoized } from '../hooks/memoized.js';
import { hashOf, maskedName } from './work-names.js';

/** `destination` begins with its library: `bullmq send-email`. */
export const digestOf = memoized((destination) =>
  hashOf(maskedName(destination)).toString(36).padStart(DIGEST_LENGTH, '0'),
);

const digests = new Set<string>();
let joined = '';
let listener: (() => void) | undefined;

/** It lasts as long as the process, so that the last heartbeat of a worker still says what it has consumed. */
export function noteSubscription(destination: string): void {
  if (digests.size < SUBSCRIPTIONS_MAX) joined = [...digests.add(digestOf(destination))].join('');
  safely(() => listener?.());
}

/** A process with a schedule is a worker too, though nobody sends to it. */
export const noteSchedule = (): void => safely(() => listener?.());

export const subscriptions = (): string => joined;

export function onSubscription(take: () => void): Undo {
  listener = take;
  return () => void (listener = undefined);
}
