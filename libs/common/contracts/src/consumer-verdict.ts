/** Why a Kafka consumer is stuck, as its agent or the brokers show it. */
import { z } from 'zod';
import { variant } from './facts.js';

const name = z.string().max(256);
const count = z.int().min(0);
/** -1 if the client has not told it. */
const offset = z.int().min(-1);
/** The message of the handler's or the client's error, redacted. Empty if there is none. */
const error = z.string().max(256);

const standstill = {
  group: name,
  topic: name,
  partition: count,
  /** For how long the partition has made no progress. Milliseconds. */
  stillMs: count,
  /** Records that wait. From an agent it is a lower bound, because a consumer that hangs fetches no more. */
  waiting: count,
};

export const consumerVerdictSchema = z.discriminatedUnion('kind', [
  z
    .object({ kind: z.enum(['hanging', 'outlasting', 'not-advancing', 'uncommitted']), ...standstill, offset })
    .describe(
      'It stands at `offset`. `hanging`: its handler does not return. `outlasting`: its handler takes longer than the session timeout. `not-advancing`: it takes no further record. `uncommitted`: the brokers see no later commit.',
    ),
  z
    .object({ kind: z.enum(['failing', 'repeating']), ...standstill, offset, count, error })
    .describe(
      'It has tried `offset` `count` times. `failing`: its handler fails there. `repeating`: it goes back there by itself.',
    ),
  z
    .object({ kind: z.enum(['not-fetching', 'not-releasing']), ...standstill })
    .describe(
      '`not-fetching`: it has stopped fetching, although the brokers answer. `not-releasing`: it keeps a partition that another member is to take.',
    ),
  z
    .object({ kind: z.enum(['partition-still', 'partition-withheld', 'rebalancing']), ...standstill })
    .describe(
      'What the brokers show of a partition, whoever holds it: no commit, an owner that does not give it up, or a rebalance that does not end.',
    ),
  variant('crashed', 'The consumer has crashed, and does not restart. `record` is the one that caused it.', {
    group: name,
    error,
    record: z.object({ topic: name, partition: count, offset }).optional(),
  }),
  variant('no-codec', 'The consumer has crashed, because its client cannot decompress a record.', {
    group: name,
    codec: name,
  }),
  variant('refused', 'The consumer has crashed, because Kafka answered with this error code.', {
    group: name,
    code: name,
    topic: name.optional(),
  }),
]);
export type ConsumerVerdict = z.infer<typeof consumerVerdictSchema>;
/** The verdicts on a consumer that still runs. */
export type Standstill = Extract<ConsumerVerdict, { stillMs: number }>;
export type ConsumerCrash = Exclude<ConsumerVerdict, Standstill>;
