/** Finds the first record of a fetch that a consumer would be given: no transaction marker, and not aborted. */
import type { Fetched } from '../internals/brokers.js';

export function firstRecord(
  { messages, abortedTransactions }: Fetched,
  from: number,
): { offset: number; isRecord: boolean } {
  let aborted = abortedTransactions;
  let readTo = from;
  for (const { offset: text, isControlRecord, batchContext } of messages) {
    const offset = Number(text);
    const covers = ({ producerId, firstOffset }: Fetched['abortedTransactions'][number]): boolean =>
      batchContext?.inTransaction === true && producerId === batchContext.producerId && Number(firstOffset) <= offset;
    if (isControlRecord === true) aborted = aborted.filter((transaction) => !covers(transaction));
    else if (offset >= from && !aborted.some(covers)) return { offset, isRecord: true };
    readTo = Math.max(readTo, offset + 1);
  }
  return { offset: readTo, isRecord: false };
}
