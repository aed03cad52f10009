/** Settings of the services: names, environment variables, accepted values, and defaults per service. */
import { existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shapeOfSchema } from './schemas.mjs';
import { libraryFolder } from '../workspace.mjs';

/** Apps with settings; the others are programs for people. */
export const servicesOf = (folder) =>
  readdirSync(join(folder, 'apps'))
    .filter((name) => existsSync(join(folder, 'apps', name, 'dist', 'config.js')))
    .sort();

export async function readSettings(folder) {
  const load = (...path) => import(pathToFileURL(join(folder, ...path)).href);
  const { describeConfig } = await load('node_modules', '@muster', 'config', 'dist', 'index.js');
  const { z } = createRequire(join(libraryFolder(folder, 'config'), 'dist', 'index.js'))('zod');
  const settings = {};
  for (const service of servicesOf(folder)) {
    const schema = (await load('apps', service, 'dist', 'config.js'))[`${service}Schema`];
    const { properties } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
    for (const { section, key, env, kind, defaultValue, meta } of describeConfig(schema)) {
      const { default: _, ...json } = properties[section].properties[key.slice(section.length + 1)];
      const taken = shapeOfSchema(json);
      settings[key] ??= {
        ...taken,
        type: taken.type.includes('unknown') ? [kind] : taken.type,
        env: [env, meta.env].filter(Boolean),
        defaults: {},
      };
      settings[key].defaults[service] = defaultValue ?? null;
    }
  }
  return settings;
}
