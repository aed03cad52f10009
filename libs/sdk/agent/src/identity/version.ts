/** The version of the application, from which coordinators see deployments. */
import { realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { safely } from '../hooks/guards.js';
import { manifestsAbove } from '../hooks/manifests.js';
import type { AgentOptions } from '../options/options.js';

const VERSION = /^[\w.+-]{1,64}$/;

/** The tag, else that of the nearest `package.json` above the main file. pm2 starts a wrapper, and names that file. */
export function versionOf(
  { tags, vitalsOf }: Pick<AgentOptions, 'tags' | 'vitalsOf'>,
  mainFile: string | undefined = process.env['pm_exec_path'] ?? process.argv[1],
): string | undefined {
  if (tags?.['version'] !== undefined || vitalsOf !== undefined || mainFile === undefined) return tags?.['version'];
  // It may be a folder, or lack its extension.
  const path = safely(() => realpathSync(mainFile)) ?? mainFile;
  // The version of a test runner says nothing about the application.
  if (path.split(sep).includes('node_modules')) return undefined;
  for (const { fields } of manifestsAbove(path)) if (isVersion(fields.version)) return fields.version;
  return undefined;
}

export const isVersion = (value: unknown): value is string => typeof value === 'string' && VERSION.test(value);
