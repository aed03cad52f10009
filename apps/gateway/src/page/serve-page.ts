/** Serves the web page at `/ui/` and below. A browser that opens `/` is redirected there; programs get JSON at `/`. */
import type { IncomingHttpHeaders } from 'node:http';
import { fileURLToPath } from 'node:url';
import { allow, AppError } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { chooseEncoding } from './choose-encoding.js';
import { below, type PageFile, PageFiles } from './page-files.js';
import { prefixOf } from './path-prefix.js';

/** The parts of Fastify's reply that are used here. */
interface Reply {
  code(statusCode: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  header(name: string, value: string): Reply;
  redirect(url: string, code: number): Reply;
  send(body?: unknown): Reply;
}

const PAGE = '/ui/';
/** The same relative path works from the sources and from the build. */
const BUILT = fileURLToPath(new URL('../../../dashboard/dist/web/', import.meta.url));

/** Allows only resources from this gateway, no inline code and no framing. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "worker-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join('; ');
const SAFETY = {
  'content-security-policy': POLICY,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
};
/** The names of these files hold a digest of their content. */
const FOR_EVER = 'public, max-age=31536000, immutable';

/** To be called before the application starts. */
export function servePage(app: NestFastifyApplication, folder = BUILT): void {
  const server = app.getHttpAdapter().getInstance();
  const files = new PageFiles(folder);
  server.addHook('onRequest', async ({ url, method, headers }, reply) => {
    if (url !== '/' || (method !== 'GET' && method !== 'HEAD')) return undefined;
    void reply.header('vary', 'Accept');
    return isBrowser(headers) && files.document() !== null ? toPage({ headers }, reply) : undefined;
  });
  for (const path of ['/dashboard', '/dashboard/*', '/ui']) server.get(path, allow('anyone'), toPage);
  server.get<{ Params: { '*': string } }>('/ui/*', allow('anyone'), ({ params, headers }, reply) => {
    const name = params['*'];
    if (!name.startsWith('assets/'))
      return answer(below(prefixOf(headers), files.document() ?? notBuilt()), headers, reply, 'no-cache');
    const file = files.asset(name);
    if (file === null)
      throw new AppError('NOT_FOUND', `this gateway has no ${name.slice(0, 100)}: load the page again`, {
        statusCode: 404,
      });
    return answer(file, headers, reply, FOR_EVER);
  });
}

const toPage = ({ headers }: { readonly headers: IncomingHttpHeaders }, reply: Reply): Reply =>
  reply.redirect(prefixOf(headers) + PAGE, 302);

const isBrowser = ({ accept }: IncomingHttpHeaders): boolean => accept?.includes('text/html') === true;

function notBuilt(): never {
  throw new AppError(
    'PAGE_NOT_BUILT',
    'the web page of this gateway was not built: run `npm run build` in its folder, and load this again. /cluster/status has the same facts as JSON',
    { statusCode: 503 },
  );
}

function answer(file: PageFile, headers: IncomingHttpHeaders, reply: Reply, caching: string): Reply {
  const chosen = chooseEncoding(headers['accept-encoding']);
  const body = chosen === null ? undefined : file.compressed[chosen];
  // Each encoding needs its own ETag.
  const tag = `"${file.digest}${chosen === null || body === undefined ? '' : `-${chosen}`}"`;
  void reply.headers({ ...SAFETY, 'cache-control': caching, vary: 'Accept-Encoding', etag: tag });
  if (headers['if-none-match']?.split(',').some((known) => known.trim().replace(/^W\//, '') === tag) === true)
    return reply.code(304).send();
  if (chosen !== null && body !== undefined) void reply.header('content-encoding', chosen);
  return reply.header('content-type', file.type).send(body ?? file.plain);
}
