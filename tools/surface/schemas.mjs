/** JSON Schema, as zod and OpenAPI documents write it, to shapes. */
import { byText, literal, oneOf, shape } from './shapes.mjs';

const FACTS = [
  'minimum',
  'maximum',
  'exclusiveMinimum',
  'exclusiveMaximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'pattern',
  'format',
  'default',
];

/** `nameOf` may know a schema by another name, such as `#schemas.beatSchema`; null where it does not. */
export function shapeOfSchema(schema, nameOf = () => null) {
  // A form of an answer that comes only with a parameter changes nothing for callers who do not give that.
  const usual = schema.anyOf?.filter((one) => !('x-muster-only-with' in one));
  if (usual?.length === 1 && schema.anyOf.length > 1) return shapeOfSchema(usual[0], nameOf);
  const name = schema.$ref === undefined ? nameOf(schema) : `#schemas.${schema.$ref.split('/').at(-1)}`;
  const facts = name === null || schema.$ref !== undefined ? factsOf(schema) : {};
  if (name !== null) return { ...shape(name), ...facts };
  const read = (inner) => shapeOfSchema(inner, nameOf);
  const several = alternativesOf(schema);
  if (several !== undefined) return { ...oneOf(several.map(read)), ...facts };
  const literals = schema.enum ?? ('const' in schema ? [schema.const] : null);
  if (literals !== null) return { ...oneOf(literals.map(literal)), ...facts };
  const types = [schema.type ?? 'unknown'].flat();
  return { ...shape([...types, ...(schema.nullable ? ['null'] : [])].sort(byText), partsOf(schema, read)), ...facts };
}

/** Undefined if `anyOf` or `oneOf` only says which fields go together: such rules are not compared. */
function alternativesOf(schema) {
  const all = schema.anyOf ?? schema.oneOf;
  return all?.every((one) => ['required', 'maxProperties'].includes(Object.keys(one).join())) ? undefined : all;
}

function partsOf({ properties = {}, required = [], items, prefixItems = [], additionalProperties: others }, read) {
  const parts = {};
  for (const [name, property] of Object.entries(properties))
    parts[`.${name}`] = { ...read(property), ...(required.includes(name) ? {} : { optional: true }) };
  for (const [index, item] of prefixItems.entries()) parts[`[${index}]`] = read(item);
  // `items: false` means a tuple of only the prefix items.
  if (items !== undefined && items !== false) parts['[]'] = read(items);
  if (typeof others === 'object') parts['{}'] = read(others);
  return parts;
}

function factsOf(schema) {
  const facts = Object.fromEntries(FACTS.filter((fact) => fact in schema).map((fact) => [fact, schema[fact]]));
  // The safe integer range is implicit, not a chosen limit.
  if (Math.abs(facts.minimum) === Number.MAX_SAFE_INTEGER) delete facts.minimum;
  if (facts.maximum === Number.MAX_SAFE_INTEGER) delete facts.maximum;
  // The pattern of a format is a detail of the library.
  if ('format' in facts) delete facts.pattern;
  // `closed`: unknown fields are rejected.
  return schema.additionalProperties === false ? { ...facts, closed: true } : facts;
}
