/** Serves the web page at `/ui/` and below. */
import type { IncomingHttpHeaders } from 'node:http';
import { Allow, AppError, chooseEncoding } from '@muster/service-host';
import { Controller, Get, Headers, Param, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { below, type PageFile, PageFiles } from './page-files.js';
import { prefixOf } from './path-prefix.js';

/** The parts of Fastify's reply that are used here. */
export interface Reply {
  code(statusCode: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  header(name: string, value: string): Reply;
  redirect(url: string, code: number): Reply;
  send(body?: unknown): Reply;
}

const PAGE = '/ui/';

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

@Controller()
@ApiExcludeController()
export class PageController {
  constructor(private readonly files: PageFiles) {}

  @Get(['dashboard', 'dashboard/*', 'ui'])
  @Allow('anyone')
  redirect(@Headers() headers: IncomingHttpHeaders, @Res() reply: Reply): void {
    toPage(headers, reply);
  }

  @Get('ui/*')
  @Allow('anyone')
  file(@Param('*') name: string, @Headers() headers: IncomingHttpHeaders, @Res() reply: Reply): void {
    if (!name.startsWith('assets/'))
      return void answer(below(prefixOf(headers), this.files.document(name) ?? notBuilt()), headers, reply, 'no-cache');
    const file = this.files.asset(name);
    if (file === null)
      throw new AppError('NOT_FOUND', `this gateway has no ${name.slice(0, 100)}: load the page again`, {
        statusCode: 404,
      });
    answer(file, headers, reply, FOR_EVER);
  }
}

export const toPage = (headers: IncomingHttpHeaders, reply: Reply): Reply =>
  reply.redirect(prefixOf(headers) + PAGE, 302);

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
