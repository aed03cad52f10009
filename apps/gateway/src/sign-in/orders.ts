/** `POST /cluster/members/:nodeId/<order>` at the gateway: forwarded on behalf of the signed-in user. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { OPERATOR_ORDERS } from '@muster/contracts';
import { AppError, errorResponse } from '@muster/observability';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { SurerReads } from '../status/surer-reads.js';
import { whyNotAllowed } from '../access/may-call.js';
import type { GatewaySignIn } from './create-sign-in.js';

/** What is forwarded to a coordinator. */
interface Given {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** `keeper`: the coordinators or the shared backend. */
export function serveOrders(app: NestFastifyApplication, signIn: GatewaySignIn, keeper: SurerReads): void {
  const server = app.getHttpAdapter().getInstance();
  void server.register((scope, _options, done) => {
    scope.setErrorHandler((error: unknown, _request, reply) => {
      const { body, retryAfterS, isUnexpected } = errorResponse(error);
      if (isUnexpected) signIn.signIn.options.logger.error({ err: error }, 'an order failed with an unexpected error');
      if (retryAfterS !== null) void reply.header('retry-after', String(retryAfterS));
      return reply.status(body.statusCode).send(body);
    });
    for (const order of OPERATOR_ORDERS)
      scope.post(`/cluster/members/:nodeId/${order}`, async ({ raw, url, body }, reply) => {
        const given = await givenBy(signIn, raw, reply.raw, body);
        const answer = await keeper.order(url, given);
        return reply.code(answer.statusCode).headers(answer.headers).send(answer.body);
      });
    done();
  });
}

/** Throws an `AppError` if the caller may not give orders. */
async function givenBy(
  { signIn, callers, credentials }: GatewaySignIn,
  request: IncomingMessage,
  response: ServerResponse,
  body: unknown,
): Promise<Given> {
  const { people } = signIn.options;
  const session = signIn.session(request, response);
  const program = people.program(request.headers);
  // An `Authorization` header takes precedence over cookies.
  const person = program ?? (request.headers.authorization === undefined ? await people.signedIn(session) : null);
  const caller = person === null ? await callers.caller(request) : { name: person.name, roles: [person.role] };
  const refusal = whyNotAllowed('operator', caller);
  if (refusal !== null) throw new AppError(refusal.code, refusal.message, { statusCode: refusal.statusCode });
  if (person !== null && program === null) signIn.checkCsrf(session, request.headers['x-csrf-token']);
  if (person === null) {
    const { authorization } = request.headers;
    return { headers: authorization === undefined ? {} : { authorization }, body };
  }
  // Older coordinators know the name from the body only.
  const named = typeof body === 'object' && body !== null ? { ...body, by: person.name } : body;
  return { headers: credentials.toSpeakFor(person.name), body: named };
}
