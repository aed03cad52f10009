/**
 * Reads the configuration of one service: environment over file over defaults.
 *
 * Reports every problem at once, each with key, variable, value and rule. Knows no service and reads no global: the
 * environment comes in, the file is read by the given function.
 */
import { readFileSync } from 'node:fs';
import { savedText } from '@muster/base';
import type { z } from 'zod';
import { ConfigError } from './config-error.js';
import { didYouMean } from './did-you-mean.js';
import { type Environment, plainEnvironment } from './environment.js';
import { fileSettings, isMap, sectionOf, shownAsSection } from './file-settings.js';
import { choiceOf, fromText, fromYaml, millisecondsOf } from './from-text.js';
import { firstInvisible } from './invisible.js';
import { isToolVariable, KNOWN_SECTIONS } from './known-names.js';
import { choicesOf, envName, type Leaf, leavesOf, sectionsOf } from './leaf.js';
import { filled } from './placeholders.js';
import { RELATIONS } from './relations.js';
import { withoutNamedSecrets } from './without-secrets.js';
import { ruleOf, shown } from './wording.js';
import { readYaml } from './yaml-document.js';

export interface ConfigSource {
  readonly env: Environment;
  /** Reads the files that `MUSTER_CONFIG` and `node.zoneFile` name. Default: from disk, in UTF-8 or UTF-16. */
  readonly readFile?: (path: string) => string;
}

/** By the key of the setting. */
type FileValues = ReadonlyMap<string, unknown>;
type Values = Record<string, Record<string, unknown>>;

/** Where a value was written, for the message. */
interface Given {
  readonly value: unknown;
  readonly from: string;
  /** The value before placeholders were expanded, because variables may hold secrets. */
  readonly written: unknown;
  /** Referenced variables that are not set. */
  readonly missing: readonly string[];
}

export function loadConfig<S extends z.ZodType>(schema: S, given: ConfigSource): z.output<S> {
  return load(schema, { ...given, env: plainEnvironment(given.env) });
}

function load<S extends z.ZodType>(schema: S, source: ConfigSource): z.output<S> {
  const problems: string[] = [];
  const leaves = leavesOf(schema);
  const file = readSections(schema, source, problems);
  problems.push(...unknownVariables(schema, leaves, source.env));
  const given = new Map<string, Given>();
  const values: Values = Object.fromEntries(sectionsOf(schema).map(([section]) => [section, {}]));
  const valid = new Map<string, unknown>();
  for (const leaf of leaves) {
    const found =
      find(leaf, source.env, file) ??
      findAlias(leaf, leaves, source.env, file) ??
      findZone(leaf, { leaves, source, file }, problems);
    const [section, name] = leaf.path;
    if (found !== null) {
      given.set(leaf.key, found);
      (values[section] ??= {})[name] = found.value;
    }
    const parsed = leaf.schema.safeParse(found?.value);
    if (found !== null && found.missing.length > 0) problems.push(problemOf(leaf, found, whyMissing(found.missing)));
    else if (parsed.success) valid.set(leaf.key, parsed.data);
    else if (leaf.meta.yamlExample !== undefined && !isMap(found?.value))
      problems.push(problemOf(leaf, found, `must be a map in YAML or JSON, such as ${leaf.meta.yamlExample}`));
    else problems.push(problemOf(leaf, found, ruleOf(parsed.error.issues, leaf.meta.range)));
  }
  problems.push(...brokenRelations(leaves, given, valid));
  if (problems.length > 0) throw new ConfigError(problems);
  return deepFreeze(parseWhole(schema, { values, leaves, given }));
}

/** Checks the rules that span a service's whole schema. Single values were checked before. */
function parseWhole<S extends z.ZodType>(
  schema: S,
  at: { values: Values; leaves: readonly Leaf[]; given: ReadonlyMap<string, Given> },
): z.output<S> {
  const parsed = schema.safeParse(at.values);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const key = issue.path.join('.');
    const leaf = at.leaves.find((candidate) => candidate.key === key);
    return leaf === undefined
      ? `${key || 'configuration'}: ${issue.message}`
      : problemOf(leaf, at.given.get(key) ?? null, issue.message);
  });
  throw new ConfigError(problems);
}

/** The first place that names a setting. An empty variable counts as absent: compose files pass `${X:-}`. */
function find(leaf: Leaf, env: Environment, file: FileValues): Given | null {
  for (const name of [leaf.env, leaf.meta.env]) {
    const text = name === undefined ? undefined : env[name];
    if (name !== undefined && text !== undefined && text !== '') return givenBy(leaf, text, name, env);
  }
  const value = file.get(leaf.key);
  return value === undefined || value === null ? null : givenBy(leaf, value, 'the file', env);
}

/** The names that other systems use for settings. Muster's own name takes precedence. */
const ALIASES: Readonly<Record<string, string>> = {
  'node.id': 'cluster.nodeId',
  'node.advertiseHost': 'cluster.hostname',
};

function findAlias({ key }: Leaf, leaves: readonly Leaf[], env: Environment, file: FileValues): Given | null {
  const alias = leaves.find((leaf) => leaf.key === ALIASES[key]);
  const found = alias === undefined ? null : find(alias, env, file);
  return found === null || found.value === 'auto' ? null : found;
}

/** The content of `node.zoneFile`, for `node.zone`. An empty file counts as absent. */
function findZone(
  { key }: Leaf,
  { leaves, source, file }: { leaves: readonly Leaf[]; source: ConfigSource; file: FileValues },
  problems: string[],
): Given | null {
  const leaf = key === 'node.zone' ? leaves.find((one) => one.key === 'node.zoneFile') : undefined;
  const path = leaf === undefined ? null : find(leaf, source.env, file);
  if (leaf === undefined || typeof path?.value !== 'string' || path.missing.length > 0) return null;
  try {
    const value = textOf(path.value, source).trim();
    return value === '' ? null : { value, from: path.value, written: value, missing: [] };
  } catch (error) {
    problems.push(problemOf(leaf, path, `cannot be read: ${whyUnread(error)}`));
    return null;
  }
}

/** Converts text to the setting's type, except literal scalars in the file: `"8"` in YAML is not a number. */
function givenBy(leaf: Leaf, written: unknown, from: string, env: Environment): Given | null {
  const { value, missing } = filled(written, env);
  if (value === '' && value !== written) return null;
  const isText = from !== 'the file' || value !== written || leaf.kind === 'list' || leaf.kind === 'map';
  const read =
    typeof value === 'string'
      ? (choiceOf(choicesOf(leaf), value) ??
        (leaf.kind === 'number' && leaf.key.endsWith('Ms') ? millisecondsOf(value) : undefined) ??
        (leaf.meta.yamlExample === undefined ? undefined : fromYaml(value)) ??
        (isText ? fromText(leaf.kind, value) : value))
      : value;
  return { value: read, from, written: value === written ? read : written, missing };
}

const whyMissing = (names: readonly string[]): string =>
  `${names.join(' and ')} must be set in the environment, or write $\${ for the text itself`;

/** The values of these settings stay out of messages, which end up in logs. */
const SECRET = /(password|secret|token|key)s?$|^notify\.((?!page)\w+Url|receivers)$/i;

/** A connection string of an unknown form cannot be masked in part. */
const mayBeSecret = (key: string, value: unknown): boolean =>
  SECRET.test(key) ||
  (/^(database|redis)\.url$/.test(key) && typeof value === 'string' && !/^[\w+:]+:\/|^$/.test(value));
/** A mistyped name may hold a secret, so only short numbers and booleans are quoted. */
const HARMLESS = /^(\d{0,6}|true|false)$/i;

function secretWith(value: unknown): string {
  const invisible = firstInvisible(JSON.stringify(value) ?? '');
  return invisible === null ? 'a secret' : `a secret with ${invisible}`;
}

function problemOf(leaf: Leaf, given: Given | null, rule: string): string {
  const value =
    given === null
      ? leaf.defaultValue === undefined
        ? 'not set'
        : `${shown(leaf.defaultValue)} (default)`
      : `${mayBeSecret(leaf.key, given.written) ? secretWith(given.written) : shown(given.written)} from ${given.from}`;
  // The error message for an address may quote a part of it.
  return `${leaf.key} (${leaf.env}) is ${value}: ${leaf.key.endsWith('.url') ? withoutNamedSecrets(rule) : rule}`;
}

function brokenRelations(
  leaves: readonly Leaf[],
  given: ReadonlyMap<string, Given>,
  valid: ReadonlyMap<string, unknown>,
): string[] {
  return RELATIONS.flatMap(({ keys, holds, rule }) => {
    const values = keys.map((key) => valid.get(key)).filter((value) => typeof value === 'number');
    const leaf = leaves.find((candidate) => candidate.key === keys[0]);
    if (leaf === undefined || values.length < keys.length || holds(...values)) return [];
    return [problemOf(leaf, given.get(leaf.key) ?? null, rule(...values))];
  });
}

function unknownVariables(schema: z.ZodType, leaves: readonly Leaf[], env: ConfigSource['env']): string[] {
  const known = leaves.flatMap(({ env: own, meta }) => (meta.env === undefined ? [own] : [own, meta.env]));
  const own = sectionsOf(schema).map(([section]) => section);
  const foreign = KNOWN_SECTIONS.filter((section) => !own.includes(section)).map((section) => envName(section, ''));
  return Object.entries(env)
    .filter(
      ([name, value]) =>
        name.startsWith('MUSTER_') &&
        value !== undefined &&
        !known.includes(name) &&
        !isToolVariable(name) &&
        !foreign.some((prefix) => name.startsWith(prefix)),
    )
    .map(
      ([name, value]) =>
        `${name} is ${SECRET.test(name) ? 'a secret' : HARMLESS.test(String(value)) ? shown(value) : 'set'}: no setting has this name${didYouMean(name, known)}`,
    );
}

function readSections(schema: z.ZodType, source: ConfigSource, problems: string[]): FileValues {
  const path = source.env['MUSTER_CONFIG'];
  if (path === undefined || path === '') return new Map();
  const own = sectionsOf(schema).map(([section]) => section);
  const document = readFile(path, { source, own }, problems) ?? {};
  if (!isMap(document)) {
    problems.push(
      `MUSTER_CONFIG names ${path}, which holds ${shownAsSection(document)}: it must hold sections, such as "heartbeat:"`,
    );
    return new Map();
  }
  const found = fileSettings(document, { leaves: leavesOf(schema), own, path });
  problems.push(...found.problems);
  return found.values;
}

function readFile(path: string, { source, own }: { source: ConfigSource; own: string[] }, problems: string[]): unknown {
  let reasons: readonly string[];
  try {
    const read = readYaml(textOf(path, source), { isKnown: (key) => sectionOf(key, own) !== undefined });
    if (read.kind === 'read') return read.value;
    reasons = read.problems;
  } catch (error) {
    reasons = [whyUnread(error)];
  }
  // The parser's later complaints mostly follow from its first.
  problems.push(`MUSTER_CONFIG names ${path}, which cannot be read: ${reasons[0]}`);
  return null;
}

const textOf = (path: string, source: ConfigSource): string => source.readFile?.(path) ?? savedText(readFileSync(path));

/** Checks the shape, because an error of the disk may come from another realm. */
const whyUnread = (error: unknown): string =>
  ((error as { message?: string }).message ?? String(error)).split('\n')[0] ?? '';

function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    Object.values(value).forEach(deepFreeze);
  }
  return value;
}
