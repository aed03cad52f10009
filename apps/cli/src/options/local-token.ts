/** Finds the token of a server on this machine, so that commands there need none. */
import { existsSync } from 'node:fs';
import type { CliContext } from '../context.js';
import { runningIn, serverAt } from '../local-cluster/running-servers.js';
import { type ServerRole, tokenFileOf } from '../local-cluster/server-tokens.js';
import { findHome } from '../local-cluster/state-file.js';

/** Undefined unless all of `urls` are addresses of one running server, so that its token goes nowhere else. */
export function localTokenFile(
  { env, cwd }: Pick<CliContext, 'env' | 'cwd'>,
  { urls, data }: { readonly urls: readonly string[]; readonly data: string | undefined },
  role: ServerRole,
): string | undefined {
  const port = Number(URL.parse(urls[0] ?? '')?.port);
  // The coordinator of a server has the port after that of the page.
  const server = [runningIn(findHome(cwd, data)), serverAt(env, port), serverAt(env, port - 1)].find((found) =>
    urls.every((url) => found?.state.urls.includes(originOf(url))),
  );
  const file = server ? tokenFileOf(server.home, role) : undefined;
  return file !== undefined && existsSync(file) ? file : undefined;
}

const originOf = (url: string): string => URL.parse(url)?.origin.replace('//localhost:', '//127.0.0.1:') ?? '';
