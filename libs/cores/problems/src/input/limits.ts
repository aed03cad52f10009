/** Limits the size of a problem, because every problem is stored in the replicated log. */
import { plain } from '@muster/explain';

export const TITLE_LENGTH_MAX = 300;
export const REASON_LENGTH_MAX = 700;
export const NODE_IDS_MAX = 10;
export const AFFECTED_MAX = 100;
export const SYMPTOMS_MAX = 10;
/** A listed symptom names at most this many routes. */
export const ROUTES_MAX = 20;

/** Makes a text safe to print on one line, and shortens it with an ellipsis if it is too long. */
export function truncate(text: string, lengthMax: number): string {
  const printable = plain(text);
  return (printable.length <= lengthMax ? printable : `${printable.slice(0, lengthMax - 1)}…`).toWellFormed();
}
/** A problem, or a silence of a recurring warning, keeps at most this many pairs of a series and its error. */
export const FAILURE_IDS_MAX = 50;
