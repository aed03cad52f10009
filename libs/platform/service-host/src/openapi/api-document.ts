/** Completes an OpenAPI document, so that a client made from it has a name and a type for everything. Pure. */
import { answerOf, errorBodySchema, namedSchemas } from '@muster/contracts';

/** The part of an OpenAPI document that services add to. */
export interface ApiDocument {
  paths: Record<string, object>;
  components?: { schemas?: Record<string, object>; securitySchemes?: Record<string, object> };
}

export interface Operation {
  tags?: string[];
  operationId?: string;
  parameters?: readonly { readonly in: string }[];
  security?: readonly object[];
  responses?: Record<string, { readonly description: string; readonly content?: object }>;
}

export function* operationsOf({ paths }: ApiDocument): Iterable<{
  readonly path: string;
  readonly method: string;
  readonly operation: Operation;
}> {
  for (const [path, operations] of Object.entries(paths))
    for (const [method, operation] of Object.entries(operations))
      yield { path, method, operation: operation as Operation };
}

/** Adds missing operation ids, error bodies and referenced schemas. */
export function complete(document: ApiDocument): void {
  for (const { path, method, operation } of operationsOf(document)) {
    operation.operationId ||= idOf(method, path);
    for (const [status, response] of Object.entries(operation.responses ?? {}))
      if (Number(status) >= 400 && response.content === undefined && operation.responses !== undefined)
        operation.responses[status] = { ...response, ...refusal(response.description) };
  }
  const schemas = { ...document.components?.schemas, ...referredIn(document.paths) };
  document.components = { ...document.components, schemas };
}

/** `getRaftPeersByNodeId` */
function idOf(method: string, path: string): string {
  const words = path
    .split('/')
    .filter((part) => part !== '')
    .map((part) => (part.startsWith('{') ? `by-${part.slice(1, -1)}` : part))
    .flatMap((part) => part.split(/[^A-Za-z0-9]+/));
  return [method, ...words].map((word, at) => (at === 0 ? word : word[0]?.toUpperCase() + word.slice(1))).join('');
}

const refusal = (description: string): { readonly description: string; readonly content?: object } =>
  answerOf(description, errorBodySchema) as { readonly description: string; readonly content?: object };

/** The schemas that `part` references, directly or indirectly, by name. */
function referredIn(part: object): Record<string, object> {
  const all = namedSchemas();
  const found = new Set<string>();
  const visit = (text: string): void => {
    for (const [, name = ''] of text.matchAll(/"#\/components\/schemas\/([^"]+)"/g)) {
      if (found.has(name)) continue;
      found.add(name);
      visit(JSON.stringify(all[name] ?? {}));
    }
  };
  visit(JSON.stringify(part));
  return Object.fromEntries(Object.entries(all).filter(([name]) => found.has(name)));
}
