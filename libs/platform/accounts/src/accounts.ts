/** Verifies passwords and API keys. */
import { drawPassword, hashPassword, isPassword, ownerOfKey } from './passwords.js';
import type { Tries } from './tries.js';
import { isApiKeyUser, type User, userName } from './users-file.js';

export interface AccountsOptions {
  /** The current users. */
  readonly users: () => readonly User[];
  readonly tries: Tries;
}

export interface Attempt {
  readonly name: string;
  readonly password: string;
  /** The client's address, for rate limiting. */
  readonly address: string;
}

export type Judged =
  | { readonly kind: 'user'; readonly user: User }
  /** Wrong name or password. The result does not reveal which. */
  | { readonly kind: 'wrong' }
  | { readonly kind: 'too-many'; readonly waitMs: number }
  /** Too many verifications are queued in this process. */
  | { readonly kind: 'busy' };

/** Concurrent verifications. Each takes 19 MiB and a thread for about 20 ms. */
const AT_ONCE = 2;
const WAITING_MAX = 100;

export class Accounts {
  private underway = 0;
  private readonly waiting: (() => void)[] = [];
  private decoy: Promise<string> | null = null;

  constructor(private readonly options: AccountsOptions) {}

  /** Rejects with a `StoreError` while tries cannot be counted. */
  async judge({ name: given, password, address }: Attempt): Promise<Judged> {
    const name = userName(given);
    const waitMs = await this.options.tries.count(name ?? '', address);
    if (waitMs > 0) return { kind: 'too-many', waitMs };
    if (this.waiting.length >= WAITING_MAX) return { kind: 'busy' };
    const people = this.options.users().filter((user) => !isApiKeyUser(user));
    const user = people.find((one) => one.name === name);
    // For an unknown name, verify against another hash, so that timing does not reveal which names exist.
    const proof = user?.proof ?? people[0]?.proof ?? (await (this.decoy ??= hashPassword(drawPassword())));
    const isRight = await this.inTurn(() => isPassword(proof, password));
    if (user === undefined || !isRight) return { kind: 'wrong' };
    await this.options.tries.forget(user.name, address);
    return { kind: 'user', user };
  }

  /** The owner of this API key. */
  byKey(key: string): User | undefined {
    return ownerOfKey(this.options.users(), key);
  }

  /** The user's current entry in the file. */
  user(name: string): User | undefined {
    return this.options.users().find((user) => user.name === name);
  }

  private async inTurn<T>(work: () => Promise<T>): Promise<T> {
    if (this.underway >= AT_ONCE) await new Promise<void>((resolve) => this.waiting.push(resolve));
    else this.underway += 1;
    try {
      return await work();
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.underway -= 1;
      else next();
    }
  }
}
