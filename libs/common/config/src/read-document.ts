/** Parses YAML text against a schema. Returns its value, or every problem with its line number. */
import type { Document, LineCounter } from 'yaml';
import type { z } from 'zod';
import { didYouMean } from './did-you-mean.js';
import { ruleOf, shown } from './wording.js';
import { readYaml, yamlLibrary } from './yaml-document.js';

export type ReadDocument<T> =
  | {
      readonly kind: 'read';
      readonly value: T;
      /** The line of a path, for problems found outside the schema. */
      readonly lineOf: (path: readonly PropertyKey[]) => number;
    }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

/** Neither the value of this key nor anything below it is quoted. */
const SECRET_KEY = 'headers';
/** A longer or stranger key may be a whole line that lacks a blank, value included. */
const QUOTABLE_KEY = /^[\p{L}\d_. -]{1,32}$/u;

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
  const read = readYaml(text, { isKnown: (key) => key === names[0] });
  if (read.kind === 'unreadable') return read;
  const { value, document, lines } = read;
  const lineOf = (path: readonly PropertyKey[]): number => lineIn(document, lines, path);
  if (!yamlLibrary().isMap(document.contents))
    return { kind: 'unreadable', problems: [`line 1: it must hold "${names[0]}:", and below that what belongs to it`] };
  const first = schema.safeParse(value);
  const parsed = first.success ? first : schema.safeParse(withTextAsWritten(value, first.error.issues, text));
  if (parsed.success) return { kind: 'read', value: parsed.data, lineOf };
  return {
    kind: 'unreadable',
    problems: parsed.error.issues.flatMap((issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map(
            (key) =>
              `line ${lineOf([...issue.path, key])}: nothing here is called ${QUOTABLE_KEY.test(key) ? `"${key}"` : 'so'}${didYouMean(key, names) || `; there are ${names.join(', ')}`}`,
          )
        : [`line ${lineOf(issue.path)}: ${problemOf(document, issue)}`],
    ),
  };
}

/** YAML reads `true` and `1.10` as a boolean and a number. Where the schema wants text, takes them as written. */
function withTextAsWritten(value: unknown, issues: readonly z.core.$ZodIssue[], text: string): unknown {
  const at = (root: unknown, path: readonly PropertyKey[]): unknown =>
    path.reduce((around, step) => (around as Readonly<Record<PropertyKey, unknown>> | null | undefined)?.[step], root);
  const paths = issues
    .filter((issue) => issue.code === 'invalid_type' && issue.expected === 'string')
    .map(({ path }) => path)
    .filter((path) => ['number', 'boolean'].includes(typeof at(value, path)));
  if (paths.length === 0) return value;
  const written = readYaml(text, { schema: 'failsafe' });
  if (written.kind === 'read')
    for (const path of paths)
      Reflect.set(at(value, path.slice(0, -1)) as object, path.at(-1) ?? '', at(written.value, path));
  return value;
}

function problemOf(document: Document, issue: z.core.$ZodIssue): string {
  const isMap = issue.code === 'invalid_type' && issue.expected === 'record';
  const rule = isMap
    ? 'must be a section, with one "name: value" on each line'
    : ruleOf([{ ...issue, path: [] }], undefined);
  const secretAt = issue.path.indexOf(SECRET_KEY);
  if (secretAt === -1) return `${nameOf(issue.path)} ${valueAt(document, issue.path)}${rule}`;
  return `${nameOf(issue.path.slice(0, secretAt + 1))}${secretAt === issue.path.length - 1 ? '' : ': this one'} ${rule}`;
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
