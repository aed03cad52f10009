/** What kind of program a Node process runs, from its main file and its `package.json`. Pure. */
import { posix } from 'node:path';
import { type Fields, fieldsOf } from '../hooks/guards.js';

/** A `runner` is an installed command that may run the application in its own process, as `fastify start` does. */
export type ProgramKind = 'application' | 'runner' | 'tool';

export interface Program {
  readonly kind: ProgramKind;
  readonly file: string;
  /** Where its `package.json` lies. */
  readonly folder: string;
  /** The main file of an application, from that folder. */
  readonly path?: string;
  readonly name: string | undefined;
  readonly version: string | undefined;
  /** `package.json` names this file as the one to start. */
  readonly isEntry: boolean;
}

/** Packages that are never the service, even if they open a port. */
const TOOLS = new Set(
  [
    'npm pnpm yarn corepack pm2 nodemon concurrently tsx nx turbo muster-cluster @nestjs/cli @angular/cli',
    'typescript webpack webpack-cli webpack-dev-server @rspack/cli vite esbuild @swc/cli prisma storybook',
    'jest jest-cli jest-worker vitest tinypool mocha ava tap playwright @playwright/test cypress',
  ].flatMap((line) => line.split(' ')),
);
/** Distributions and corepack keep these outside any `node_modules`. */
const PACKAGE_MANAGER = /\/(np[mx]-cli|pnp[mx]|yarn(pkg|-[\d.]+)?)(\.[cm]?js)?$/;

/** Paths have forward slashes. */
export function kindOf(file: string): ProgramKind {
  const installed = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1];
  if (PACKAGE_MANAGER.test(file) || TOOLS.has(installed ?? '')) return 'tool';
  return installed === undefined ? 'application' : 'runner';
}

/** `path` is relative to the manifest. The applications of a Nest or Nx workspace share one manifest. */
export const nameOf = (path: string, { name }: Fields): string | undefined =>
  /^(?:dist\/)?apps\/([^/]+)\//.exec(path)?.[1] ?? (typeof name === 'string' ? name : undefined);

const stemOf = (path: string): string => posix.normalize(path).replace(/(\/index)?(\.[cm]?[jt]s)?$/, '');

/** Commands before the last one of a script prepare the start, as a migration does. */
export function isEntry(path: string, { main, scripts }: Fields): boolean {
  const args = Object.entries(fieldsOf(scripts))
    .filter(([name]) => /^(start|dev|serve)(:|$)/.test(name))
    .flatMap(([, script]) =>
      String(script)
        .split(/&&|;/)
        .at(-1)
        ?.split(/[\s"']+/),
    );
  return [main, 'server.js', ...args].some((word) => typeof word === 'string' && stemOf(word) === stemOf(path));
}
