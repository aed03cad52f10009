/** The files that hold a server's own tokens. The server and `muster token` change them under one lock. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chown, mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { replaceFile, textOf } from '@muster/accounts';
import { jsonIn } from '@muster/base';
import { FileLock } from '@muster/sqlite-files';
import { z } from 'zod';
import { isNewFolder } from '../local-cluster/folder-origin.js';
import { pinIn } from '../local-cluster/server-authority.js';
import { SERVER_ROLES, tokenFileOf } from '../local-cluster/server-tokens.js';
import { EMPTY_LEDGER, learn, type Ledger, missingRoles, settle, type TokenState } from './token-state.js';

export const ledgerSchema = z.object({
  issued: z.array(z.object({ grant: z.string(), token: z.string() })),
  ends: z.record(z.string(), z.number()),
}) satisfies z.ZodType<Ledger>;

const TOKEN_BYTES = 32;
/** Longest wait for another process's change. Milliseconds. */
const LOCK_MS = 10_000;

export const drawToken = (): string => randomBytes(TOKEN_BYTES).toString('hex');

/** These lie outside the folder `tokens`, so that deleting that folder brings no revoked token back. */
export const ledgerFileOf = (home: string, name: 'ledger.json' | 'lock' | 'waiting.json' | 'status.json'): string =>
  join(home, 'token-ledger', name);

export class TokenStore {
  constructor(
    readonly home: string,
    private readonly nowUnixMs: () => number = Date.now,
  ) {}

  /** Whether the folder has had tokens, even if their files are gone. */
  get hasLedger(): boolean {
    return existsSync(ledgerFileOf(this.home, 'ledger.json'));
  }

  /** The pin with which tokens are written. The files of an older folder have none, because 2.0 may still read them. */
  get pin(): string | null {
    return isNewFolder(this.home) ? pinIn(this.home) : null;
  }

  /** Applies `edit` and the rules of `settle`, and writes what has changed. `edit` may be called twice. */
  async change(edit: (state: TokenState) => TokenState = (state) => state): Promise<TokenState> {
    const apply = (state: TokenState): TokenState => settle(edit(settle(state, this.nowUnixMs())), this.nowUnixMs());
    const seen = await this.read();
    const wanted = apply(seen);
    if (this.hasLedger && this.writesFor(seen, wanted).length === 0) return wanted;
    const folders = ['tokens', 'token-ledger'].map((name) => join(this.home, name));
    for (const folder of folders) await mkdir(folder, { recursive: true, mode: 0o700 });
    const lock = new FileLock(ledgerFileOf(this.home, 'lock'), LOCK_MS);
    try {
      if (!lock.take()) throw new Error(`another process is changing the tokens in ${this.home}: try again`);
      await this.giveToOwner([...folders, ledgerFileOf(this.home, 'lock')]);
      const before = await this.read();
      const after = apply(before);
      for (const [path, text] of this.writesFor(before, after)) await replaceFile(path, text);
      return after;
    } finally {
      lock.close();
    }
  }

  /** Like `change`, and makes a token for each role that would be left without one. */
  complete(edit: (state: TokenState) => TokenState = (state) => state): Promise<TokenState> {
    return this.change((state) => {
      const edited = settle(edit(state), this.nowUnixMs());
      return learn(edited, { issued: missingRoles(edited).map((grant) => ({ grant, token: drawToken() })) }, this.pin);
    });
  }

  /** Root may run a command for a server that runs as another user. */
  private async giveToOwner(paths: readonly string[]): Promise<void> {
    const { uid, gid } = await stat(this.home);
    if (process.getuid?.() === 0) for (const path of paths) await chown(path, uid, gid);
  }

  private async read(): Promise<TokenState> {
    const file = ledgerFileOf(this.home, 'ledger.json');
    // The ledger is read first and written last, so `roles` has every line that the ledger has asked for.
    const text = await textOf(file);
    const ledger = text === '' ? EMPTY_LEDGER : ledgerSchema.safeParse(jsonIn(text)).data;
    if (ledger === undefined)
      throw new Error(`${file} is damaged: restore it, or delete it to forget which tokens were revoked`);
    const tokens = await Promise.all(
      SERVER_ROLES.map(async (role) => [role, (await textOf(tokenFileOf(this.home, role))).trim()] as const),
    );
    const handedOut = Object.fromEntries(tokens.filter(([, token]) => token !== ''));
    return { roles: await textOf(tokenFileOf(this.home, 'roles')), handedOut, ledger };
  }

  private writesFor(before: TokenState, after: TokenState): (readonly [path: string, text: string])[] {
    const writes: [string, string][] = [];
    if (after.roles !== before.roles) writes.push([tokenFileOf(this.home, 'roles'), after.roles]);
    for (const role of SERVER_ROLES) {
      const token = after.handedOut[role];
      if (token !== undefined && token !== before.handedOut[role])
        writes.push([tokenFileOf(this.home, role), `${token}\n`]);
    }
    if (!this.hasLedger || !isDeepStrictEqual(before.ledger, after.ledger))
      writes.push([ledgerFileOf(this.home, 'ledger.json'), `${JSON.stringify(after.ledger, null, 2)}\n`]);
    return writes;
  }
}
