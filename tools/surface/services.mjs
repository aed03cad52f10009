/** Reads HTTP routes, metrics and flags by briefly running all services in one process, without real servers. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shapeOfSchema } from './schemas.mjs';
import { servicesOf } from './settings.mjs';
import { shape, without } from './shapes.mjs';

const PROBE = join(dirname(fileURLToPath(import.meta.url)), 'service-probe.mjs');
/** Takes about 2 s of processor time; what takes longer than this hangs. */
const MS_MAX = 300_000;

/** `{ http, metrics, programs }` as a function of `nameOf`, which finds the names of schemas. */
export async function readServices(folder) {
  const data = mkdtempSync(join(tmpdir(), 'muster-surface-'));
  try {
    await run(folder, data);
    const services = JSON.parse(readFileSync(join(data, 'services.json'), 'utf8'));
    return (nameOf) => ({
      http: Object.assign({}, ...Object.entries(services).map(([service, seen]) => routesOf(service, seen, nameOf))),
      metrics: metricsOf(services),
      programs: Object.fromEntries(
        Object.entries(services)
          .filter(([, { flags }]) => Object.keys(flags).length > 0)
          .map(([service, { flags }]) => [service, programOf(flags)]),
      ),
    });
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

function run(folder, data) {
  // Do not inherit settings: they may name servers that are in use.
  const env = {
    ...Object.fromEntries(
      ['PATH', 'HOME', 'TMPDIR'].flatMap((name) => (name in process.env ? [[name, process.env[name]]] : [])),
    ),
    MUSTER_HTTP_HOST: '127.0.0.1',
    MUSTER_HTTP_PORT: '0',
    MUSTER_RAFT_HOST: '127.0.0.1',
    MUSTER_RAFT_PORT: '0',
    MUSTER_BUS_URL: `embedded:${join(data, 'none.sock')}`,
    MUSTER_LOG_LEVEL: 'silent',
  };
  return new Promise((done, failed) => {
    const child = spawn(process.execPath, [PROBE, folder, data, ...servicesOf(folder)], {
      cwd: data,
      env,
      stdio: ['ignore', 'ignore', 'pipe'],
      timeout: MS_MAX,
      killSignal: 'SIGKILL',
    });
    const said = [];
    child.stderr.on('data', (chunk) => said.push(chunk));
    child.once('error', failed);
    child.once('close', (code, signal) =>
      code === 0
        ? done()
        : failed(
            new Error(`the services of ${folder} ended with ${signal ?? code}:\n${Buffer.concat(said).toString()}`),
          ),
    );
  });
}

/** Inlines the schema references of an OpenAPI document, which makes no difference to clients. */
function opened(part, schemas) {
  if (Array.isArray(part)) return part.map((one) => opened(one, schemas));
  if (typeof part !== 'object' || part === null) return part;
  // A nullable reference is wrapped in `allOf`.
  const { $ref, ...rest } = part.allOf?.length === 1 ? { ...without(part, 'allOf'), ...part.allOf[0] } : part;
  const named = typeof $ref === 'string' ? schemas[$ref.split('/').at(-1)] : undefined;
  if (named !== undefined) return opened({ ...named, ...rest }, schemas);
  return Object.fromEntries(Object.entries(part).map(([name, inner]) => [name, opened(inner, schemas)]));
}

/** Models a route as a function from parameters and body to response. Names of path parameters are ignored. */
function routesOf(service, { routes, api }, nameOf) {
  const found = {};
  const nameless = (path) => path.replaceAll(/\{[^}]*\}|:[^/]+/g, '{}');
  for (const [method, path] of routes) {
    if (method === 'HEAD' || path.startsWith('/docs/')) continue;
    // A wildcard takes all that a parameter in its place would take.
    for (const form of [path, path.replace(/\/\*$/, '/:rest')])
      found[`${service} ${method} ${nameless(form)}`] = shape('route');
  }
  for (const [path, operations] of Object.entries(opened(api.paths, api.components?.schemas ?? {})))
    for (const [method, operation] of Object.entries(operations))
      found[`${service} ${method.toUpperCase()} ${nameless(path)}`] = shape('route', partsOf(operation, nameOf));
  return found;
}

function partsOf({ parameters = [], requestBody, responses }, nameOf) {
  const parts = {};
  for (const { name, in: where, required, schema } of parameters)
    if (where !== 'path')
      parts[`(${name})`] = { ...shapeOfSchema(schema, nameOf), ...(required ? {} : { optional: true }) };
  const schemaIn = (message) => Object.values(message?.content ?? {})[0]?.schema;
  const body = schemaIn(requestBody);
  if (body !== undefined)
    parts['(body)'] = { ...shapeOfSchema(body, nameOf), ...(requestBody.required ? {} : { optional: true }) };
  const answer = schemaIn(Object.entries(responses).find(([status]) => status.startsWith('2'))?.[1]);
  if (answer !== undefined) parts['()'] = shapeOfSchema(answer, nameOf);
  return parts;
}

function metricsOf(services) {
  const found = {};
  for (const [service, { metrics }] of Object.entries(services)) {
    for (const { name, type, labels, buckets } of metrics) {
      found[name] ??= shape(type, {}, { labels, ...(buckets ? { buckets } : {}), services: [] });
      if (!found[name].services.includes(service)) found[name].services.push(service);
    }
  }
  return found;
}

const programOf = (flags) =>
  shape(
    'command',
    Object.fromEntries(
      Object.entries(flags).map(([name, { type }]) => [
        `(--${name})`,
        { ...shape(type === 'string' ? 'text' : 'flag'), optional: true },
      ]),
    ),
  );
