/** Answers a failed sign-in. People get the page again, with what is wrong; programs get JSON. */
import { asSentence } from '@muster/explain';
import { errorResponse } from '@muster/service-host';
import { type ArgumentsHost, Catch, type ExceptionFilter, Injectable } from '@nestjs/common';
import { fieldOf, isForm, type Reply, type Request, sendLoginPage } from './browsers.js';
import { safeNext } from './next-target.js';
import { SignIn, TooManyTries } from './sign-in.js';

@Catch()
@Injectable()
export class SignInFilter implements ExceptionFilter {
  constructor(private readonly signIn: SignIn) {}

  catch(error: unknown, host: ArgumentsHost): Reply {
    const request = host.switchToHttp().getRequest<Request>();
    const reply = host.switchToHttp().getResponse<Reply>();
    const { body, retryAfterS, isUnexpected } = errorResponse(error);
    if (isUnexpected) this.signIn.options.logger.error({ err: error }, 'a sign-in failed with an unexpected error');
    const waitS = error instanceof TooManyTries ? error.waitS : retryAfterS;
    if (waitS !== null) void reply.header('retry-after', String(waitS));
    const isPerson = isForm(request) || request.headers.accept?.includes('text/html') === true;
    if (!isPerson) return reply.header('cache-control', 'no-store').status(body.statusCode).send(body);
    const next = safeNext(fieldOf(request.body, 'next') ?? fieldOf(request.query, 'next'));
    const name = fieldOf(request.body, 'name');
    return sendLoginPage(this.signIn, reply, body.statusCode, {
      next,
      fault: asSentence(body.message),
      ...(name === undefined ? {} : { name }),
    });
  }
}
