/**
 * Finds libraries for which the agent has no integration. Node lists no ES modules, so an imported one is known by its
 * frames in the stack when it connects or listens.
 */
import { Server, Socket } from 'node:net';
import { before, fieldsOf } from '../hooks/guards.js';
import { loadedFiles } from '../hooks/libraries.js';
import { declaredPackages } from '../hooks/manifests.js';
import { unreadLoggers } from './unread-loggers.js';

/** By what the agent misses of them. */
const PACKAGES = {
  calls: 'mysql postgres tedious oracledb cassandra-driver mqtt nats @nats-io/transport-node node-rdkafka',
  jobs: 'agenda bee-queue pg-boss graphile-worker',
  'routes and errors': '@hapi/hapi @hono/node-server restify polka',
};
const MISSED = new Map(
  Object.entries(PACKAGES).flatMap(([what, names]) =>
    names.split(' ').map((name) => [name, `the ${what} of the package ${name}`]),
  ),
);
const FOLDER = new RegExp(`/node_modules/(${[...MISSED.keys()].join('|')})/`.replaceAll('/', String.raw`[/\\]`));
/** Before version 7, Prisma connects from a native engine, unless it is given a driver adapter. */
const PRISMA_ENGINE = /[/\\]runtime[/\\](?:library|binary)\.js$/;
const PRISMA_ENGINES = 'PrismaLibraryEngineCache';
/** Prisma's own adapters, and the package on which those of other makers are built. */
const PRISMA_ADAPTER = /(?:^|[/\\])@prisma[/\\](?:adapter-|driver-adapter-utils)/;
/** A second driver may connect to a port after the pool of the first has filled. */
const READ_MAX = { ports: 32, stacks: 50 };

const NOTED_MAX = { entries: 8, length: 120 };

const noted = new Set<string>();
const onStacks = new Set<string>();
const stacksByPort = new Map<unknown, number>();

const missedIn = (text: string): string[] =>
  [MISSED.get(FOLDER.exec(text)?.[1]?.replace('\\', '/') ?? '') ?? []].flat();

/** A stack is dear, so only the first ones for each port are read. `net.connect` passes its arguments on as a list. */
function readStack(_: unknown, { 0: first }: unknown[]): void {
  const given: unknown = Array.isArray(first) ? first[0] : first;
  const port = typeof given === 'object' ? fieldsOf(given).port : given;
  const count = stacksByPort.get(port) ?? 0;
  if (count === 0 ? stacksByPort.size >= READ_MAX.ports : count >= READ_MAX.stacks) return;
  stacksByPort.set(port, count + 1);
  for (const one of missedIn(String(new Error('stack').stack))) onStacks.add(one);
}

export function findImportedLibraries(): void {
  before(Socket.prototype, 'connect', readStack);
  before(Server.prototype, 'listen', readStack);
}

/** Adds to what the service's page lists as not observed, such as `the lag of consumers of X`. Commas separate entries. */
export function noteUnobserved(what: string): void {
  if (noted.size < NOTED_MAX.entries) noted.add(what.replaceAll(',', '').slice(0, NOTED_MAX.length));
}

/** Node does not list an adapter that was imported or bundled, so the application's dependencies count too. */
function hasPrismaWithoutAdapter(files: readonly string[]): boolean {
  const hasEngine =
    files.some((file) => file.includes('prisma') && PRISMA_ENGINE.test(file)) ||
    Object.getOwnPropertySymbols(globalThis).some(({ description }) => description === PRISMA_ENGINES);
  return hasEngine && ![...files, ...declaredPackages()].some((name) => PRISMA_ADAPTER.test(name));
}

/** Such as `the calls of the package mqtt`. */
export function unobservedLibraries(): string[] {
  const files = loadedFiles();
  return [
    ...new Set([...noted, ...onStacks, ...files.filter((file) => FOLDER.test(file)).flatMap(missedIn)]),
    ...(hasPrismaWithoutAdapter(files) ? ['the calls of Prisma without a driver adapter'] : []),
    ...unreadLoggers().map((logger) => `the errors logged with ${logger}`),
  ].sort();
}
