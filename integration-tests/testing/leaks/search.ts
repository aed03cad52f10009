/** Finds words in what has left a process, and says where they stand. */

const CONTEXT_CHARS = 100;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
/** A shorter piece of a word may be a piece of any other word. */
const ASCII_PIECE = /[a-z]{6,}/g;

/** A word also counts in the encoding of a URL, and as what remains of it without its letters beyond ASCII. */
function patternOf(word: string): string {
  if (/^\d+$/.test(word)) return String.raw`(?<![\da-z]|\d\.)${word}(?![\da-z])`;
  const spellings = [word, word.toUpperCase(), word.charAt(0).toUpperCase() + word.slice(1)];
  const pieces = /[^ -~]/.test(word) ? (word.match(ASCII_PIECE) ?? []) : [];
  return [...spellings, ...spellings.map(encodeURIComponent), ...pieces].join('|');
}

/** Each key and string of a value, with the route or member to which it belongs and the name of its field. */
function* textsIn(value: unknown, owner = '', field = ''): Generator<readonly [place: string, text: string]> {
  if (typeof value === 'string') yield [`${owner} ${field}`.trim(), value];
  if (typeof value !== 'object' || value === null) return;
  const { route, of, nodeId } = value as Record<string, unknown>;
  const own = [route, of, nodeId].find((name) => typeof name === 'string') ?? owner;
  for (const [key, inner] of Object.entries(value)) {
    yield [`${own} (a key)`, key];
    yield* textsIn(inner, own, Array.isArray(value) ? field : key);
  }
}

/** One example for each place at which one of the words stands, in any case. */
export function findWords(words: readonly string[], value: unknown): string[] {
  const pattern = new RegExp(words.map(patternOf).join('|'), 'iu');
  const examples = new Map<string, string>();
  for (const [place, whole] of textsIn(value)) {
    const text = whole.replaceAll(UUID, 'UUID');
    const at = text.search(pattern);
    if (at >= 0) examples.set(place, text.slice(Math.max(0, at - CONTEXT_CHARS), at + CONTEXT_CHARS));
  }
  return [...examples].map(([place, text]) => `${place}: ${text}`).toSorted();
}
