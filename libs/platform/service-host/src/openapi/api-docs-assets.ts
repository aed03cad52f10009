/** The folder with the style and script of `/docs`, found through `@nestjs/swagger`. Bundles include a copy. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';

export function assetsFolder(): string {
  const swagger = createRequire(import.meta.url).resolve('@nestjs/swagger');
  return dirname(createRequire(swagger).resolve('swagger-ui-dist/package.json'));
}
