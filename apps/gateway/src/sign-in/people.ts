/**
 * Identifies users by session or API key, checked against the current users file. Removing a user or changing their
 * password therefore signs them out.
 */
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { type Accounts, isApiKeyUser, type User, type UserRole } from '@muster/accounts';
import { AppError } from '@muster/observability';
import {
  type CookieResponse,
  type ReadOptions,
  RequestSession,
  type Session,
  type Sessions,
  withoutCookie,
} from '@muster/sessions';
import { StoreError } from '@muster/shared-store';
import type { Caller, Callers } from '../access/caller.js';

export interface Person {
  readonly name: string;
  readonly role: UserRole;
}

export interface PeopleOptions {
  readonly sessions: Sessions;
  readonly accounts: Accounts;
  /** Name of the cookie. */
  readonly cookie: string;
}

/** Headers that may carry credentials. */
const PROVING = /^(?:cookie|authorization)$/i;
/** A stand-in response for lookups that must not set cookies. */
const NO_ANSWER: CookieResponse = { headersSent: true, appendHeader: () => NO_ANSWER as never };

export class People implements Callers {
  constructor(private readonly options: PeopleOptions) {}

  session(request: IncomingMessage, response: CookieResponse = NO_ANSWER): RequestSession {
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

  async caller(request: IncomingMessage, options?: ReadOptions): Promise<Caller | undefined> {
    const program = this.program(request.headers);
    const person = program ?? (await this.signedIn(this.session(request), options));
    return person === null ? undefined : { name: person.name, roles: [person.role] };
  }

  /** The owner of the request's API key, or null. */
  program({ authorization }: IncomingHttpHeaders): Person | null {
    const key = keyIn(authorization);
    const owner = key === undefined ? undefined : this.options.accounts.byKey(key);
    return owner === undefined ? null : { name: owner.name, role: owner.role };
  }

  withoutProof(rawHeaders: readonly string[]): readonly string[] {
    // Few requests have these headers, so avoid the copy.
    if (!rawHeaders.some((name, at) => at % 2 === 0 && PROVING.test(name))) return rawHeaders;
    const { cookie } = this.options;
    const kept: string[] = [];
    let isChanged = false;
    for (let at = 0; at < rawHeaders.length; at += 2) {
      const [name = '', value = ''] = [rawHeaders[at], rawHeaders[at + 1]];
      const passed = this.passedOn(name.toLowerCase(), value, cookie);
      isChanged ||= passed !== value;
      if (passed !== undefined) kept.push(name, passed);
    }
    return isChanged ? kept : rawHeaders;
  }

  private passedOn(name: string, value: string, cookie: string): string | undefined {
    if (name === 'cookie' && value.includes(cookie)) return withoutCookie(value, cookie);
    return name === 'authorization' && this.program({ authorization: value }) !== null ? undefined : value;
  }

  private personOf({ user, claims }: Session): Person | null {
    const { role, password } = claims;
    if (password === undefined) return { name: user, role: role === 'operator' ? 'operator' : 'viewer' };
    const account = this.options.accounts.user(user);
    if (account === undefined || isApiKeyUser(account) || stampOf(account) !== password) return null;
    return { name: account.name, role: account.role };
  }
}

/** A digest that changes with the password but does not reveal it. */
const stampOf = ({ proof }: User): string => createHash('sha256').update(proof).digest('base64url').slice(0, 16);

const keyIn = (authorization: string | undefined): string | undefined =>
  /^Bearer (muster_\S+)$/i.exec(authorization ?? '')?.[1];

/** Converts a `StoreError` to a 503. Returns other errors unchanged. */
export function storeIsAway(error: unknown): unknown {
  if (!(error instanceof StoreError)) return error;
  return new AppError(
    'SESSIONS_AWAY',
    `the session cannot be looked up now (${error.message}): try again in a few seconds`,
    { statusCode: 503, cause: error },
  );
}
