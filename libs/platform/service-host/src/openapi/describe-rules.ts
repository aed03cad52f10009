/** Adds to an OpenAPI document what follows from the rules of its routes: credentials, and refusals. Pure. */
import { type Audience, isRead, type StatedRoute } from '../access/route-rule.js';
import { type ApiDocument, operationsOf } from './api-document.js';

const TOKEN = {
  type: 'http',
  scheme: 'bearer',
  description: 'A token of access.rolesFile, or the secret of the cluster. At a gateway also an API key.',
};

const NEEDS: Readonly<Record<Audience, string | null>> = {
  anyone: null,
  signed: null,
  reader: 'the role viewer, unless access.openReads is set',
  'agent-reader': 'the role agent, unless access.openReads is set',
  'reader-or-agent': 'the role viewer or agent, unless access.openReads is set',
  scraper: 'the role metrics or viewer, unless access.openMetrics is set',
  poster: 'the role writer, unless access.openPosts is set',
  viewer: 'the role viewer',
  agent: 'the role agent',
  operator: 'the role operator',
  'operator-or-gateway': 'the role operator, or the role gateway with X-Muster-Speaks-For',
};

const OF_BODIES = {
  400: { description: 'The request is malformed; the message says where.' },
  403: { description: 'A web page of another origin sent the request.' },
  415: { description: 'The content type is not one that this route takes.' },
  503: { description: 'The service holds too many bodies now: try again after Retry-After.' },
};

/** What a service has described itself stays as it is. */
export function describeRules(document: ApiDocument, routes: readonly StatedRoute[]): void {
  const securitySchemes = { token: TOKEN, ...document.components?.securitySchemes };
  document.components = { ...document.components, securitySchemes };
  // The empty entry: whether a credential is required depends on the settings.
  const security = [...Object.keys(securitySchemes).map((name) => ({ [name]: [] })), {}];
  const byForm = new Map(routes.map((route) => [formOf(route.method, route.path), route]));
  for (const { path, method, operation } of operationsOf(document)) {
    const route = byForm.get(formOf(method, path));
    if (route === undefined) continue;
    const needs = NEEDS[route.allow];
    if (needs !== null) operation.security = security;
    operation.responses = {
      // A segment may be too long, or hold a malformed escape.
      ...(path.includes('{') && { 400: OF_BODIES[400], 414: { description: 'A part of the path is too long.' } }),
      ...(operation.parameters?.some((one) => one.in === 'query') === true && { 400: OF_BODIES[400] }),
      ...(!isRead(route.method) && {
        ...OF_BODIES,
        413: { description: `The body has more than ${route.bodyBytesMax} bytes.` },
      }),
      ...(needs !== null && {
        401: { description: `No known credential came. This takes ${needs}.` },
        403: { description: `The caller is not allowed. This takes ${needs}.` },
      }),
      ...operation.responses,
    };
  }
}

export function describeShedding(document: ApiDocument, isSheddable: (path: string) => boolean): void {
  const refusal = { description: 'More reads arrive than the service can answer: try again after Retry-After.' };
  for (const { path, method, operation } of operationsOf(document))
    if (isRead(method.toUpperCase()) && isSheddable(path))
      operation.responses = { 503: refusal, ...operation.responses };
}

const formOf = (method: string, path: string): string =>
  `${method.toUpperCase()} ${path.replaceAll(/:[^/]+|\{[^}]+\}|\*/g, '*')}`;
