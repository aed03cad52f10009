/** Where the projects of a checkout are. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** The folders of all projects, relative to `root`. */
export const { workspaceFolders } = createRequire(import.meta.url)('./staleness.cjs');

/** The folder of `@muster/NAME` in an installed checkout of any release, whatever its layout. It may not exist. */
export function libraryFolder(root, name) {
  const link = join(root, 'node_modules', '@muster', name);
  return existsSync(link) ? realpathSync(link) : link;
}
