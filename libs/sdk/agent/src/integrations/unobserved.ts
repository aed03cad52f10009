/**
 * Finds libraries for which the agent has no integration. Node does not list loaded ES modules, so an imported library
 * is recognised by its frames in the stack when it connects or listens.
 */
import { Server, Socket } from 'node:net';
import type { Uncounted } from '@muster/contracts';
import { before, fieldsOf } from '../hooks/guards.js';
import { loadedFiles, whenLoaded } from '../hooks/libraries.js';
import { declaredPackages } from '../hooks/manifests.js';
import { listUncountedPackages, noteUncounted } from '../observe/uncounted.js';
import { unreadLoggers } from './unread-loggers.js';

/** Maps the packages without an integration to what the agent cannot see of them. */
const PACKAGES = new Map(
  Object.entries({
    calls: 'mysql postgres tedious oracledb cassandra-driver mqtt nats @nats-io/transport-node node-rdkafka',
    'routes and errors': '@hapi/hapi @hono/node-server restify polka',
    work: `agenda bee-queue pg-boss graphile-worker sqs-consumer @temporalio/worker node-resque socket.io uWebSockets.js
      @connectrpc/connect-node`,
  }).flatMap(([what, names]) => names.split(/\s+/).map((name) => [name, what])),
);
const FOLDER = new RegExp(`/node_modules/(${[...PACKAGES.keys()].join('|')})/`.replaceAll('/', String.raw`[/\\]`));
/** Before version 7, Prisma connects from a native engine, unless it is given a driver adapter. */
const PRISMA_ENGINE = /[/\\]runtime[/\\](?:library|binary)\.js$/;
const PRISMA_ENGINES = 'PrismaLibraryEngineCache';
/** Matches Prisma's own driver adapters, and the package on which the adapters of other makers are built. */
const PRISMA_ADAPTER = /(?:^|[/\\])@prisma[/\\](?:adapter-|driver-adapter-utils)/;
/** Several stacks are read for each port, because a second driver may connect after the first has filled its pool. */
const READ_MAX = { ports: 32, stacks: 50 };

const NOTED_MAX = { entries: 8, length: 120 };

const noted = new Set<string>();
const onStacks = new Set<string>();
const stacksByPort = new Map<unknown, number>();

const packageIn = (text: string): string[] => [FOLDER.exec(text)?.[1]?.replace('\\', '/') ?? []].flat();

/**
 * Looks for unobserved libraries in the stack. Only the first stacks for each port are read, because a stack is
 * expensive. `net.connect` passes its arguments on as one array.
 */
function readStack(_: unknown, { 0: first }: unknown[]): void {
  const given: unknown = Array.isArray(first) ? first[0] : first;
  const port = typeof given === 'object' ? fieldsOf(given).port : given;
  const count = stacksByPort.get(port) ?? 0;
  if (count === 0 ? stacksByPort.size >= READ_MAX.ports : count >= READ_MAX.stacks) return;
  stacksByPort.set(port, count + 1);
  for (const name of packageIn(String(new Error('stack').stack))) onStacks.add(name);
}

export function findImportedLibraries(): void {
  before(Socket.prototype, 'connect', readStack);
  before(Server.prototype, 'listen', readStack);
  // Most programs that load `ws` are only its clients, so it counts once one of its servers gets a listener.
  whenLoaded('ws/lib/websocket-server.js', ({ prototype }: { prototype: object }) => {
    const undo = before(prototype, 'on', () => {
      noteUncounted('ws');
      undo();
    });
  });
}

/**
 * Adds an entry, such as `the lag of consumers of X`, to what the service's page lists as not observed. Commas are
 * removed, because they separate the entries.
 */
export function noteUnobserved(what: string): void {
  if (noted.size < NOTED_MAX.entries) noted.add(what.replaceAll(',', '').slice(0, NOTED_MAX.length));
}

/**
 * True if Prisma uses its native engine, whose calls the agent cannot see. The application's dependencies are searched
 * for an adapter too, because Node does not list an adapter that was imported or bundled.
 */
function hasPrismaWithoutAdapter(files: readonly string[]): boolean {
  const hasEngine =
    files.some((file) => file.includes('prisma') && PRISMA_ENGINE.test(file)) ||
    Object.getOwnPropertySymbols(globalThis).some(({ description }) => description === PRISMA_ENGINES);
  return hasEngine && ![...files, ...declaredPackages()].some((name) => PRISMA_ADAPTER.test(name));
}

const findPackages = (files: readonly string[]): string[] =>
  [...new Set([...onStacks, ...files.flatMap(packageIn)])].sort();

/** Lists the servers and workers in this process whose work the agent does not count. */
export function listUncountedWork(): Uncounted[] {
  for (const name of findPackages(loadedFiles())) if (PACKAGES.get(name) === 'work') noteUncounted(name);
  const names = listUncountedPackages();
  // Socket.IO is built on `ws`, so it stands for both.
  return names
    .filter((name) => name !== 'ws' || !names.includes('socket.io'))
    .map((name) => ({ kind: 'package', name }));
}

/** Lists what else the agent cannot observe in this process, in phrases such as `the calls of the package mqtt`. */
export function unobservedLibraries(): string[] {
  const files = loadedFiles();
  return [
    ...noted,
    ...findPackages(files)
      .filter((name) => PACKAGES.get(name) !== 'work')
      .map((name) => `the ${PACKAGES.get(name)} of the package ${name}`),
    ...(hasPrismaWithoutAdapter(files) ? ['the calls of Prisma without a driver adapter'] : []),
    ...unreadLoggers().map((logger) => `the errors logged with ${logger}`),
  ].sort();
}
