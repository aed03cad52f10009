/** Tells an application that is installed below `node_modules`, such as Unleash or Directus, from the libraries there. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { fieldsOf, safely } from '../hooks/guards.js';

const FRAMEWORKS = ['express', 'fastify', 'koa', '@hapi/hapi', '@nestjs/core'];
/** These wrap a framework for an application, and are none themselves. */
const ADAPTER = /^@nestjs\//;
const FOLDERS_MAX = 1000;

const known = new Map<string, boolean>();

/** An application depends on its web framework, while a library leaves that choice to it, as a peer dependency. */
export function isApplicationPackage(folder: string): boolean {
  if (!known.has(folder) && known.size < FOLDERS_MAX) known.set(folder, safely(() => hasFramework(folder)) ?? false);
  return known.get(folder) ?? false;
}

function hasFramework(folder: string): boolean {
  const path = folder.startsWith('file:') ? fileURLToPath(folder) : folder;
  const { name, dependencies } = fieldsOf(JSON.parse(readFileSync(`${path}/package.json`, 'utf8')));
  return !ADAPTER.test(String(name)) && FRAMEWORKS.some((framework) => framework in fieldsOf(dependencies));
}
