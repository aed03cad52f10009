/** The first request id of a process. */
import { randomInt } from 'node:crypto';

/**
 * Random, so that a late answer to a read from before a restart is not taken for the answer to a new read. Leaves room
 * for 2^52 requests.
 */
export function firstRequestId(): number {
  return randomInt(2 ** 47) + 1;
}
