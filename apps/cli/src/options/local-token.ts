/** Finds the credentials of a server on this machine, so that commands there need none. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readAccessMode } from '@muster/config/values';
import type { CliContext } from '../context.js';
import { readSecret } from '../local-cluster/cluster-secret.js';
import { runningIn, type RunningServer, serverAt } from '../local-cluster/running-servers.js';
import { type ServerRole, tokenFileOf } from '../local-cluster/server-tokens.js';
import { findHome } from '../local-cluster/state-file.js';

type Place = Pick<CliContext, 'env' | 'cwd'>;

interface Target {
  readonly urls: readonly string[];
  readonly data: string | undefined;
}

/** Undefined unless all of `urls` are addresses of one running server, so that its credentials go nowhere else. */
function localServer({ env, cwd }: Place, { urls, data }: Target): RunningServer | undefined {
  const port = Number(URL.parse(urls[0] ?? '')?.port);
  // The coordinator of a server has the port after that of the page.
  return [runningIn(findHome(cwd, data)), serverAt(env, port), serverAt(env, port - 1)]
    .filter((found) => found !== null)
    .find(({ state }) => urls.every((url) => state.urls.map(addressOf).includes(addressOf(url))));
}

export function localTokenFile(place: Place, target: Target, role: ServerRole | 'roles'): string | undefined {
  const server = localServer(place, target);
  const file = server && tokenFileOf(server.home, role);
  return file !== undefined && existsSync(file) ? file : undefined;
}

/** The secret of a server that asks for no tokens: it may have made some, but takes only this as proof of an operator. */
export function secretOfOpenServer(place: Place, target: Target): string | null {
  const server = localServer(place, target);
  const coordinator = server?.state.processes.find(({ role }) => role === 'coordinator');
  if (server === undefined || coordinator === undefined) return null;
  return readAccessMode(join(server.home, coordinator.name, 'access')) === 'tokens' ? null : readSecret(server.home);
}

/** Without the scheme, because a server takes HTTP and HTTPS on one port. */
const addressOf = (url: string): string => URL.parse(url)?.host.replace(/^localhost:/, '127.0.0.1:') ?? url;
