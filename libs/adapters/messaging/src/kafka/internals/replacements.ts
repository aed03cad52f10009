/** Modules of kafkajs that we replace, each with the function that makes the replacement from the original. */
import { fetchReader } from './record-batches.js';
import { grouping, produceWriter } from './record-writing.js';

export const REPLACEMENTS: Readonly<Record<string, (original: never) => object>> = {
  'kafkajs/src/protocol/requests/produce/v3/request.js': produceWriter,
  'kafkajs/src/producer/groupMessagesPerPartition.js': grouping,
  'kafkajs/src/protocol/requests/fetch/v4/decodeMessages.js': fetchReader,
};
