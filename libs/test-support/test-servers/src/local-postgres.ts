/**
 * PostgreSQL as a local process: the newest server programs that are installed, a new cluster in a temporary folder, a
 * free port.
 *
 * The server refuses to run as root, so root hands it to the user `postgres` (or `nobody`). Data is for one run:
 * nothing is synced.
 */
import { existsSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { freePort, TestProcess, type ProcessOptions, programIn } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import type { PlaceAnswer, SearchOptions } from './found-server.js';
import { whyNotServing } from './serving.js';
import { folderOfServer, unprivilegedUser } from './unprivileged.js';

const DEBIAN_FOLDER = '/usr/lib/postgresql';
const INITDB_WITHIN_MS = 60_000;
const START_WITHIN_MS = 60_000;
const SETTINGS = [
  'fsync=off',
  'synchronous_commit=off',
  'full_page_writes=off',
  'unix_socket_directories=',
  'shared_buffers=32MB',
  'max_connections=100',
];

export interface PostgresPlace {
  /** Folder of `initdb`, `postgres` and the others. */
  readonly programs: string;
  /** A temporary folder that the server may write to. */
  readonly folder: string;
  readonly options: ProcessOptions;
}

export interface ServedPostgres {
  readonly url: string;
  readonly process: TestProcess;
}

export async function startLocalPostgres(options: SearchOptions): Promise<PlaceAnswer> {
  const place = await postgresPlace(options.env);
  if ('reason' in place) return place;
  const failure = await initialise(place);
  const served = failure === null ? await servePostgres(place, 'data') : { reason: failure };
  if ('reason' in served) {
    await rm(place.folder, { recursive: true, force: true });
    return served;
  }
  return {
    url: served.url,
    detail: `PostgreSQL of ${place.programs}, pid ${served.process.pid}`,
    stop: async () => {
      // SIGINT is PostgreSQL's fast shutdown: it ends sessions instead of waiting for them.
      await served.process.stop('SIGINT', 5_000);
      await rm(place.folder, { recursive: true, force: true });
    },
  };
}

export async function postgresPlace(env: SearchOptions['env']): Promise<PostgresPlace | { readonly reason: string }> {
  const initdb = programIn('initdb', env, debianFolders());
  if (initdb === null)
    return { reason: `no initdb under ${DEBIAN_FOLDER}/*/bin nor on the PATH (Debian: apt-get install postgresql)` };
  const user = unprivilegedUser();
  if (user === null)
    return { reason: 'running as root, and there is neither a user postgres nor nobody to run the server as' };
  const folder = await folderOfServer('muster-postgres-', user);
  return { programs: dirname(initdb), folder, options: { cwd: folder, env, user } };
}

/** Creates a cluster in the folder `data`. Returns null, or why that failed. */
export async function initialise({ programs, folder, options }: PostgresPlace): Promise<string | null> {
  const locale = process.platform === 'linux' ? 'C.UTF-8' : 'C';
  const initdb = new TestProcess(
    join(programs, 'initdb'),
    ['-D', join(folder, 'data'), '-U', 'postgres', '-A', 'trust', '-N', '-E', 'UTF8', `--locale=${locale}`],
    options,
  );
  return (await initdb.succeeds(INITDB_WITHIN_MS)) ? null : `${programs}/initdb failed: ${initdb.report()}`;
}

/** Serves the cluster in the folder `data`, by default on a free port. */
export async function servePostgres(
  { programs, folder, options }: PostgresPlace,
  data: string,
  wanted: { readonly port?: number; readonly settings?: readonly string[] } = {},
): Promise<ServedPostgres | { readonly reason: string }> {
  const { port = await freePort(), settings = SETTINGS } = wanted;
  const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
  const server = new TestProcess(
    join(programs, 'postgres'),
    [
      '-D',
      join(folder, data),
      '-h',
      '127.0.0.1',
      '-p',
      String(port),
      ...settings.flatMap((setting) => ['-c', setting]),
    ],
    options,
  );
  const isUp = await becomesTrue(
    async () => (await whyNotServing('postgres', url, 1_000)) === null,
    START_WITHIN_MS,
    () => server.hasEnded,
  );
  if (isUp) return { url, process: server };
  const reason = `${programs}/postgres did not serve within ${START_WITHIN_MS} ms: ${server.report()}`;
  await server.stop('SIGKILL', 0);
  return { reason };
}

/** Debian keeps server programs off the PATH, one folder per major version; newest first. */
function debianFolders(): string[] {
  if (!existsSync(DEBIAN_FOLDER)) return [];
  return readdirSync(DEBIAN_FOLDER)
    .sort((one, other) => Number(other) - Number(one))
    .map((version) => join(DEBIAN_FOLDER, version, 'bin'));
}
