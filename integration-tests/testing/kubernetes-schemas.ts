import { typeErrors } from './type-errors.js';

/** The package `kubernetes-types` holds the OpenAPI schemas of Kubernetes as types. */
export function schemaErrors(all: readonly { readonly apiVersion: string; readonly kind: string }[]): string[] {
  const lines = all.map((resource) => {
    const group = resource.apiVersion === 'v1' ? 'core/v1' : resource.apiVersion.replace(/\..*\//, '/');
    return `(${JSON.stringify(resource)}) satisfies import('./schemas/${group}.js').${resource.kind};`;
  });
  return typeErrors('kubernetes-types', lines);
}
