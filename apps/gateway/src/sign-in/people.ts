/**
 * Identifies users by session or API key, checked against the current users file. Removing a user or changing their
 * password therefore signs them out.
 */
import { createHash } from 'node:crypto';
import { type Accounts, isApiKeyUser, type User, type UserRole } from '@muster/accounts';
import { AppError } from '@muster/service-host';
import {
  type CookieRequest,
  type CookieResponse,
  type ReadOptions,
  RequestSession,
  type Session,
  type Sessions,
} from '@muster/sessions';
import { StoreError } from '@muster/shared-store';
import type { Caller, Callers } from '../access/caller.js';
import { type Person, CredentialReader } from './credential-reader.js';

export interface PeopleOptions {
  readonly sessions: Sessions;
  readonly accounts: Accounts;
  /** Name of the cookie. */
  readonly cookie: string;
}

/** A stand-in response for lookups that must not set cookies. */
const NO_ANSWER: CookieResponse = { headersSent: true, appendHeader: () => NO_ANSWER as never };

export class People extends CredentialReader implements Callers {
  constructor(private readonly options: PeopleOptions) {
    super(options.cookie, (key) => options.accounts.byKey(key));
  }

  session(request: CookieRequest, response: CookieResponse = NO_ANSWER): RequestSession {
    return new RequestSession(this.options.sessions, this.options.cookie, request, response);
  }

  /** The session claims of a user from the users file. */
  claimsOf(user: User): { role: UserRole; password: string } {
    return { role: user.role, password: stampOf(user) };
  }

  /** Null if not signed in. Throws a 503 `AppError` if the store cannot say, so an outage signs nobody out. */
  async signedIn(
    session: RequestSession,
    options?: ReadOptions,
  ): Promise<(Person & { readonly session: Session }) | null> {
    const found = await session.read(options).catch((error: unknown) => {
      throw storeIsAway(error);
    });
    if (found === null) return null;
    // Do not end the session: a briefly missing users file would sign everybody out.
    const person = this.personOf(found);
    return person === null ? null : { ...person, session: found };
  }

  async caller(request: CookieRequest, options?: ReadOptions): Promise<Caller | undefined> {
    const program = this.program(request.headers);
    const person = program ?? (await this.signedIn(this.session(request), options));
    return person === null ? undefined : { name: person.name, roles: [person.role] };
  }

  private personOf({ user, claims }: Session): Person | null {
    const { role, password } = claims;
    if (password === undefined) return { name: user, role: role === 'operator' ? 'operator' : 'viewer' };
    const account = this.options.accounts.user(user);
    if (account === undefined || isApiKeyUser(account) || stampOf(account) !== password) return null;
    return { name: account.name, role: account.role };
  }
}

export const isByPassword = ({ claims }: Session): boolean => claims['password'] !== undefined;

/** A digest that changes with the password but does not reveal it. */
const stampOf = ({ proof }: User): string => createHash('sha256').update(proof).digest('base64url').slice(0, 16);

/** Converts a `StoreError` to a 503. Returns other errors unchanged. */
export function storeIsAway(error: unknown): unknown {
  if (!(error instanceof StoreError)) return error;
  return new AppError(
    'SESSIONS_AWAY',
    `the session cannot be looked up now (${error.message}): try again in a few seconds`,
    { statusCode: 503, cause: error },
  );
}
