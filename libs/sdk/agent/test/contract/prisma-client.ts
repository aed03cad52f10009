/** Generates Prisma's client, once, beside its packages. */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TestProcess } from '@muster/testing';
import { PRISMA } from './driver-rows.js';
import { installed } from './packages.js';

/** Resolves with its path. The server has no table for the model `missing`. */
export async function prismaClient(provider: 'postgres' | 'mysql', set = PRISMA): Promise<string> {
  const cwd = dirname(await installed(set.packages));
  const client = join(cwd, provider, 'index.js');
  if (existsSync(client)) return client;
  // npm does not have the native engine, which is the default of version 6.
  const [engine, url] = set === PRISMA ? ['', ''] : ['engineType = "client"', 'url = env("SERVER")'];
  const blocks = [
    `generator client {\nprovider = "prisma-client-js"\noutput = "./${provider}"\n${engine}\n}`,
    `datasource db {\nprovider = "${provider}"\n${url}\n}`,
    ...['item', 'missing'].map((model) => `model ${model} {\nid Int @id\n}`),
  ];
  writeFileSync(join(cwd, 'schema.prisma'), blocks.join('\n'));
  // Otherwise it looks for updates, and downloads an engine that only migrations need.
  const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: process.execPath };
  const prisma = new TestProcess(process.execPath, ['node_modules/prisma/build/index.js', 'generate'], { cwd, env });
  if (!(await prisma.succeeds(120_000))) throw new Error(`prisma generate failed: ${prisma.report()}`);
  return client;
}
