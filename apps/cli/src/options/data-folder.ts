/** Finds the data folder for commands that edit its files. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { variableOf } from '@muster/config/values';
import type { CliContext } from '../context.js';
import { SERVER_PORT, serverAt } from '../local-cluster/running-servers.js';
import { findHome } from '../local-cluster/state-file.js';

/** The named folder, else that of a container, of the local cluster, or of the server that runs on the default port. */
export function dataFolderOf({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>, data: string | undefined): string {
  const named = data ?? variableOf(env, 'MUSTER_NODE_DATA_DIR');
  if (named !== null) return resolve(cwd, named);
  const home = findHome(cwd, undefined);
  return existsSync(home) ? home : (serverAt(env, SERVER_PORT)?.home ?? home);
}
