/** The session of one request. Looked up by its cookie on first use; updates the cookie in the response. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { dropCookie, hasSecureCookie, readCookie, setCookie } from '../core/cookies.js';
import type { Change } from '../core/record.js';
import type { Found, ReadOptions, Session, Sessions, SignIn } from '../sessions.js';
import { ended } from '../session-error.js';

/** The parts of a request that are read. */
export type CookieRequest = Pick<IncomingMessage, 'headers'> & { readonly socket?: object };
/** The parts of an answer that are used. */
export type CookieResponse = Pick<ServerResponse, 'headersSent' | 'appendHeader'>;

/**
 * Whether the browser came over HTTPS. The header may be forged, by the client alone and to its own harm: it decides the
 * name of a cookie and nothing else.
 */
export function cameOverHttps({ headers, socket }: CookieRequest): boolean {
  if (socket !== undefined && 'encrypted' in socket && socket.encrypted === true) return true;
  const forwarded = [headers['x-forwarded-proto']].flat()[0];
  if (forwarded !== undefined) return forwarded.split(',', 1)[0]?.trim().toLowerCase() === 'https';
  return headers.origin?.startsWith('https://') === true;
}

export class RequestSession {
  private found: Promise<Found | null> | null = null;
  private token: string | undefined;
  private readonly isHttps: boolean;

  constructor(
    private readonly sessions: Sessions,
    private readonly cookie: string,
    request: CookieRequest,
    private readonly response: CookieResponse,
  ) {
    const { cookie: header } = request.headers;
    this.isHttps = cameOverHttps(request) || hasSecureCookie(header, cookie);
    this.token = readCookie(header, cookie, this.isHttps);
  }

  /** Null without a session. Rejects with a `StoreError` if the store cannot say: respond with 503, not 401. */
  async read(options?: ReadOptions): Promise<Session | null> {
    this.found ??= this.sessions.read(this.token, options).then((found) => {
      if (found?.token !== undefined) this.keep(found.token);
      return found;
    });
    return (await this.found)?.session ?? null;
  }

  /** Call before the response headers are sent, because they carry the new cookie. */
  async signIn(who: SignIn): Promise<Session> {
    if (this.response.headersSent)
      throw new Error('sign in before the response headers are sent: they carry the new cookie');
    const found = await this.sessions.signIn(who, this.token);
    this.found = Promise.resolve(found);
    this.keep(found.token);
    return found.session;
  }

  /** Resolves once the change is stored. Respond after that, so that the next request sees it. */
  async change(change: Change): Promise<Session> {
    if (this.token === undefined) throw ended();
    const session = await this.sessions.change(this.token, change);
    this.found = Promise.resolve({ session });
    return session;
  }

  async signOut(): Promise<void> {
    const { token } = this;
    this.found = Promise.resolve(null);
    this.token = undefined;
    if (!this.response.headersSent) this.response.appendHeader('Set-Cookie', dropCookie(this.cookie, this.isHttps));
    await this.sessions.end(token);
  }

  /** For forms and scripts of our pages; undefined without a session. */
  get csrfToken(): string | undefined {
    return this.token === undefined ? undefined : this.sessions.csrfToken(this.token);
  }

  isCsrfToken(given: string | undefined): boolean {
    return this.token !== undefined && given !== undefined && this.sessions.isCsrfToken(this.token, given);
  }

  private keep(token: string): void {
    this.token = token;
    if (!this.response.headersSent)
      this.response.appendHeader('Set-Cookie', setCookie(this.cookie, token, this.isHttps));
  }
}
