/** What sign-in does for browsers: forms, pages and redirects. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { UnsupportedMediaTypeException } from '@nestjs/common';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { prefixOf } from '../page/path-prefix.js';
import { signInFor } from './next-target.js';
import { loginPage, type LoginPage, PAGE_HEADERS } from './pages.js';
import type { SignIn } from './sign-in.js';

/** The parts of Fastify's request and reply that are used here. */
export interface Request {
  readonly raw: IncomingMessage;
  readonly headers: IncomingMessage['headers'];
  readonly query: unknown;
  readonly body: unknown;
}
export interface Reply {
  readonly raw: ServerResponse;
  status(code: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  header(name: string, value: string): Reply;
  redirect(url: string, code: number): Reply;
  send(body?: unknown): Reply;
}

const FORM = 'application/x-www-form-urlencoded';
const FORM_PATHS: readonly unknown[] = ['/login', '/logout'];

/** Only signing in and out takes forms, because any web page can send one. */
export function takeForms(adapter: FastifyAdapter): void {
  adapter.getInstance().addContentTypeParser(FORM, { parseAs: 'string' }, ({ routeOptions }, body, parsed) => {
    if (FORM_PATHS.includes(routeOptions.url)) parsed(null, Object.fromEntries(new URLSearchParams(String(body))));
    else parsed(new UnsupportedMediaTypeException('Unsupported Media Type'));
  });
}

/** A browser that opens a closed route gets the sign-in page instead of a 401. */
export function leadBrowsersToSignIn(adapter: FastifyAdapter): void {
  adapter.getInstance().addHook('onSend', ({ raw, routeOptions }, reply, payload, done) => {
    const isClosed = reply.statusCode === 401 && routeOptions.url?.startsWith('/login') !== true;
    const location = isClosed ? signInFor(raw) : null;
    if (location !== null) void reply.code(303).header('location', location);
    done(null, payload);
  });
}

export function sendLoginPage(
  { options: { provider, hasUsers } }: SignIn,
  reply: Reply,
  statusCode: number,
  content: Omit<LoginPage, 'hasUsers' | 'provider' | 'prefix'>,
): Reply {
  const other = provider === null ? {} : { provider: provider.label };
  const prefix = prefixOf(reply.raw.req.headers);
  return page(reply, statusCode, loginPage({ ...content, ...other, hasUsers: hasUsers(), prefix }));
}

export const page = (reply: Reply, statusCode: number, html: string): Reply =>
  reply.headers(PAGE_HEADERS).status(statusCode).send(html);

/** `path` is a path of this gateway. */
export const redirect = (reply: Reply, path: string): Reply =>
  reply.redirect(prefixOf(reply.raw.req.headers) + path, 303);

export const isForm = ({ headers }: Pick<Request, 'headers'>): boolean =>
  headers['content-type']?.startsWith(FORM) === true;

export function fieldOf(fields: unknown, name: string): string | undefined {
  if (typeof fields !== 'object' || fields === null || !Object.hasOwn(fields, name)) return undefined;
  const value = (fields as Record<string, unknown>)[name];
  return typeof value === 'string' ? value : undefined;
}
