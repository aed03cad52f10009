/** Finds the single records in the text of a request: one, an array of them, or one per line. Pure. */
import { parseJson } from '../reader/json.js';
import type { ReceivedBody } from './received-body.js';

/** Most records that one array may carry. */
export const ITEMS_MAX = 1000;
/** Higher than `ITEMS_MAX`, because log shippers limit batches by bytes, not lines. */
export const LINES_MAX = 10_000;

export type Items =
  | { readonly kind: 'items'; readonly items: readonly unknown[]; readonly isList: boolean }
  /** No JSON at all. */
  | { readonly kind: 'unreadable'; readonly reason: string }
  | { readonly kind: 'rejected'; readonly reason: string };

const unreadable = (reason: string): Items => ({ kind: 'unreadable', reason });
const rejected = (reason: string): Items => ({ kind: 'rejected', reason });

export function itemsOf({ text, isLines }: ReceivedBody): Items {
  if (text.trim() === '') return unreadable(`the body is empty: send a record, or an array of 1 to ${ITEMS_MAX}`);
  if (isLines) return itemsOfLines(text);
  const parsed = parseJson(text);
  if (parsed.kind === 'rejected') {
    // Many clients send newline-delimited JSON as `application/json`.
    const lines = text.trimEnd().includes('\n') ? itemsOfLines(text) : null;
    return lines?.kind === 'items' ? lines : unreadable(`the body is ${parsed.reason}`);
  }
  if (!Array.isArray(parsed.value)) return { kind: 'items', items: [parsed.value], isList: false };
  const items: readonly unknown[] = parsed.value;
  if (items.length === 0) return rejected(`the array is empty: send 1 to ${ITEMS_MAX} records`);
  if (items.length > ITEMS_MAX)
    return rejected(`the array has ${items.length} records: send at most ${ITEMS_MAX} per request`);
  return { kind: 'items', items, isList: true };
}

function itemsOfLines(text: string): Items {
  const items: unknown[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const parsed = parseJson(line);
    if (parsed.kind === 'rejected') return unreadable(`line ${index + 1} of the body is ${parsed.reason}`);
    items.push(parsed.value);
  }
  if (items.length > LINES_MAX)
    return rejected(`the body has ${items.length} lines: send at most ${LINES_MAX} per request`);
  return { kind: 'items', items, isList: true };
}
