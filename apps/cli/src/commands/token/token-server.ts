/** The server whose tokens a command changes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, systemTimers } from '@muster/base';
import type { MemberToken } from '@muster/contracts';
import { withPin } from '@muster/net';
import { readTokens } from '@muster/service-host/tokens';
import { readAccess } from '../../cluster-client/access-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { runningIn } from '../../local-cluster/running-servers.js';
import { pinIn } from '../../local-cluster/server-authority.js';
import { tokenFileOf } from '../../local-cluster/server-tokens.js';
import { dataFolderOf } from '../../options/data-folder.js';
import { type KeeperStatus, readKeeperStatus } from '../../server-tokens/keeper-status.js';
import { isWaitingForTokens } from '../../server-tokens/token-keeper.js';
import { fingerprintOf, type TokenState } from '../../server-tokens/token-state.js';
import { TokenStore } from '../../server-tokens/token-store.js';

/** Coordinator and gateway read the file of roles once a second. Milliseconds. */
const RELOAD_MS = 1200;
/** A change takes up to three rounds to reach the other servers and be confirmed. Milliseconds. */
const SPREAD_MS_MAX = 10_000;
const POLL_MS = 200;

const BY_HAND =
  'With access.rolesFile, as under compose and the Helm chart, edit that file: docs/operating/security.md#your-own-file-of-roles';

export class TokenServer {
  readonly store: TokenStore;

  private constructor(
    private readonly context: CliContext,
    private readonly home: string,
    private readonly access: KeeperStatus['access'] | undefined,
  ) {
    this.store = new TokenStore(home, () => context.nowUnixMs());
  }

  /** Throws a `CliError` unless the folder is that of a server which makes its own tokens. */
  static async find(context: CliContext, data: string | undefined): Promise<TokenServer> {
    const home = dataFolderOf(context, data);
    if (!existsSync(join(home, 'server.lock')))
      throw new CliError(
        EXIT.noCluster,
        `no server has run on ${home}. Run this on the server's machine, as its user, and name its folder with --data.\n${BY_HAND}`,
      );
    const access = (await readKeeperStatus(home))?.access;
    if (access === 'given')
      throw new CliError(EXIT.failed, `this server admits callers by its settings, and makes no tokens.\n${BY_HAND}`);
    if (isWaitingForTokens(home))
      throw new CliError(EXIT.failed, 'this server has not got the tokens of its group yet: use one of the others');
    if (access === undefined && runningIn(home) !== null)
      throw new CliError(EXIT.failed, 'this server runs an earlier release: restart it with this one first');
    return new TokenServer(context, home, access);
  }

  /** A folder without tokens gets them here, so that services can have theirs before the server asks for it. */
  read(): Promise<TokenState> {
    return this.complete((state) => state);
  }

  /** The text to hand out. */
  printable(token: string): string {
    return withPin(token, pinIn(this.home));
  }

  /** A server ignores a file of roles with a faulty line, so a change to such a file would have no effect. */
  change(edit: (state: TokenState) => TokenState): Promise<TokenState> {
    return this.complete((state) => {
      const read = readTokens(state.roles);
      if (read.kind === 'tokens') return edit(state);
      throw new CliError(EXIT.failed, `first correct ${tokenFileOf(this.home, 'roles')}: ${read.problems[0]}`);
    });
  }

  /** Which token each member has sent; null if the server does not say. */
  async members({ handedOut }: TokenState): Promise<readonly MemberToken[] | null> {
    const urls = runningIn(this.home)?.state.urls ?? [];
    return (await readAccess(urls, handedOut.operator))?.members ?? null;
  }

  /** Waits until the change is in force, and says where it is not. */
  async untilInForce(): Promise<void> {
    const { terminal } = this.context;
    if (this.access === 'open' || this.access === 'local')
      terminal.complain('This server does not ask for tokens yet: start it with MUSTER_ACCESS_OPEN=false.');
    if (runningIn(this.home) === null)
      return terminal.complain('The server is not running. This takes effect at its next start.');
    const untilMs = systemTimers.nowMs() + SPREAD_MS_MAX;
    const isSpreading = async (): Promise<boolean> => (await this.serversBehind()).some(({ fault }) => fault === null);
    while ((await isSpreading()) && systemTimers.nowMs() < untilMs) await systemTimers.sleep(POLL_MS);
    await systemTimers.sleep(RELOAD_MS);
    for (const { url, fault } of await this.serversBehind())
      terminal.complain(`Not yet in force at ${url} (${fault ?? 'no confirmation'}). It will catch up by itself.`);
  }

  private async complete(edit: (state: TokenState) => TokenState): Promise<TokenState> {
    try {
      return await this.store.complete(edit);
    } catch (error) {
      if (error instanceof CliError) throw error;
      throw new CliError(EXIT.failed, `cannot use the tokens in ${this.home}: ${messageOf(error)}`, { cause: error });
    }
  }

  private async serversBehind(): Promise<KeeperStatus['servers']> {
    const own = fingerprintOf((await this.read()).ledger);
    const servers = (await readKeeperStatus(this.home))?.servers ?? [];
    return servers.filter(({ fingerprint, fault }) => fingerprint !== own || fault !== null);
  }
}
