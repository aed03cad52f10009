/** Adds to the OpenAPI document what Nest cannot derive: the cluster queries and the proxied routes. */
import { answerOf, historyPaths, logsAcceptedSchema, storedLogsSchema } from '@muster/contracts';
import type { ApiDocument } from '@muster/service-host';
import { backendPaths } from './backend/backend-paths.js';
import { discoveryPaths, isDescribedElsewhere } from './discovery/discovery-paths.js';
import { fleetPaths } from './fleet/fleet-paths.js';
import { describePage } from './page/page-paths.js';
import { DEFAULT_ROUTES, type Route } from './routes/route.js';
import { signInPaths } from './sign-in/sign-in-paths.js';
import { clusterPaths } from './status/cluster-paths.js';

const NO_PATH = { 404: { description: 'the member has no such path' } };
const REFUSALS = {
  400: { description: 'the member refuses a parameter or the body, or the path is ambiguous' },
  502: { description: 'the member closed the connection before it answered; it may have carried out the request' },
  503: { description: 'nobody can take the request now; Retry-After says when to come back' },
  504: { description: 'the member did not answer in time; it may have carried out the request' },
};

export function describeApi(document: ApiDocument): void {
  Object.assign(document.paths, clusterPaths(), fleetPaths(), discoveryPaths(), signInPaths());
  Object.assign(document.paths, historyPaths('/cluster/history'));
  for (const path of Object.keys(document.paths)) if (isDescribedElsewhere(path)) delete document.paths[path];
  describePage(document);
  // Nest registers these routes only when there are no coordinators.
  if ('/cluster/beats' in document.paths) Object.assign(document.paths, backendPaths());
  for (const route of DEFAULT_ROUTES)
    for (const rest of route.exact === true ? [''] : ['', '/{path}']) {
      const path = route.prefix + rest;
      const methods = (route.methods ?? []).map((method) => [method.toLowerCase(), passedOn(route, rest, method)]);
      document.paths[path] = { ...document.paths[path], ...Object.fromEntries(methods) };
    }
}

function passedOn({ target, service }: Route, rest: string, method: string): object {
  return {
    summary: `Passed on to a healthy ${service}, as ${target}${rest}; X-Muster-Node names the member that answered.`,
    tags: ['data path'],
    ...(rest === '' ? {} : { parameters: [{ name: 'path', in: 'path', required: true, schema: { type: 'string' } }] }),
    ...(method === 'POST' && { requestBody: { required: true, content: { 'application/json': { schema: {} } } } }),
    responses: { ...answered(rest, method), ...REFUSALS, ...(rest === '' ? {} : NO_PATH) },
  };
}

function answered(rest: string, method: string): object {
  if (method === 'HEAD') return { 200: { description: 'no body' } };
  if (method === 'POST') return { 202: answerOf('the bus has every record', logsAcceptedSchema) };
  if (rest === '') return { 200: answerOf('stored log records, newest first', storedLogsSchema) };
  return { 200: { description: 'what the member answered', content: { 'application/json': { schema: {} } } } };
}
