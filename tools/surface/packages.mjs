/**
 * What programs import: functions, classes and types as they are declared; schemas, topics and other constants as they
 * are once the package is loaded.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { declarationsOf } from './declarations.mjs';
import { shapeOfSchema } from './schemas.mjs';
import { literal, shape, without } from './shapes.mjs';
import { libraryFolder } from '../workspace.mjs';

/** Libraries that are packed alone. */
const PACKAGES = ['agent', 'contracts'];
/** The modules that users import, alone or through `muster-agent`. The first release has only those of `PACKAGES`. */
const MODULES = {
  agent: ['agent', 'index'],
  contracts: ['contracts', 'index'],
  client: ['client', 'index'],
  gossip: ['gossip-node', 'for-agents'],
};

/** Private libraries from which those modules export something. */
const CONTAINED = ['lane-server', 'leasing', 'net', 'prober'];

const load = (file) => import(pathToFileURL(file).href);

/** A section of name -> shape for each module, and `packages`, `schemas` and `topics`; `nameOf` names JSON Schemas. */
export async function readPackages(folder) {
  const modules = Object.fromEntries(
    Object.entries(MODULES)
      .map(([name, [library, file]]) => [name, join(libraryFolder(folder, library), 'dist', file)])
      .filter(([, path]) => existsSync(`${path}.js`)),
  );
  const contained = Object.fromEntries(
    CONTAINED.map((name) => [name, join(libraryFolder(folder, name), 'dist', 'index')]),
  );
  const index = `${modules.contracts}.js`;
  const contracts = await load(index);
  const { z } = await load(createRequire(index).resolve('zod'));
  const ids = new Map(Object.entries(contracts).flatMap(([id, it]) => (it instanceof z.ZodType ? [[it, id]] : [])));
  const registry = z.registry();
  for (const [schema, id] of ids) registry.add(schema, { id });
  const { schemas } = z.toJSONSchema(registry, { io: 'input', unrepresentable: 'any' });
  const toJson = (schema) => z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', metadata: registry });

  const topics = Object.fromEntries(contracts.ALL_TOPICS.map((topic) => [topic.name, topic]));
  const surface = {
    packages: Object.fromEntries(PACKAGES.map((name) => packageOf(join(libraryFolder(folder, name), 'package.json')))),
    schemas: mapped(schemas, (schema) => shapeOfSchema(schema)),
    topics: mapped(topics, (topic) => shape('topic', {}, without(topic, 'name'))),
  };
  const declared = await declaredIn({ modules, contained }, schemas, toJson);
  for (const [name, path] of Object.entries(modules)) {
    const values = await load(`${path}.js`);
    const isConstant = (id) => id in values && typeof values[id] !== 'function';
    const others = Object.fromEntries([...declared.get(name)].filter(([id]) => !(id in schemas)));
    surface[name] = mapped(others, (found, id) => (isConstant(id) ? shapeOfValue(values[id], { topics, ids }) : found));
  }
  return { surface, nameOf: namesOf(z, ids) };
}

function packageOf(file) {
  const manifest = JSON.parse(readFileSync(file, 'utf8'));
  return [manifest.name, shapeOfManifest(manifest)];
}

/** Models the required Node version and peer dependencies as parameters. */
export function shapeOfManifest(manifest) {
  const parts = { '(node)': shape(manifest.engines.node) };
  for (const [peer, range] of Object.entries(manifest.peerDependencies ?? {})) {
    const isOptional = manifest.peerDependenciesMeta?.[peer]?.optional === true;
    parts[`(${peer})`] = { ...shape(range), ...(isOptional ? { optional: true } : {}) };
  }
  return shape('package', parts, { exports: Object.keys(manifest.exports) });
}

const mapped = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]));

/** An inferred type is represented by its schema. An unexported schema is loaded from its own file. */
async function declaredIn({ modules, contained }, schemas, toJson) {
  const hidden = [];
  const declared = declarationsOf(modules, contained, (file, name) => {
    if (name in schemas) return shape(`#schemas.${name}`);
    const found = shape('schema');
    hidden.push({ found, file: file.replace(/\.d\.ts$/, '.js'), name });
    return found;
  });
  for (const { found, file, name } of hidden) Object.assign(found, shapeOfSchema(toJson((await load(file))[name])));
  return declared;
}

/** Constants: topics and schemas by their names, all else as it is. */
function shapeOfValue(value, known) {
  if (known.ids.has(value)) return shape(`#schemas.${known.ids.get(value)}`);
  if (Array.isArray(value)) return shape('list', {}, { values: value.map((item) => item?.name ?? item) });
  if (typeof value !== 'object' || value === null) return literal(value);
  if (value === known.topics[value.name]) return shape(`#topics.${value.name}`);
  // A format's display name and fast reader are not public.
  const fields = 'bytesMax' in value ? without(value, 'name', 'read') : value;
  return shape(
    'object',
    Object.fromEntries(Object.entries(fields).map(([key, it]) => [`.${key}`, shapeOfValue(it, known)])),
  );
}

/** OpenAPI documents inline schemas; this maps them back to their names. */
function namesOf(z, ids) {
  const textOf = (schema) => JSON.stringify(without(schema, '$schema'));
  const names = new Map();
  for (const [value, name] of ids) {
    const schema = z.toJSONSchema(value, { target: 'openapi-3.0', io: 'input', unrepresentable: 'any' });
    const hasStructure = 'properties' in schema || 'oneOf' in schema;
    if (hasStructure && !names.has(textOf(schema))) names.set(textOf(schema), `#schemas.${name}`);
  }
  return (schema) => names.get(textOf(schema)) ?? null;
}
