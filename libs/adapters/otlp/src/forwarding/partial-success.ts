/** Reads from a successful answer how many spans, data points or log records the backend has rejected all the same. */
import { gunzipSync } from 'node:zlib';
import { messagesAt, numberAt } from './protobuf-fields.js';

/** An answer holds only a count and a sentence, so the rest of a longer one is not read. */
export const ANSWER_BYTES_READ = 65_536;
const GZIP = Buffer.of(0x1f, 0x8b);
const REJECTED_IN_JSON = /"rejected_?(?:spans|data_?points|log_?records)"\s*:\s*"?(\d+)/i;

/** Takes an `Export…ServiceResponse` in protobuf or JSON, plain or with gzip. Any other answer rejects nothing. */
export function countRejected(answer: Buffer): number {
  try {
    const isZipped = answer.subarray(0, GZIP.length).equals(GZIP);
    const message = isZipped ? gunzipSync(answer, { maxOutputLength: ANSWER_BYTES_READ }) : answer;
    const text = message.toString('utf8', 0, ANSWER_BYTES_READ);
    if (text.startsWith('{')) return Number(REJECTED_IN_JSON.exec(text)?.[1] ?? 0);
    const [partialSuccess] = messagesAt(message, 1);
    return partialSuccess === undefined ? 0 : numberAt(partialSuccess, 1);
  } catch {
    return 0;
  }
}
