/**
 * Serves links at `/`, and OpenAPI at `/docs` (page) and `/docs-json` (document).
 *
 * The document is made on the first request for it, from the decorators at the handlers.
 */
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { answerSchema } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger';
import type { z } from 'zod';
import { allow, type StatedRoute } from '../access/route-rule.js';
import type { ServiceHost } from '../service-host.js';
import { assetsFolder } from './api-docs-assets.js';
import { type ApiDocument, complete, operationsOf } from './api-document.js';
import { describeRules } from './describe-rules.js';
import { OWN_PATHS } from './own-paths.js';

const ASSETS: Readonly<Record<string, string>> = {
  'swagger-ui.css': 'text/css; charset=utf-8',
  'swagger-ui-bundle.js': 'text/javascript; charset=utf-8',
};

export function serveApiDocs(
  app: NestFastifyApplication,
  host: ServiceHost,
  stated: readonly StatedRoute[],
  describe?: (document: ApiDocument) => void | Promise<void>,
): void {
  const server = app.getHttpAdapter().getInstance();
  let document: Promise<object> | null = null;
  server.get('/', allow('anyone'), () => ({
    service: host.service,
    nodeId: host.nodeId,
    version: host.version,
    links: linksOf((url) => server.hasRoute({ method: 'GET', url })),
  }));
  server.get('/docs-json', allow('anyone'), () => (document ??= createDocument(app, stated, host, describe)));
  server.get('/docs', allow('anyone'), (_, reply) => reply.type('text/html; charset=utf-8').send(page(host.service)));
  server.get<{ Params: { asset: string } }>('/docs/:asset', allow('anyone'), (request, reply) => {
    const type = ASSETS[request.params.asset];
    // `/docs/` with a trailing slash.
    if (request.params.asset === '') return reply.redirect('../docs');
    if (type === undefined) return reply.callNotFound();
    return reply
      .type(type)
      .header('Cache-Control', 'max-age=86400')
      .send(createReadStream(join(assetsFolder(), request.params.asset)));
  });
}

function pathsOfHandlers(app: NestFastifyApplication): ApiDocument['paths'] {
  return SwaggerModule.createDocument(app, new DocumentBuilder().build(), {
    autoTagControllers: false,
    // `complete` names an operation after its path.
    operationIdFactory: () => '',
    standardSchemaConverter: (schema) => ({ schema: answerSchema(schema as z.ZodType) }),
  }).paths;
}

/** Entry links for `/`. The cluster link appears only if the service has that route. */
function linksOf(hasRoute: (url: string) => boolean): Record<string, string> {
  const common = { docs: '/docs', ready: '/health/ready', metrics: '/metrics' };
  return hasRoute('/cluster/status') ? { cluster: '/cluster/status', ...common } : common;
}

async function createDocument(
  app: NestFastifyApplication,
  stated: readonly StatedRoute[],
  { service, version }: ServiceHost,
  describe?: (document: ApiDocument) => void | Promise<void>,
): Promise<object> {
  const document: ApiDocument = { paths: { ...pathsOfHandlers(app), ...structuredClone(OWN_PATHS) }, components: {} };
  await describe?.(document);
  // Sort, so that the document does not depend on the order in which modules are loaded.
  document.paths = Object.fromEntries(Object.entries(document.paths).toSorted(([a], [b]) => (a < b ? -1 : 1)));
  const groups = new Set<string>();
  for (const { path, operation } of operationsOf(document)) {
    operation.tags ??= [groupOf(path, service)];
    for (const tag of operation.tags) groups.add(tag);
  }
  groups.delete(COMMON);
  const own = groups.delete(service) ? [service] : [];
  describeRules(document, stated);
  complete(document);
  return {
    openapi: '3.0.0',
    info: { title: `Muster ${service}`, version },
    servers: [],
    ...document,
    // What is particular to the service comes first.
    tags: [...own, ...groups, COMMON].map((name) => ({ name })),
    // Also the routes that `paths` leaves out, such as aliases and files of the page.
    'x-muster-routes': stated.toSorted((a, b) => (`${a.path} ${a.method}` < `${b.path} ${b.method}` ? -1 : 1)),
  };
}

/** The heading under which the page shows what a path does, unless the service says otherwise. */
function groupOf(path: string, service: string): string {
  if (path in OWN_PATHS) return COMMON;
  const [, first = ''] = path.split('/');
  return SHARED_GROUPS.has(first) ? first : service;
}

const COMMON = 'every service';
const SHARED_GROUPS = new Set(['cluster', 'raft']);

const page = (service: string): string => `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Muster ${service}</title><link rel="icon" href="data:,"><link rel="stylesheet" href="docs/swagger-ui.css"></head>
<body><div id="ui"></div><script src="docs/swagger-ui-bundle.js"></script><script>SwaggerUIBundle({ url: 'docs-json', dom_id: '#ui' });</script></body>
</html>
`;
