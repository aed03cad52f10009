/**
 * Finds the fields and rules in the error of a validator, by the error's structure. Its messages are never used: they
 * quote values in every form, and an application may word them itself.
 */
import { isHarmlessWord } from './harmless-words.js';

type Fields = Readonly<Partial<Record<string, unknown>>>;

export interface Issue {
  /** A text, or a list of keys. */
  readonly path: unknown;
  readonly rule: unknown;
  readonly message?: unknown;
}

const DEPTH_MAX = 5;
const ITEMS_MAX = 20;
const VISITED_MAX = 100;
/** Where libraries list their issues, or further errors that have some. */
const LISTS = ['issues', 'details', 'inner', 'errors', 'validation', 'validationErrors', 'arkErrors', 'children'];

export const fieldsOf = (value: unknown): Fields => Object(value) as Fields;

/** Each shape by the fields that tell it from other objects, and then its path and rule. */
const SHAPES: readonly (readonly [fields: readonly string[], read: (issue: Fields) => [unknown, unknown]])[] = [
  // Mongoose's validators and casts.
  [['kind', 'path', 'properties'], ({ path, kind }) => [path, kind]],
  [['kind', 'path', 'stringValue'], ({ path, kind }) => [path, kind]],
  // Valibot.
  [['kind', 'type', 'received'], ({ path, type }) => [path, type]],
  // Joi.
  [['type', 'path', 'context'], ({ path, type }) => [path, type]],
  // Yup.
  [['type', 'path', 'inner'], ({ path, type }) => [path, type]],
  // Superstruct.
  [['type', 'path', 'branch'], ({ path, type, refinement }) => [path, refinement ?? type]],
  // express-validator.
  [['msg', 'path', 'location'], ({ path, location }) => [path, location]],
  // Sequelize.
  [['validatorKey', 'path'], ({ path, validatorKey }) => [path, validatorKey]],
  // class-validator.
  [['property', 'constraints'], ({ property, constraints }) => [property, Object.keys(fieldsOf(constraints))[0]]],
  // Ajv, and so Fastify.
  [
    ['keyword', 'instancePath'],
    ({ instancePath, params, keyword }) => [[instancePath, fieldsOf(params)['missingProperty']], keyword],
  ],
];

function issueOf(fields: Fields, list: string | undefined): Issue | undefined {
  const message = fields['message'] ?? fields['msg'];
  const [path, rule] = SHAPES.find(([names]) => names.every((name) => name in fields))?.[1](fields) ?? [];
  if (path !== undefined || rule !== undefined) return { path, rule, message };
  // Zod, and any other library that follows Standard Schema.
  return list === 'issues' && 'path' in fields && message
    ? { path: fields['path'], rule: fields['code'], message }
    : undefined;
}

/** Mongoose has a record of errors, and Sequelize may have a single one. */
function itemsOf(list: unknown): unknown[] {
  if (typeof list !== 'object' || list === null) return [];
  if (Array.isArray(list)) return list.slice(0, ITEMS_MAX);
  return 'stack' in list || 'issues' in list ? [list] : Object.values(list).slice(0, ITEMS_MAX);
}

/** Empty for any other error. class-validator throws a list. */
export function issuesOf(error: unknown): Issue[] {
  const issues: Issue[] = [];
  let visitedCount = 0;
  const visit = (value: unknown, list: string | undefined, depth: number): void => {
    if (typeof value !== 'object' || value === null || depth > DEPTH_MAX || ++visitedCount > VISITED_MAX) return;
    const [one, countBefore] = [fieldsOf(value), issues.length];
    if (Array.isArray(value)) for (const item of itemsOf(value)) visit(item, list, depth + 1);
    else for (const name of LISTS) for (const item of itemsOf(one[name])) visit(item, name, depth + 1);
    const issue = issues.length === countBefore ? issueOf(one, list) : undefined;
    if (issue !== undefined) issues.push(issue);
  };
  visit(error, undefined, 0);
  // Sequelize lists none for a value of the wrong type.
  const isBare = issues.length === 0 && fieldsOf(error)['name'] === 'SequelizeValidationError';
  return isBare ? [{ path: '', rule: 'type' }] : issues;
}

/** The key of a map may be data. */
const keysOf = (path: unknown): string[] =>
  [path]
    .flat()
    .map((key) => fieldsOf(key)['key'] ?? key)
    .filter((key) => typeof key === 'string' || typeof key === 'number')
    .flatMap((key) => (String(key).includes('@') ? '@' : String(key).split(/[./[\]]/)))
    .filter((key) => key !== '')
    .map((key) => (isHarmlessWord(key) ? key : '…'));

/** By these rules, Joi, class-validator, Valibot and Superstruct refuse a key that the sender has made up. */
const UNKNOWN_KEY_RULES: readonly unknown[] = ['object.unknown', 'whitelistValidation', 'strict_object', 'never'];

/** `validation failed for address (regexp), born (min)`. */
export function formatIssues(issues: readonly Issue[]): string {
  const all = issues.map(({ path, rule }) => {
    const keys = UNKNOWN_KEY_RULES.includes(rule) ? [...keysOf(path).slice(0, -1), '…'] : keysOf(path);
    const field = keys.join('.') || 'the value';
    return typeof rule === 'string' ? `${field} (${rule})` : field;
  });
  return `validation failed for ${[...new Set(all)].join(', ')}`;
}
