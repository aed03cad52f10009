/** Cuts the statement at a frame out of its source. It counts brackets and parses nothing, so it suits any dialect. Pure. */
import type { Excerpt } from '../runtime/bundle.js';

/** A message is often built just before it is thrown or logged, so these lines count as part of the statement. */
const LINES_BEFORE = 2;
/** These limits bound a statement in minified code, which has no lines. */
const LENGTH_MAX = { before: 200, after: 600 };

export function cutStatement({ text, at }: Excerpt): string {
  const before = text.slice(Math.max(0, at - LENGTH_MAX.before), at).split('\n');
  const after = text.slice(at, at + LENGTH_MAX.after);
  return before.slice(-LINES_BEFORE - 1).join('\n') + after.slice(0, findEnd(after));
}

/** A statement ends with the first line after which no bracket is open. */
function findEnd(text: string): number {
  let depth = 0;
  for (const { 0: sign, index } of text.matchAll(/[()\n]/g)) {
    if (sign !== '\n') depth += sign === '(' ? 1 : -1;
    else if (depth <= 0) return index;
  }
  return text.length;
}
