/**
 * Forwards the requests of lease holders in batches when many come at once, as after an election. One by one, each
 * would need a connection, and wait for seconds until a busy leader accepts it.
 */
import { leaseAnswerSchema, leaseRequestSchema } from '@muster/contracts';
import { z } from 'zod';
import type { Passed, PassedOn } from '../connections/leader-client.js';

/** Limit on unbatched requests in flight. */
const SINGLES_MAX = 16;
/** Together these stay below the route's limit of 1 MiB. */
const BATCH_REQUESTS_MAX = 200;
const REQUEST_BYTES_MAX = 4096;
const STEPS = /\/steps$/;

export const leaseBatchSchema = z.object({ requests: z.array(leaseRequestSchema).min(1).max(BATCH_REQUESTS_MAX) });
export const leaseBatchAnswerSchema = z.object({ answers: z.array(leaseAnswerSchema.omit({ isForwarded: true })) });
export type LeaseBatchAnswer = z.infer<typeof leaseBatchAnswerSchema>;

export type Pass = (passed: Passed, isOver: () => boolean) => Promise<PassedOn>;

interface Queued {
  readonly passed: Passed;
  readonly resolve: (result: PassedOn | Promise<PassedOn>) => void;
}

export class LeaseBatches {
  private singles = 0;
  /** By leader and token, so that the leader checks each request against the token that it came with. */
  private readonly queues = new Map<string, Queued[]>();

  constructor(private readonly send: Pass) {}

  pass(passed: Passed, isOver: () => boolean): Promise<PassedOn> {
    if (this.singles < SINGLES_MAX || !STEPS.test(passed.url) || Buffer.byteLength(passed.text) > REQUEST_BYTES_MAX) {
      this.singles += 1;
      return this.send(passed, isOver).finally(() => (this.singles -= 1));
    }
    return new Promise((resolve) => {
      const key = `${passed.url} ${passed.headers['authorization'] ?? ''}`;
      const queue = this.queues.get(key);
      if (queue === undefined) void this.drain(key, { passed, resolve }, isOver);
      else queue.push({ passed, resolve });
    });
  }

  /** Sends one batch at a time. Requests that arrive meanwhile form the next batch. */
  private async drain(key: string, first: Queued, isOver: () => boolean): Promise<void> {
    const queue = [first];
    const url = first.passed.url.replace(STEPS, '/batch');
    this.queues.set(key, queue);
    while (queue.length > 0) {
      const batch = queue.splice(0, BATCH_REQUESTS_MAX);
      const text = `{"requests":[${batch.map(({ passed }) => passed.text).join(',')}]}`;
      const result = await this.send({ ...first.passed, url, text }, isOver);
      if (result.kind !== 'answered' || result.statusCode >= 500) {
        for (const { resolve } of [...batch, ...queue.splice(0)]) resolve(result);
        break;
      }
      const answers = leaseBatchAnswerSchema.safeParse(result.body).data?.answers;
      // Fall back to single requests, because a refusal may concern only one of them.
      for (const [at, { passed, resolve }] of batch.entries())
        resolve(answers?.length === batch.length ? { ...result, body: answers[at] } : this.send(passed, isOver));
    }
    this.queues.delete(key);
  }
}
