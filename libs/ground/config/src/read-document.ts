/** Parses YAML text against a schema. Returns its value, or every problem with its line number. */
import type { Document, LineCounter } from 'yaml';
import type { z } from 'zod';
import { didYouMean } from './did-you-mean.js';
import { ruleOf, shown } from './wording.js';
import { parseYaml, valueOf, yamlLibrary } from './yaml-document.js';

export type ReadDocument<T> =
  | {
      readonly kind: 'read';
      readonly value: T;
      /** The line of a path, for problems found outside the schema. */
      readonly lineOf: (path: readonly PropertyKey[]) => number;
    }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

/** `names` lists all valid keys, for typo suggestions; the first is the top-level key. */
export function readDocument<S extends z.ZodType>(
  schema: S,
  text: string,
  names: readonly string[],
): ReadDocument<z.output<S>> {
  if (text.includes('\0'))
    return {
      kind: 'unreadable',
      problems: ['it is not in UTF-8: save it as UTF-8, which some editors call plain text'],
    };
  const yaml = yamlLibrary();
  const lines = new yaml.LineCounter();
  const document = parseYaml(text, { lineCounter: lines, prettyErrors: false });
  if (document.errors.length > 0)
    return {
      kind: 'unreadable',
      problems: document.errors.map(({ pos, message }) => `line ${lines.linePos(pos[0]).line}: ${message}`),
    };
  const lineOf = (path: readonly PropertyKey[]): number => lineIn(document, lines, path);
  if (!yaml.isMap(document.contents))
    return { kind: 'unreadable', problems: [`line 1: it must hold "${names[0]}:", and below that what belongs to it`] };
  let value: unknown;
  try {
    value = valueOf(document, (key) => key === names[0]);
  } catch (error) {
    return { kind: 'unreadable', problems: [`an alias cannot be used: ${(error as Error).message}`] };
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return { kind: 'read', value: parsed.data, lineOf };
  return {
    kind: 'unreadable',
    problems: parsed.error.issues.flatMap((issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map(
            (key) =>
              `line ${lineOf([...issue.path, key])}: nothing here is called "${key}"${didYouMean(key, names) || `; there are ${names.join(', ')}`}`,
          )
        : [
            `line ${lineOf(issue.path)}: ${nameOf(issue.path)} ${valueAt(document, issue.path)}${ruleOf([{ ...issue, path: [] }], undefined)}`,
          ],
    ),
  };
}

/** `routes, entry 2, prefix`. */
const nameOf = (path: readonly PropertyKey[]): string =>
  path.map((step) => (typeof step === 'number' ? `entry ${step + 1}` : String(step))).join(', ');

function valueAt(document: Document, path: readonly PropertyKey[]): string {
  const node = document.getIn(path);
  const isPlain = node === null || ['string', 'number', 'boolean'].includes(typeof node);
  return isPlain ? `is ${shown(node)}: ` : '';
}

/** The line of the key or, if it is missing, of its nearest ancestor. */
function lineIn(document: Document, lines: LineCounter, path: readonly PropertyKey[]): number {
  const yaml = yamlLibrary();
  for (let length = path.length; length > 0; length -= 1) {
    const around = length === 1 ? document.contents : document.getIn(path.slice(0, length - 1), true);
    const name = path[length - 1];
    const pair = yaml.isMap(around)
      ? around.items.find(({ key }) => yaml.isScalar(key) && key.value === name)
      : undefined;
    const node = pair === undefined ? document.getIn(path.slice(0, length), true) : pair.key;
    if (yaml.isNode(node) && node.range) return lines.linePos(node.range[0]).line;
  }
  return 1;
}
