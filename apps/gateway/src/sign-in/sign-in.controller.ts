/** `/login`, `/logout` and `/api/session`. */
import { Allow, ApiJsonBody, ApiRefusals, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, Get, HttpCode, Post, Req, Res, UseFilters } from '@nestjs/common';
import { ApiNoContentResponse, ApiOkResponse, ApiOperation, ApiSeeOtherResponse, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { prefixOf } from '../page/path-prefix.js';
import { fieldOf, isForm, page, redirect, type Reply, type Request, sendLoginPage } from './browsers.js';
import { dropPending, pendingIn, keepPending } from './pending-cookies.js';
import { safeNext } from './next-target.js';
import { signedInPage } from './pages.js';
import { SignInFilter } from './sign-in.filter.js';
import { SignIn } from './sign-in.js';

const sessionSchema = z.object({
  user: z.string(),
  role: z.enum(['viewer', 'operator']),
  csrfToken: z.string(),
  expiresAtUnixMs: z.int().nullable(),
  hasPassword: z.boolean(),
});
const methodsSchema = z.object({ hasProvider: z.boolean() });
const passwordChangeSchema = z.object({ password: z.string(), newPassword: z.string() });
const REFUSED = {
  401: 'Nobody is signed in, or the credential is wrong.',
  403: 'The role or X-CSRF-Token is missing, or a foreign page asks.',
  503: 'The session store is unavailable.',
};
const NO_PROVIDER = { 404: 'This gateway knows no provider.', 503: 'The provider does not answer.' };

@Controller()
@UseFilters(SignInFilter)
@ApiTags('sign-in')
export class SignInController {
  constructor(private readonly signInHere: SignIn) {}

  @Get('login')
  @Allow('anyone')
  @ApiOperation({ operationId: 'showSignIn', summary: 'The sign-in page.' })
  @ApiOkResponse({
    description: 'a form that needs no script',
    content: { 'text/html': { schema: { type: 'string' } } },
  })
  async form(@Req() { raw, query }: Request, @Res() reply: Reply): Promise<Reply> {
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
    return sendLoginPage(this.signInHere, reply, 200, { next, ...(notice === undefined ? {} : { notice }) });
  }

  @Post('login')
  @Allow('anyone', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ operationId: 'signIn', summary: 'Signs in, by JSON or as a form.' })
  @ApiJsonBody(z.object({ name: z.string(), password: z.string(), next: z.string().optional() }))
  @ApiOkResponse({ description: 'signed in; the response sets the cookie', standardSchema: sessionSchema })
  @ApiSeeOtherResponse({ description: 'the same for a form: leads to `next`' })
  @ApiRefusals({ ...REFUSED, 429: 'Too many tries; Retry-After says how long to wait.' })
  async signIn(@Req() request: Request, @Res() reply: Reply): Promise<Reply> {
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

  @Post('logout')
  @Allow('anyone', SMALL_BODY_BYTES)
  @ApiOperation({ operationId: 'signOut', summary: 'Ends the session.' })
  @ApiNoContentResponse({ description: 'signed out' })
  @ApiSeeOtherResponse({ description: 'the same for a form' })
  @ApiRefusals(REFUSED)
  async signOut(@Req() request: Request, @Res() reply: Reply): Promise<Reply> {
    const session = this.signInHere.session(request.raw, reply.raw);
    // Without a session, there is nothing to protect from CSRF.
    if (session.csrfToken !== undefined)
      this.signInHere.checkCsrf(session, fieldOf(request.body, 'csrfToken') ?? request.headers['x-csrf-token']);
    await session.signOut();
    return isForm(request) ? redirect(reply, '/login?out') : reply.status(204).send();
  }

  @Get('api/session')
  @Allow('anyone')
  @ApiOperation({
    operationId: 'getSession',
    summary: 'The signed-in user and their permissions.',
    description:
      'Send `csrfToken` in X-CSRF-Token with every request that changes something. `expiresAtUnixMs` is null for callers that need no session.',
  })
  @ApiOkResponse({ description: 'the session', standardSchema: sessionSchema })
  @ApiRefusals(REFUSED)
  async session(@Req() { raw }: Request, @Res() reply: Reply): Promise<Reply> {
    const current = await this.signInHere.current(raw, this.signInHere.session(raw, reply.raw));
    void reply.header('cache-control', 'no-store');
    if (current !== null) return reply.send(current);
    const message = 'nobody is signed in: POST /login, or send Authorization: Bearer and a token or an API key';
    return reply.status(401).send({ statusCode: 401, code: 'UNAUTHENTICATED', message });
  }

  @Get('api/session/methods')
  @Allow('anyone')
  @ApiOperation({ operationId: 'getSignInMethods', summary: 'Whether people can sign in through a provider.' })
  @ApiOkResponse({ description: 'what the sign-in page offers', standardSchema: methodsSchema })
  methods(): z.infer<typeof methodsSchema> {
    return { hasProvider: this.signInHere.options.provider !== null };
  }

  @Post('api/session/password')
  @Allow('anyone', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({
    operationId: 'changePassword',
    summary: "Changes the signed-in user's password, and ends their other sessions.",
  })
  @ApiJsonBody(passwordChangeSchema)
  @ApiOkResponse({ description: 'changed; the response sets a new cookie', standardSchema: sessionSchema })
  @ApiRefusals({
    ...REFUSED,
    400: 'The new password is too weak.',
    403: 'The current password or X-CSRF-Token is wrong, or a foreign page asks.',
    409: 'The user signed in at a provider, or the file of users is read-only.',
    429: 'Too many tries; Retry-After says how long to wait.',
  })
  async changePassword(@Req() { raw, body }: Request, @Res() reply: Reply): Promise<Reply> {
    const change = passwordChangeSchema.safeParse(body).data;
    if (change === undefined)
      throw new AppError('BAD_REQUEST', 'send password and newPassword as JSON', { statusCode: 400 });
    const session = this.signInHere.session(raw, reply.raw);
    await this.signInHere.changePassword(raw, session, change);
    return reply.header('cache-control', 'no-store').send(await this.signInHere.current(raw, session));
  }

  @Get('login/oidc')
  @Allow('anyone')
  @ApiOperation({ operationId: 'signInAtProvider', summary: 'Redirects to the OpenID Connect provider.' })
  @ApiSeeOtherResponse({ description: 'the page of the provider' })
  @ApiRefusals(NO_PROVIDER)
  async leave(@Req() { raw, query }: Request, @Res() reply: Reply): Promise<Reply> {
    const { url, pending } = await this.signInHere.beginAtProvider(raw, safeNext(fieldOf(query, 'next')));
    reply.raw.appendHeader('set-cookie', keepPending(raw, pending));
    return reply.redirect(url, 303);
  }

  @Get('login/oidc/callback')
  @Allow('anyone')
  @ApiOperation({ operationId: 'returnFromProvider', summary: 'Where the provider sends people back to.' })
  @ApiSeeOtherResponse({ description: 'signed in' })
  @ApiRefusals({ ...NO_PROVIDER, ...REFUSED })
  async comeBack(@Req() { raw, query }: Request, @Res() reply: Reply): Promise<Reply> {
    const pending = pendingIn(raw, fieldOf(query, 'state') ?? '');
    if (pending !== null) reply.raw.appendHeader('set-cookie', dropPending(raw, pending.state));
    await this.signInHere.endAtProvider(raw, this.signInHere.session(raw, reply.raw), pending);
    const next = safeNext(pending?.next);
    return redirect(reply, next);
  }
}
