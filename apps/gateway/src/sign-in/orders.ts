/** `POST /cluster/members/:nodeId/<order>` at the gateway: forwarded on behalf of the signed-in user. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { holderOf } from '@muster/cluster-api';
import { OPERATOR_ORDERS } from '@muster/contracts';
import { allow, AppError, errorResponse, SMALL_BODY_BYTES } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { whyNotAllowed } from '../access/may-call.js';
import type { ConsistentReads } from '../view/consistent-reads.js';
import type { GatewaySignIn } from './create-sign-in.js';

/** What is forwarded to a coordinator. */
interface Given {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** `keeper`: the coordinators or the shared backend. */
export function serveOrders(app: NestFastifyApplication, signIn: GatewaySignIn, keeper: ConsistentReads): void {
  const server = app.getHttpAdapter().getInstance();
  void server.register((scope, _options, done) => {
    scope.setErrorHandler((error: unknown, _request, reply) => {
      const { body, retryAfterS, isUnexpected } = errorResponse(error);
      if (isUnexpected) signIn.signIn.options.logger.error({ err: error }, 'an order failed with an unexpected error');
      if (retryAfterS !== null) void reply.header('retry-after', String(retryAfterS));
      return reply.status(body.statusCode).send(body);
    });
    for (const order of OPERATOR_ORDERS)
      scope.post(
        `/cluster/members/:nodeId/${order}`,
        allow('operator', SMALL_BODY_BYTES),
        async ({ raw, url, body }, reply) => {
          const given = await givenBy(signIn, raw, reply.raw, body);
          const answer = await keeper.order(url, given);
          return reply.code(answer.statusCode).headers(answer.headers).send(answer.body);
        },
      );
    done();
  });
}

/** Throws an `AppError` if the caller may not give orders, or if a session comes without its CSRF token. */
async function givenBy(
  { signIn, callers, credentials }: GatewaySignIn,
  request: IncomingMessage,
  response: ServerResponse,
  body: unknown,
): Promise<Given> {
  const { people } = signIn.options;
  const { authorization } = request.headers;
  const caller = await callers.caller(request);
  if (caller?.token !== undefined && caller.roles.includes('operator')) {
    // Coordinators may have no tokens, or there may be none, so the claim is marked here too.
    const { by: claimed = '' } = (body ?? {}) as { readonly by?: unknown };
    const marked = typeof claimed === 'string' ? withBy(body, holderOf(caller.token.name, claimed)) : body;
    return { headers: authorization === undefined ? {} : { authorization }, body: marked };
  }
  const session = signIn.session(request, response);
  const program = people.program(request.headers);
  const person = program ?? (await people.signedIn(session));
  // On the machine of a gateway without tokens, everybody is an operator but who has signed in as somebody else.
  const refusal = whyNotAllowed('operator', person === null ? caller : { name: person.name, roles: [person.role] });
  if (refusal !== null) throw new AppError(refusal.code, refusal.message, { statusCode: refusal.statusCode });
  if (person === null) return { headers: authorization === undefined ? {} : { authorization }, body };
  if (program === null) signIn.checkCsrf(session, request.headers['x-csrf-token']);
  // Older coordinators know the name from the body only.
  return { headers: credentials.toSpeakFor(person.name), body: withBy(body, person.name) };
}

const withBy = (body: unknown, by: string): unknown =>
  typeof body === 'object' && body !== null && !Array.isArray(body) ? { ...body, by } : body;
