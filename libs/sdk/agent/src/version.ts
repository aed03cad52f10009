/** The version of the application, from which coordinators see deployments. */
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fieldsOf, safely } from './hooks/guards.js';
import type { AgentOptions } from './options.js';

const VERSION = /^[\w.+-]{1,64}$/;

/** The tag, else that of the nearest `package.json` above the main file. pm2 starts a wrapper, and names that file. */
export function versionOf(
  { tags, vitalsOf }: Pick<AgentOptions, 'tags' | 'vitalsOf'>,
  mainFile: string | undefined = process.env['pm_exec_path'] ?? process.argv[1],
): string | undefined {
  if (tags?.['version'] !== undefined || vitalsOf !== undefined || mainFile === undefined) return tags?.['version'];
  // It may be a folder, or lack its extension.
  let path = safely(() => realpathSync(mainFile)) ?? mainFile;
  // The version of a test runner says nothing about the application.
  if (path.split(sep).includes('node_modules')) return undefined;
  for (; ; path = dirname(path)) {
    const version = versionIn(join(path, 'package.json'));
    if (version !== undefined || path === dirname(path)) return version;
  }
}

function versionIn(file: string): string | undefined {
  // `trim` also removes a byte order mark.
  const { version } = fieldsOf(safely(() => JSON.parse(readFileSync(file, 'utf8').trim())));
  return typeof version === 'string' && VERSION.test(version) ? version : undefined;
}
