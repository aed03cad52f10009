/** `/login`, `/logout` and `/api/session`. Forms are taken here and nowhere else. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { asSentence } from '@muster/explain';
import { allow, errorResponse } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { prefixOf } from '../page/path-prefix.js';
import type { GatewaySignIn } from './create-sign-in.js';
import { dropJourney, journeyIn, keepJourney } from './journey-cookies.js';
import { safeNext, signInFor } from './next-target.js';
import { loginPage, type LoginPage, PAGE_HEADERS, signedInPage } from './pages.js';
import { type SignIn, TooManyTries } from './sign-in.js';

/** The parts of Fastify's request and reply that are used here. */
interface Request {
  readonly raw: IncomingMessage;
  readonly headers: IncomingMessage['headers'];
  readonly query: unknown;
  readonly body: unknown;
}
interface Reply {
  readonly raw: ServerResponse;
  status(code: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  header(name: string, value: string): Reply;
  redirect(url: string, code: number): Reply;
  send(body?: unknown): Reply;
}

const FORM = 'application/x-www-form-urlencoded';
const FORM_BYTES_MAX = 16 * 1024;

/** To be called before the application starts. */
export function serveSignIn(app: NestFastifyApplication, { signIn, close }: GatewaySignIn): void {
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onClose', close);
  server.addHook('onSend', ({ raw, routeOptions }, reply, payload, done) => {
    const isClosed = reply.statusCode === 401 && routeOptions.url?.startsWith('/login') !== true;
    const location = isClosed ? signInFor(raw) : null;
    if (location !== null) void reply.code(303).header('location', location);
    done(null, payload);
  });
  void server.register((scope, _options, done) => {
    scope.addContentTypeParser(FORM, { parseAs: 'string', bodyLimit: FORM_BYTES_MAX }, (_request, body, parsed) =>
      parsed(null, Object.fromEntries(new URLSearchParams(String(body)))),
    );
    const routes = new SignInRoutes(signIn);
    scope.setErrorHandler((error: unknown, request, reply) => routes.fail(error, request, reply));
    scope.get('/login', allow('anyone'), (request, reply) => routes.form(request, reply));
    scope.post('/login', allow('anyone', FORM_BYTES_MAX), (request, reply) => routes.signIn(request, reply));
    scope.post('/logout', allow('anyone', FORM_BYTES_MAX), (request, reply) => routes.signOut(request, reply));
    scope.get('/login/oidc', allow('anyone'), (request, reply) => routes.leave(request, reply));
    scope.get('/login/oidc/callback', allow('anyone'), (request, reply) => routes.comeBack(request, reply));
    scope.get('/api/session', allow('anyone'), (request, reply) => routes.session(request, reply));
    done();
  });
}

class SignInRoutes {
  constructor(private readonly signInHere: SignIn) {}

  async form({ raw, query }: Request, reply: Reply): Promise<Reply> {
    const session = this.signInHere.session(raw, reply.raw);
    const person = await this.signInHere.options.people.signedIn(session).catch(() => null);
    const next = safeNext(fieldOf(query, 'next'));
    if (person !== null && next !== '/') return redirect(reply, next);
    if (person !== null)
      return page(
        reply,
        200,
        signedInPage({
          user: person.name,
          role: person.role,
          csrfToken: session.csrfToken ?? '',
          prefix: prefixOf(raw.headers),
        }),
      );
    const { callers } = this.signInHere.options;
    const isKnown = (await Promise.resolve(callers.caller(raw)).catch(() => undefined)) !== undefined;
    const isOut = fieldOf(query, 'out') !== undefined;
    const notice = isOut ? 'You are signed out.' : isKnown ? 'On this machine nobody has to sign in.' : undefined;
    return this.page(reply, 200, { next, ...(notice === undefined ? {} : { notice }) });
  }

  async signIn(request: Request, reply: Reply): Promise<Reply> {
    const [name, password] = [
      fieldOf(request.body, 'name') ?? fieldOf(request.body, 'username'),
      fieldOf(request.body, 'password'),
    ];
    if (name === undefined || password === undefined)
      throw Object.assign(new Error('send name and password, as a form or as JSON'), { statusCode: 400 });
    const session = this.signInHere.session(request.raw, reply.raw);
    await this.signInHere.byPassword(request.raw, session, name, password);
    const next = safeNext(fieldOf(request.body, 'next'));
    if (isForm(request)) return redirect(reply, next);
    return reply.header('cache-control', 'no-store').send(await this.signInHere.current(request.raw, session));
  }

  async signOut(request: Request, reply: Reply): Promise<Reply> {
    const session = this.signInHere.session(request.raw, reply.raw);
    // Without a session, there is nothing to protect from CSRF.
    if (session.csrfToken !== undefined)
      this.signInHere.checkCsrf(session, fieldOf(request.body, 'csrfToken') ?? request.headers['x-csrf-token']);
    await session.signOut();
    return isForm(request) ? redirect(reply, '/login?out') : reply.status(204).send();
  }

  async session({ raw }: Request, reply: Reply): Promise<Reply> {
    const current = await this.signInHere.current(raw, this.signInHere.session(raw, reply.raw));
    void reply.header('cache-control', 'no-store');
    if (current !== null) return reply.send(current);
    const message = 'nobody is signed in: POST /login, or send Authorization: Bearer and a token or an API key';
    return reply.status(401).send({ statusCode: 401, code: 'UNAUTHENTICATED', message });
  }

  async leave({ raw, query }: Request, reply: Reply): Promise<Reply> {
    const { url, journey } = await this.signInHere.beginAtProvider(raw, safeNext(fieldOf(query, 'next')));
    reply.raw.appendHeader('set-cookie', keepJourney(raw, journey));
    return reply.redirect(url, 303);
  }

  async comeBack({ raw, query }: Request, reply: Reply): Promise<Reply> {
    const journey = journeyIn(raw, fieldOf(query, 'state') ?? '');
    if (journey !== null) reply.raw.appendHeader('set-cookie', dropJourney(raw, journey.state));
    await this.signInHere.endAtProvider(raw, this.signInHere.session(raw, reply.raw), journey);
    const next = safeNext(journey?.next);
    return redirect(reply, next);
  }

  /** People get the page again, with what is wrong; programs get JSON. */
  fail(error: unknown, request: Request, reply: Reply): Reply {
    const { body, retryAfterS, isUnexpected } = errorResponse(error);
    if (isUnexpected) this.signInHere.options.logger.error({ err: error }, 'a sign-in failed with an unexpected error');
    const waitS = error instanceof TooManyTries ? error.waitS : retryAfterS;
    if (waitS !== null) void reply.header('retry-after', String(waitS));
    const isPerson = isForm(request) || request.headers.accept?.includes('text/html') === true;
    if (!isPerson) return reply.header('cache-control', 'no-store').status(body.statusCode).send(body);
    const next = safeNext(fieldOf(request.body, 'next') ?? fieldOf(request.query, 'next'));
    const name = fieldOf(request.body, 'name');
    return this.page(reply, body.statusCode, {
      next,
      fault: asSentence(body.message),
      ...(name === undefined ? {} : { name }),
    });
  }

  private page(reply: Reply, statusCode: number, content: Omit<LoginPage, 'hasUsers' | 'provider' | 'prefix'>): Reply {
    const { provider, hasUsers } = this.signInHere.options;
    const other = provider === null ? {} : { provider: provider.label };
    return page(
      reply,
      statusCode,
      loginPage({ ...content, ...other, hasUsers: hasUsers(), prefix: prefixOf(reply.raw.req.headers) }),
    );
  }
}

const page = (reply: Reply, statusCode: number, html: string): Reply =>
  reply.headers(PAGE_HEADERS).status(statusCode).send(html);

/** `path` is a path of this gateway. */
const redirect = (reply: Reply, path: string): Reply => reply.redirect(prefixOf(reply.raw.req.headers) + path, 303);

const isForm = ({ headers }: Pick<Request, 'headers'>): boolean => headers['content-type']?.startsWith(FORM) === true;

function fieldOf(fields: unknown, name: string): string | undefined {
  if (typeof fields !== 'object' || fields === null || !Object.hasOwn(fields, name)) return undefined;
  const value = (fields as Record<string, unknown>)[name];
  return typeof value === 'string' ? value : undefined;
}
