/**
 * Publishes the records given on stdin, reads them back and prints them, with the number of calls to the parts of
 * kafkajs that we replace. The argument names the brokers.
 */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { json } from 'node:stream/consumers';
import { createMessageBus } from '../src/create-message-bus.js';
import { deferred } from '../src/shared/signal.js';

const require = createRequire(import.meta.url);
const calls = { grouping: 0, writing: 0, reading: 0 };

function countCalls(part: keyof typeof calls, file: string): void {
  const path = require.resolve(`kafkajs/src/${file}`);
  const original = require(path) as (...given: unknown[]) => unknown;
  require.cache[path]!.exports = (...given: unknown[]) => {
    calls[part]++;
    return original(...given);
  };
}

countCalls('grouping', 'producer/groupMessagesPerPartition');
countCalls('writing', 'protocol/recordBatch/record/v0');
countCalls('reading', 'protocol/recordBatch/record/v0/decoder');

const sent = (await json(process.stdin)) as { key: string; value: string; headers: Record<string, string> }[];
const bus = createMessageBus(`kafka://${process.argv[2]}`, { clientId: 'replacements' });
const name = `replacements-${randomUUID()}`;
await bus.ensureTopics([{ name, partitionCount: 1, cleanup: 'delete', retentionMs: 600_000 }]);
await bus.publish(
  name,
  sent.map((record) => ({ ...record, value: Buffer.from(record.value) })),
);

const read: unknown[] = [];
const done = deferred<void>();
await bus.subscribe({
  topics: [name],
  group: name,
  from: 'earliest',
  onBatch: async ({ records }) => {
    for (const { key, value, headers } of records)
      read.push({ key, value: Buffer.from(value ?? []).toString(), headers });
    if (read.length >= sent.length) done.resolve();
  },
});
await done.promise;
await bus.close();
process.stdout.write(JSON.stringify({ calls, read }));
