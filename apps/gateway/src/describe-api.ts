/** Adds to the OpenAPI document what no handler describes: the proxied routes, second paths, and the web page. */
import { answerOf, logsAcceptedSchema, storedLogsSchema } from '@muster/contracts';
import type { ApiDocument } from '@muster/service-host';
import { CONSUL_PATHS } from './discovery/consul-queries.js';
import { DEFAULT_ROUTES, type Route } from './routes/route.js';

const PAGE = {
  tags: ['web page'],
  operationId: 'showPage',
  summary: 'The web page of the cluster. A browser that opens `/` is led here, and so is `/dashboard`.',
  responses: {
    200: { description: 'the page', content: { 'text/html': { schema: { type: 'string' } } } },
    503: { description: 'it was not built' },
  },
};

const NO_PATH = { 404: { description: 'the member has no such path' } };
const REFUSALS = {
  400: { description: 'the member refuses a parameter or the body, or the path is ambiguous' },
  502: { description: 'the member closed the connection before it answered; it may have carried out the request' },
  503: { description: 'nobody can take the request now; Retry-After says when to come back' },
  504: { description: 'the member did not answer in time; it may have carried out the request' },
};

export function describeApi(document: ApiDocument): void {
  for (const [path, { get }] of Object.entries(document.paths) as [string, { get: { operationId: string } }][]) {
    if (path.startsWith(`${CONSUL_PATHS[1]}/`)) delete document.paths[path];
    // Operation ids are unique.
    if (path.startsWith('/api/fleet/')) get.operationId += 'OfFleet';
  }
  nameWildcards(document);
  narrowReads(document);
  document.paths['/ui/'] = { get: PAGE };
  for (const route of DEFAULT_ROUTES)
    for (const rest of route.exact === true ? [''] : ['', '/{path}']) {
      const path = route.prefix + rest;
      const methods = (route.methods ?? []).map((method) => [method.toLowerCase(), passedOn(route, rest, method)]);
      document.paths[path] = { ...document.paths[path], ...Object.fromEntries(methods) };
    }
}

/** Fastify's wildcards have no names. Those of Consul's API stand for an id, a key or the name of a service. */
function nameWildcards(document: ApiDocument): void {
  const entries = Object.entries(document.paths).map(([path, operations]): [string, object] => {
    if (!path.startsWith(`${CONSUL_PATHS[0]}/`) || !path.endsWith('{path}')) return [path, operations];
    const name = path.includes('/agent/') ? 'id' : path.includes('/kv/') ? 'key' : 'name';
    const named = { name, description: 'May contain slashes.' };
    for (const operation of Object.values(operations) as Read[])
      operation.parameters = operation.parameters.map((one) => (one.name === '*' ? { ...one, ...named } : one));
    return [path.replace('{path}', `{${name}}`), operations];
  });
  document.paths = Object.fromEntries(entries);
}

interface Read {
  parameters: { readonly name: string }[];
  readonly responses: Record<200, { content: object }>;
}

/** The descriptions of reads below `/cluster` are shared with coordinators. Removes what only coordinators support. */
function narrowReads({ paths }: ApiDocument): void {
  const readAt = (path: string): Read => (paths[`/cluster/${path}`] as { get: Read }).get;
  const ignores = (read: Read, ignored: string): void => {
    read.parameters = read.parameters.filter(({ name }) => name !== ignored);
  };
  ignores(readAt('watch'), 'known');
  ignores(readAt('coordinators'), 'consistency');
  // Only coordinators stream events.
  const events = readAt('events');
  Reflect.deleteProperty(events.responses[200].content, 'text/event-stream');
  const onlyPages = {
    required: true,
    description: 'A gateway gives pages only.',
    schema: { type: 'string', enum: ['json'] },
  };
  events.parameters = events.parameters.map((one) => (one.name === 'format' ? { ...one, ...onlyPages } : one));
}

const RECORD = {
  type: 'object',
  minProperties: 1,
  description: 'A log record, as `POST /logs` of a producer describes it.',
};
const RECORDS = { oneOf: [RECORD, { type: 'array', minItems: 1, items: RECORD }] };

function passedOn({ target, service }: Route, rest: string, method: string): object {
  return {
    summary: `Passed on to a healthy ${service}, as ${target}${rest}; X-Muster-Node names the member that answered.`,
    tags: ['data path'],
    ...(rest === '' ? {} : { parameters: [{ name: 'path', in: 'path', required: true, schema: { type: 'string' } }] }),
    ...(method === 'POST' && { requestBody: { required: true, content: { 'application/json': { schema: RECORDS } } } }),
    responses: { ...answered(rest, method), ...REFUSALS, ...(rest === '' ? {} : NO_PATH) },
  };
}

function answered(rest: string, method: string): object {
  if (method === 'HEAD') return { 200: { description: 'no body' } };
  if (method === 'POST') return { 202: answerOf('the bus has every record', logsAcceptedSchema) };
  if (rest === '') return { 200: answerOf('stored log records, newest first', storedLogsSchema) };
  return { 200: { description: 'what the member answered', content: { 'application/json': { schema: {} } } } };
}
