/** JSON that does not depend on the order of keys, for digests that survive `jq -S` and editors. */

/** In pieces, so that a large value can be hashed over many turns: one for each element of a top-level list. */
export function* sortedJsonPieces(object: object): Generator<string> {
  for (const [key, value] of sortedEntries(object)) {
    yield `\n${JSON.stringify(key)}:`;
    if (!Array.isArray(value)) yield sortedJson(value);
    else for (const element of value as unknown[]) yield `,${sortedJson(element)}`;
  }
}

function sortedJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sortedJson).join()}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  return `{${sortedEntries(value)
    .map(([key, inner]) => `${JSON.stringify(key)}:${sortedJson(inner)}`)
    .join()}}`;
}

const sortedEntries = (object: object): [string, unknown][] =>
  Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .toSorted(([one], [other]) => (one < other ? -1 : 1));
