/**
 * The current users file. It may appear later, when `muster user add` creates it. An invalid file can prevent sign-in,
 * but does not stop the gateway.
 */
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { editUsers, readUsers, removeStalePassword, type User, withUser } from '@muster/accounts';
import { WatchedText } from '@muster/config';
import type { Logger } from '@muster/contracts';
import type { GatewayConfig } from '../config.js';

/** Minimum time between attempts to load a missing or invalid file. Milliseconds. */
const POLL_MS = 1000;
const OWNER_WRITES = 0o200;

export const usersFileOf = ({ accounts, node }: Pick<GatewayConfig, 'accounts' | 'node'>): string =>
  accounts.usersFile ?? join(node.dataDir, 'users');

export class UsersSource {
  private file: WatchedText<readonly User[]> | null = null;
  private polledAtMs = Number.NEGATIVE_INFINITY;
  /** The last error logged. */
  private fault = '';

  constructor(
    private readonly path: string,
    private readonly logger: Logger,
  ) {
    this.poll();
  }

  get users(): readonly User[] {
    if (this.file === null && performance.now() - this.polledAtMs >= POLL_MS) this.poll();
    return this.file?.value ?? [];
  }

  /**
   * Gives the user another hash, in the file and in this process. Resolves with null if the user was removed or got
   * another password meanwhile. Rejects if the file cannot be written.
   */
  async changeProof({ name, proof: before }: User, proof: string): Promise<User | null> {
    // The file is replaced and not written to, so the system would not check its mode.
    if (((await stat(this.path)).mode & OWNER_WRITES) === 0) throw new Error(`${this.path} is read-only`);
    let changed: User | null = null;
    await editUsers(this.path, (text) => {
      const user = usersIn(text).find((known) => known.name === name && known.proof === before);
      changed = user === undefined ? null : { ...user, proof };
      return changed === null ? text : withUser(text, changed);
    });
    await removeStalePassword(this.path).catch((err: unknown) =>
      this.logger.warn({ err }, 'the file with the first password cannot be removed'),
    );
    this.poll();
    return changed;
  }

  close(): void {
    this.file?.close();
  }

  private poll(): void {
    const { path, logger } = this;
    this.polledAtMs = performance.now();
    if (!existsSync(path)) return;
    try {
      const before = this.file;
      this.file = new WatchedText({
        path,
        read: usersIn,
        onChange: (users) => logger.info({ path, users: users.length }, 'the users were reloaded'),
        onFault: (reason) =>
          logger.error({ path, reason }, 'the users cannot be reloaded: the previous ones can still sign in'),
      });
      before?.close();
    } catch (error) {
      const reason = (error as Error).message;
      if (reason !== this.fault) logger.error({ path, reason }, 'nobody can sign in: the users cannot be read');
      this.fault = reason;
    }
  }
}

function usersIn(text: string): readonly User[] {
  const read = readUsers(text);
  if (read.kind === 'users') return read.users;
  throw new Error(read.problems.join('; '));
}
