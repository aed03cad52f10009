/**
 * Writes the fast reader of beats from `beatSchema`; `--check` fails when it is not up to date. Needs a build.
 *
 * The reader is generated because the agent runs it without zod, and because a hand-written reader would silently drop
 * fields that are added to the schema.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, resolve } from 'node:path';
import { beatSchema } from '@muster/contracts';

const root = resolve(import.meta.dirname, '..');
const target = join(root, 'libs', 'common', 'contracts', 'src', 'beat-reader.ts');
const { z } = createRequire(target)('zod');

/** Fields with rules in code, which a JSON Schema does not show. `plain-values.ts` checks them. */
const BY_HAND = { tags: { read: 'readTags(tags)' }, httpUrl: { holds: 'httpUrl === null || isPlainUrl(httpUrl)' } };
/** The numbers that the compact form carries beside a remembered description. */
const READINGS = ['seq', 'sentMonoMs', 'sentUnixMs', 'mainLagMs'];
const VITAL_READINGS = ['cpuProcess', 'cpuHost', 'memory', 'eventLoopDelayMs', 'errorRate'];
const EXPORTED = ['Beat', 'Results'];

const described = z.toJSONSchema(beatSchema, {
  io: 'input',
  override: ({ zodSchema, jsonSchema }) => {
    const checks = zodSchema.def.checks ?? [];
    if (checks.some(({ _zod }) => ['custom', 'overwrite'].includes(_zod.def.check))) jsonSchema.hasRuleInCode = true;
  },
});

const patterns = new Map();
const functions = [];
/** The fields that each function reads, by its title. */
const shapes = new Map();
const capital = (name) => name[0].toUpperCase() + name.slice(1);
const bound = (value, unset) => (value === Number.MAX_SAFE_INTEGER ? 'Infinity' : (value ?? unset));

/** An expression that is true for a valid value of a field without parts. */
function condition(name, schema) {
  const { type, anyOf, minimum, exclusiveMinimum, maximum } = schema;
  if (schema.hasRuleInCode || schema.format !== undefined)
    throw new Error(`${name} has a rule that this reader would miss: add it to BY_HAND in tools/beat-reader.mjs`);
  if ('const' in schema || 'enum' in schema)
    return `(${(schema.enum ?? [schema.const]).map((one) => `${name} === ${JSON.stringify(one)}`).join(' || ')})`;
  if (anyOf !== undefined) return `(${anyOf.map((one) => condition(name, one)).join(' || ')})`;
  const above = exclusiveMinimum === undefined ? '' : ` && ${name} > ${exclusiveMinimum}`;
  const below = schema.exclusiveMaximum === undefined ? '' : ` && ${name} < ${schema.exclusiveMaximum}`;
  const range = `(${name}, ${bound(minimum, '-Infinity')}, ${bound(maximum, 'Infinity')})${above}${below}`;
  if (schema.multipleOf !== undefined) throw new Error(`${name}: multipleOf is not supported`);
  if (type === 'integer') return `isWhole${range}`;
  if (type === 'number') return `isNumber${range}`;
  if (type === 'boolean') return `typeof ${name} === 'boolean'`;
  if (type === 'null') return `${name} === null`;
  if (type !== 'string') throw new Error(`${name}: tools/beat-reader.mjs does not know the type ${type}`);
  const text = `isText(${name}, ${schema.minLength ?? 0}, ${schema.maxLength ?? 'Infinity'})`;
  if (schema.pattern === undefined) return text;
  if (!patterns.has(schema.pattern)) patterns.set(schema.pattern, name.replaceAll(/[A-Z]/g, '_$&').toUpperCase());
  return `${text} && ${patterns.get(schema.pattern)}.test(${name})`;
}

/** How a field is read: `holds` is a condition, `read` an expression that gives the value or null. */
function ruleOf(name, schema, type) {
  if (name in BY_HAND) return BY_HAND[name];
  if (schema.hasRuleInCode) return { holds: condition(name, schema) };
  if (schema.properties !== undefined) return { read: `${reader(capital(name), schema, type)}(${name})` };
  if (schema.oneOf !== undefined) return { read: schema.oneOf.map((one) => readVariant(name, one, type)).join(' ?? ') };
  if (schema.type !== 'array' || schema.minItems !== undefined) return { holds: condition(name, schema) };
  const readItem =
    schema.items.type !== 'object'
      ? `(one) => (${condition('one', schema.items)} ? one : null)`
      : reader(`${capital(name)}Item`, schema.items, `${type}[number]`);
  return { read: `readList(${name}, ${schema.maxItems ?? 'Infinity'}, ${readItem})` };
}

/** An expression that gives the value if it is this variant of a union on `kind`, and otherwise null. */
function readVariant(name, schema, type) {
  const { const: only, enum: kinds = [only] } = schema.properties.kind;
  const title = [name, ...kinds[0].split('-')].map(capital).join('');
  const variant = `Extract<${type}, { kind: ${kinds.map((kind) => JSON.stringify(kind)).join(' | ')} }>`;
  return `${reader(title, schema, variant)}(${name})`;
}

/** Adds the function that reads an object, and returns its name. */
function reader(title, { properties, required = [], hasRuleInCode }, type) {
  if (properties === undefined || hasRuleInCode) throw new Error(`${title} is no plain object: add it to BY_HAND`);
  const shape = JSON.stringify([properties, required]);
  if (shapes.get(title) === shape) return `read${title}`;
  // Two fields of one name may differ in their shape.
  if (shapes.has(title)) return reader(`Other${title}`, { properties, required }, type);
  shapes.set(title, shape);
  const [taken, checks, always, later] = [[], [], [], []];
  for (const [field, schema] of Object.entries(properties)) {
    // A reserved word cannot name a variable.
    const name = field === 'class' ? 'className' : field;
    const binding = name === field ? name : `${field}: ${name}`;
    const isOptional = !required.includes(field) && schema.default === undefined;
    const { holds, read } = ruleOf(name, schema, isOptional ? `NonNullable<${type}['${name}']>` : `${type}['${name}']`);
    const value = read === undefined ? name : `${name}Read`;
    taken.push(schema.default !== undefined ? `${binding} = ${JSON.stringify(schema.default)}` : binding);
    if (read === undefined)
      checks.push(`if (${isOptional ? `${name} !== undefined && ` : ''}!(${holds})) return null;`);
    else {
      checks.push(`const ${value} = ${isOptional ? `${name} === undefined ? undefined : ` : ''}${read};`);
      checks.push(`if (${value} === null) return null;`);
    }
    if (isOptional) later.push(`if (${value} !== undefined) result.${field} = ${value};`);
    else always.push(value === field ? field : `${field}: ${value}`);
  }
  functions.unshift(`${EXPORTED.includes(title) ? 'export ' : ''}function read${title}(json: unknown): ${type} | null {
    if (!isFields(json)) return null;
    const { ${taken.join(', ')} } = json;
    ${[...checks, `const result: ${type} = { ${always.join(', ')} };`, ...later].join('\n')}
    return result;
  }`);
  return `read${title}`;
}

reader('Beat', described, 'Beat');
const readings = [
  ...READINGS.map((name) => condition(name, described.properties[name])),
  ...VITAL_READINGS.map((name) => condition(`vitals.${name}`, described.properties.vitals.properties[name])),
];
const source = `/**
 * Generated from \`beatSchema\` by \`npm run generate\`: do not edit.
 *
 * Reads typical beats several times as fast as the schema, and without zod. Null means that the schema must decide:
 * the value is invalid, or unusual, such as a URL with a user name.
 */
/* oxlint-disable max-lines, max-lines-per-function */
import type { Beat } from './beat.js';
import { isFields, isNumber, isPlainUrl, isText, isWhole, readList, readTags } from './plain-values.js';

export { isPlainUrl };

${[...patterns].map(([pattern, name]) => `const ${name} = ${new RegExp(pattern)};`).join('\n')}

${functions.join('\n\n')}

/** Whether the numbers that change from beat to beat are within the limits of the schema. */
export function hasValidReadings({ ${READINGS.join(', ')}, vitals }: Beat): boolean {
  return ${readings.join(' && ')};
}
`;
const formatter = [join(root, 'node_modules', 'oxfmt', 'bin', 'oxfmt'), '--stdin-filepath', target];
const text = execFileSync(process.execPath, formatter, { cwd: root, input: source, encoding: 'utf8' });
if (!process.argv.includes('--check')) writeFileSync(target, text);
else if (readFileSync(target, 'utf8') !== text) {
  console.error(`${relative(root, target)} is not what beatSchema says: run npm run generate and commit it`);
  process.exitCode = 1;
}
