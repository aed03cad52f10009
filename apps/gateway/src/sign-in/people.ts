/**
 * Who is signed in: sessions and API keys, held against the file of users as it is now. Whoever is taken out of it, or
 * gets a new password, is signed out with that.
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

/** Headers that may say who somebody is. */
const PROVING = /^(?:cookie|authorization)$/i;
/** Nothing is to be sent where only the question counts. */
const NO_ANSWER: CookieResponse = { headersSent: true, appendHeader: () => NO_ANSWER as never };

export class People implements Callers {
  constructor(private readonly options: PeopleOptions) {}

  session(request: IncomingMessage, response: CookieResponse = NO_ANSWER): RequestSession {
    return new RequestSession(this.options.sessions, this.options.cookie, request, response);
  }

  /** What a session holds of a user of ours. */
  claimsOf(user: User): { role: UserRole; password: string } {
    return { role: user.role, password: stampOf(user) };
  }

  /** Null for nobody. Throws an `AppError` with 503 when that cannot be known now: nobody is signed out by an outage. */
  async signedIn(
    session: RequestSession,
    options?: ReadOptions,
  ): Promise<(Person & { readonly session: Session }) | null> {
    const found = await session.read(options).catch((error: unknown) => {
      throw storeIsAway(error);
    });
    if (found === null) return null;
    // Not ended: a gateway that lacks the file of users for a moment would sign everybody out.
    const person = this.personOf(found);
    return person === null ? null : { ...person, session: found };
  }

  async caller(request: IncomingMessage, options?: ReadOptions): Promise<Caller | undefined> {
    const program = this.program(request.headers);
    const person = program ?? (await this.signedIn(this.session(request), options));
    return person === null ? undefined : { name: person.name, roles: [person.role] };
  }

  /** Who brings an API key. */
  program({ authorization }: IncomingHttpHeaders): Person | null {
    const key = keyIn(authorization);
    const owner = key === undefined ? undefined : this.options.accounts.byKey(key);
    return owner === undefined ? null : { name: owner.name, role: owner.role };
  }

  withoutProof(rawHeaders: readonly string[]): readonly string[] {
    // Nearly all requests have none of them: they cost no copy.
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

/** Changes with the password, and tells nothing of it. */
const stampOf = ({ proof }: User): string => createHash('sha256').update(proof).digest('base64url').slice(0, 16);

const keyIn = (authorization: string | undefined): string | undefined =>
  /^Bearer (muster_\S+)$/i.exec(authorization ?? '')?.[1];

/** As an answer; whatever else went wrong stays what it is. */
export function storeIsAway(error: unknown): unknown {
  if (!(error instanceof StoreError)) return error;
  return new AppError(
    'SESSIONS_AWAY',
    `the session cannot be looked up now (${error.message}): try again in a few seconds`,
    { statusCode: 503, cause: error },
  );
}
