/**
 * Parses YAML as people write it for compose and CI: with `<<: *anchor`, and with top-level keys that hold anchors.
 * The parser's errors and warnings quote the text at fault, which may be a password, so none of them leaves this file.
 */
import { createRequire } from 'node:module';
import { withLineFeeds } from '@muster/base';
import type { Document, ErrorCode, LineCounter } from 'yaml';
import { firstInvisible, withPlainSpaces } from './invisible.js';

export type ReadYaml =
  | { readonly kind: 'read'; readonly value: unknown; readonly document: Document; readonly lines: LineCounter }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

interface Options {
  /** Unknown top-level keys are left out if they begin with `x-` or carry an anchor. Default: all are known. */
  readonly isKnown?: (key: string) => boolean;
  /** `failsafe` reads every scalar as text. */
  readonly schema?: 'failsafe';
}

/** The offset in the text, and what is wrong there. */
type Fault = readonly [offset: number, rule: string];

/** The parser's weighted count of aliases, against exponential expansion. Its default is too low for 1000 routes. */
const ALIASES_MAX = 10_000;

const QUOTE_IT = 'put a value with special characters in single quotes';
const RULES: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_DQ_ESCAPE: 'a backslash begins an escape between double quotes: use single quotes',
  BAD_INDENT: 'the indentation is wrong, or a bracket is not closed',
  BLOCK_AS_IMPLICIT_KEY: `the indentation is wrong, or a value has a colon and a blank: ${QUOTE_IT}`,
  DUPLICATE_KEY: 'this name is there twice',
  MISSING_CHAR: 'a quote, bracket, comma, colon or blank is missing',
  MULTILINE_IMPLICIT_KEY: 'a name needs a colon and a blank after it',
  MULTIPLE_DOCS: 'a second document begins, and only one is read',
  TAB_AS_INDENT: 'indent with blanks, not with tabs',
};

/** Loaded only when there is something to read: the parser costs start time. */
export const yamlLibrary = (): typeof import('yaml') => createRequire(import.meta.url)('yaml') as typeof import('yaml');

export function readYaml(text: string, { isKnown = () => true, ...options }: Options = {}): ReadYaml {
  const yaml = yamlLibrary();
  const lines = new yaml.LineCounter();
  // The parser takes no CR for a line break, so a comment in the first line would swallow the whole text.
  const document = yaml.parseDocument(withPlainSpaces(withLineFeeds(text)), {
    ...options,
    lineCounter: lines,
    logLevel: 'error',
    merge: true,
  });
  const faults = document.errors.length > 0 ? syntaxFaults(document) : swallowedValues(document);
  const problems = faults.map(([offset, rule]) => `line ${lines.linePos(offset).line}: ${rule}`);
  if (problems.length > 0) return { kind: 'unreadable', problems: [...new Set(problems)] };
  try {
    return { kind: 'read', value: valueOf(document, isKnown), document, lines };
  } catch {
    return { kind: 'unreadable', problems: ['an alias cannot be used: it is expanded too often, or `<<` gets no map'] };
  }
}

const syntaxFaults = ({ errors }: Document): Fault[] =>
  errors.map(({ pos, code }) => [pos[0], RULES[code] ?? `this is not valid YAML: ${QUOTE_IT}`]);

/**
 * Unquoted values that YAML takes for an alias, a tag or an anchor. The last two would silently be empty. Also names
 * that look right and are not.
 */
function swallowedValues(document: Document): Fault[] {
  const yaml = yamlLibrary();
  const faults: Fault[] = [];
  const anchors = new Set<string>();
  const unusedEmpty = new Map<string, Fault>();
  const fault = (offset: number | undefined, sign: string, taken: string): Fault => [
    offset ?? 0,
    `a value that begins with ${sign} is read as ${taken}: ${QUOTE_IT}`,
  ];
  yaml.visit(document, {
    Pair(_, { key }) {
      if (!yaml.isScalar(key) || key.type !== 'PLAIN') return;
      const invisible = firstInvisible(key.source ?? '');
      if (invisible !== null) faults.push([key.range?.[0] ?? 0, `a name contains ${invisible}: type the name again`]);
    },
    Alias(_, { source, range }) {
      if (!anchors.has(source)) faults.push(fault(range?.[0], '*', 'an alias, and no anchor above has its name'));
      unusedEmpty.delete(source);
    },
    Value(_, node) {
      if (node.anchor !== undefined) anchors.add(node.anchor);
      if (!yaml.isScalar(node) || node.type !== 'PLAIN' || node.source !== '') return;
      if (node.anchor !== undefined) unusedEmpty.set(node.anchor, fault(node.range?.[0], '&', 'an anchor'));
      if (node.tag?.startsWith('!') === true) faults.push(fault(node.range?.[0], '!', 'a tag'));
    },
  });
  return [...faults, ...unusedEmpty.values()];
}

function valueOf(document: Document, isKnown: (key: string) => boolean): unknown {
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
