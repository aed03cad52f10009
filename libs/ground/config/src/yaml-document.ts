/** Parses YAML as people write it for compose and CI: with `<<: *anchor`, and with top-level keys that hold anchors. */
import { createRequire } from 'node:module';
import type { Document, LineCounter } from 'yaml';

/** The parser's weighted count of aliases, against exponential expansion. Its default is too low for 1000 routes. */
const ALIASES_MAX = 10_000;

/** Loaded only when there is something to read: the parser costs start time. */
export const yamlLibrary = (): typeof import('yaml') => createRequire(import.meta.url)('yaml') as typeof import('yaml');

export const parseYaml = (
  text: string,
  options: { lineCounter?: LineCounter; prettyErrors?: boolean; schema?: 'failsafe'; logLevel?: 'error' } = {},
): Document => yamlLibrary().parseDocument(text, { ...options, merge: true });

/** Leaves out unknown top-level keys that begin with `x-` or carry an anchor. Throws if an alias cannot be resolved. */
export function valueOf(document: Document, isKnown: (key: string) => boolean): unknown {
  const yaml = yamlLibrary();
  const value: unknown = document.toJS({ maxAliasCount: ALIASES_MAX });
  if (!yaml.isMap(document.contents)) return value;
  for (const pair of document.contents.items) {
    const key = String(pair.key);
    const hasAnchor = yaml.isNode(pair.value) && pair.value.anchor !== undefined;
    if (!isKnown(key) && (key.startsWith('x-') || hasAnchor)) Reflect.deleteProperty(value as object, key);
  }
  return value;
}
