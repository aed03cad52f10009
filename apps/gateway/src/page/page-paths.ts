/** OpenAPI description of the web page. */
import type { ApiDocument } from '@muster/service-host';

export function describePage({ paths }: ApiDocument): void {
  for (const path of Object.keys(paths)) if (/^\/(ui|dashboard)\b/.test(path)) delete paths[path];
  const get = {
    tags: ['web page'],
    operationId: 'showPage',
    summary: 'The web page of the cluster. A browser that opens `/` is led here, and so is `/dashboard`.',
    responses: {
      200: { description: 'the page', content: { 'text/html': { schema: { type: 'string' } } } },
      503: { description: 'it was not built' },
    },
  };
  paths['/ui/'] = { get };
}
