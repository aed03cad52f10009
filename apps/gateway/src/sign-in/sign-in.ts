/** Signs users in and identifies them. Uses Node's requests and responses, without a framework. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  type Accounts,
  clientAddress,
  hashPassword,
  type proxyList,
  type User,
  type UserRole,
  whyNoPassword,
} from '@muster/accounts';
import type { Logger } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { cameOverHttps, type RequestSession } from '@muster/sessions';
import { Counter, type Registry } from 'prom-client';
import type { Callers } from '../access/caller.js';
import { whyNotAllowed } from '../access/may-call.js';
import { prefixOf } from '../page/path-prefix.js';
import { isByPassword, type People, storeIsAway } from './people.js';
import type { Person } from './credential-reader.js';
import type { PendingSignIn, Provider } from './provider.js';
import type { UsersSource } from './users-source.js';

export interface SignInOptions {
  readonly people: People;
  readonly accounts: Accounts;
  readonly provider: Provider | null;
  /** Identifies callers by any kind of credential. */
  readonly callers: Callers;
  readonly proxies: ReturnType<typeof proxyList>;
  readonly hasUsers: () => boolean;
  readonly changeProof: UsersSource['changeProof'];
  readonly metrics: Registry;
  readonly logger: Logger;
}

/** The answer of `/api/session`. */
export interface SessionAnswer {
  readonly user: string;
  readonly role: UserRole;
  /** To be sent back in `X-CSRF-Token` with everything that changes something. Empty where no session is needed. */
  readonly csrfToken: string;
  /** Null for callers without a session. */
  readonly expiresAtUnixMs: number | null;
  /** Whether the user signed in with a password of Muster, and not at a provider or by a token. */
  readonly hasPassword: boolean;
}

export interface PasswordChange {
  readonly password: string;
  readonly newPassword: string;
}

export class SignIn {
  private readonly outcomes: Counter<'outcome'>;

  constructor(readonly options: SignInOptions) {
    this.outcomes = new Counter({
      name: 'gateway_sign_ins_total',
      help: 'Tries to sign in: done, wrong, refused as too many, or not possible just then.',
      labelNames: ['outcome'],
      registers: [options.metrics],
    });
    for (const outcome of ['done', 'wrong', 'refused', 'failed']) this.outcomes.inc({ outcome }, 0);
  }

  session(request: IncomingMessage, response: ServerResponse): RequestSession {
    return this.options.people.session(request, response);
  }

  /** Null for an unknown caller. */
  async current(request: IncomingMessage, session: RequestSession): Promise<SessionAnswer | null> {
    const person = await this.options.people.signedIn(session);
    if (person !== null) {
      const { name, role, session: found } = person;
      const hasPassword = isByPassword(found);
      return {
        user: name,
        role,
        csrfToken: session.csrfToken ?? '',
        expiresAtUnixMs: found.expiresUnixMs,
        hasPassword,
      };
    }
    const caller = await this.options.callers.caller(request);
    if (caller === undefined || whyNotAllowed('viewer', caller) !== null) return null;
    const role = caller.roles.includes('operator') ? 'operator' : 'viewer';
    return { user: caller.name, role, csrfToken: '', expiresAtUnixMs: null, hasPassword: false };
  }

  /** Throws an `AppError` with the reason if sign-in fails. */
  async byPassword(request: IncomingMessage, session: RequestSession, name: string, password: string): Promise<void> {
    const user = await this.verified(request, name, password);
    if (user === null) throw new AppError('SIGN_IN_REFUSED', 'name or password is wrong', { statusCode: 401 });
    await this.let(session, user, this.options.people.claimsOf(user));
  }

  /** A session is bound to its password, so this ends all of the user's, and the caller gets a new one. */
  async changePassword(request: IncomingMessage, session: RequestSession, change: PasswordChange): Promise<void> {
    const { people, changeProof, logger } = this.options;
    const person = await people.signedIn(session);
    if (person === null) throw new AppError('UNAUTHENTICATED', 'sign in first', { statusCode: 401 });
    this.checkCsrf(session, request.headers['x-csrf-token']);
    if (!isByPassword(person.session)) throw notChanged('you signed in at a provider: change your password there');
    const fault = whyNoPassword(change.newPassword, person.name);
    if (fault !== null) throw new AppError('BAD_REQUEST', fault, { statusCode: 400 });
    const user = await this.verified(request, person.name, change.password);
    if (user === null) throw new AppError('PASSWORD_WRONG', 'the current password is wrong', { statusCode: 403 });
    const changed = await changeProof(user, await hashPassword(change.newPassword)).catch((err: unknown) => {
      logger.warn({ err, user: user.name }, 'a password was not changed: the file of users cannot be written');
      throw notChanged('this gateway cannot write to its file of users: ask its operator to change your password');
    });
    if (changed === null) throw notChanged('an operator has just changed your account: sign in again');
    logger.info({ user: user.name }, 'somebody changed their password');
    await this.let(session, changed, people.claimsOf(changed));
  }

  /** Null if name or password is wrong. Every call counts towards the limits of tries. */
  private async verified(request: IncomingMessage, name: string, password: string): Promise<User | null> {
    const address = this.addressOf(request);
    const judged = await this.options.accounts.judge({ name, password, address }).catch((error: unknown) => {
      this.outcomes.inc({ outcome: 'failed' });
      throw storeIsAway(error);
    });
    switch (judged.kind) {
      case 'user':
        return judged.user;
      case 'wrong':
        this.outcomes.inc({ outcome: 'wrong' });
        // Do not log the name: people sometimes type their password there.
        this.options.logger.warn({ address }, 'somebody could not sign in: wrong name or password');
        return null;
      case 'too-many':
        this.outcomes.inc({ outcome: 'refused' });
        this.options.logger.warn({ address, waitMs: judged.waitMs }, 'too many tries to sign in');
        throw new TooManyTries(judged.waitMs);
      case 'busy':
        this.outcomes.inc({ outcome: 'refused' });
        throw new TooManyTries(1000);
    }
  }

  async beginAtProvider(request: IncomingMessage, next: string): Promise<{ url: string; pending: PendingSignIn }> {
    return this.providerOf().begin(hereOf(request), next);
  }

  async endAtProvider(request: IncomingMessage, session: RequestSession, pending: PendingSignIn | null): Promise<void> {
    const { url = '' } = request;
    if (pending === null)
      throw new AppError('SIGN_IN_REFUSED', 'that sign-in was not begun in this browser, or long ago: begin again', {
        statusCode: 401,
      });
    const person = await this.providerOf().end(hereOf(request), url.slice(url.indexOf('?')), pending);
    if (person === null) {
      this.outcomes.inc({ outcome: 'wrong' });
      throw new AppError(
        'FORBIDDEN',
        'you signed in at the provider, but have no role here: ask the operator of this gateway (oidc.viewers, oidc.operators)',
        { statusCode: 403 },
      );
    }
    await this.let(session, person, { role: person.role });
  }

  /** Throws unless `given` is the session's CSRF token. */
  checkCsrf(session: RequestSession, given: unknown): void {
    if (typeof given === 'string' && session.isCsrfToken(given)) return;
    throw new AppError(
      'CSRF_TOKEN_WRONG',
      'nothing was done: send X-CSRF-Token with the csrfToken that GET /api/session gives, or sign in again',
      { statusCode: 403 },
    );
  }

  private async let(session: RequestSession, { name, role }: Person, claims: Record<string, string>): Promise<void> {
    await session.signIn({ user: name, claims }).catch((error: unknown) => {
      this.outcomes.inc({ outcome: 'failed' });
      throw storeIsAway(error);
    });
    this.outcomes.inc({ outcome: 'done' });
    this.options.logger.info({ user: name, role }, 'somebody signed in');
  }

  private providerOf(): Provider {
    if (this.options.provider !== null) return this.options.provider;
    throw new AppError('NOT_FOUND', 'this gateway knows no OpenID Connect provider: set oidc.issuer', {
      statusCode: 404,
    });
  }

  private addressOf({ socket, headers }: IncomingMessage): string {
    const forwardedFor = [headers['x-forwarded-for']].flat().join(',');
    return clientAddress(
      socket.remoteAddress ?? '',
      forwardedFor === '' ? undefined : forwardedFor,
      this.options.proxies,
    );
  }
}

const notChanged = (why: string): AppError => new AppError('PASSWORD_NOT_CHANGED', why, { statusCode: 409 });

export class TooManyTries extends AppError {
  readonly waitS: number;

  constructor(waitMs: number) {
    const waitS = Math.ceil(waitMs / 1000);
    super(
      'TOO_MANY_REQUESTS',
      `too many tries: wait ${waitS < 120 ? `${waitS} s` : `${Math.ceil(waitS / 60)} minutes`}`,
      {
        statusCode: 429,
      },
    );
    this.waitS = waitS;
  }
}

/** The gateway's URL as the browser sees it. A forged one gives a redirect URL that the provider rejects. */
function hereOf(request: IncomingMessage): string {
  const { host = 'localhost', 'x-forwarded-host': forwarded } = request.headers;
  return `${cameOverHttps(request) ? 'https' : 'http'}://${[forwarded].flat()[0]?.split(',', 1)[0]?.trim() ?? host}${prefixOf(request.headers)}`;
}
