/** Operator actions, silences and test notifications at the gateway: forwarded on behalf of the signed-in user. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  ApiEraseTexts,
  ApiResolve,
  ApiMute,
  ApiSilence,
  ApiUnsilence,
  ApiAction,
  ApiTestNotification,
  holderOf,
} from '@muster/cluster-api';
import { Allow, AppError, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, Inject, Post, Req, Res } from '@nestjs/common';
import { whyNotAllowed } from '../access/may-call.js';
import { Credentials } from '../sign-in/credentials.js';
import { SignIn } from '../sign-in/sign-in.js';
import { CONSISTENT_READS, type ConsistentReads, type ActionRequest } from '../view/consistent-reads.js';

/** The parts of Fastify's request and reply that are used here. */
interface Request {
  readonly raw: IncomingMessage;
  readonly url: string;
  readonly body: unknown;
}
interface Reply {
  readonly raw: ServerResponse;
  code(statusCode: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  send(body: object): unknown;
}

@Controller('cluster')
export class ActionsController {
  /** `keeper`: the coordinators or the shared backend. */
  constructor(
    private readonly signIn: SignIn,
    private readonly credentials: Credentials,
    @Inject(CONSISTENT_READS) private readonly keeper: ConsistentReads,
  ) {}

  @Post('members/:nodeId/cordon')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('cordon')
  cordon(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('members/:nodeId/uncordon')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('uncordon')
  uncordon(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('members/:nodeId/drain')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('drain')
  drain(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('members/:nodeId/evict')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('evict')
  evict(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('members/:nodeId/forget')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('forget')
  forget(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('members/:nodeId/adopt')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiAction('adopt')
  adopt(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('problems/mute')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiMute()
  mute(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('problems/silence')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiSilence()
  silence(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('problems/unsilence')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiUnsilence()
  unsilence(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('problems/resolve')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiResolve()
  resolve(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('problems/erase-texts')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiEraseTexts()
  eraseTexts(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  @Post('notifications/test')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiTestNotification()
  testNotification(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.forward(request, reply);
  }

  private async forward({ raw, url, body }: Request, reply: Reply): Promise<void> {
    const answer = await this.keeper.perform(url, await this.givenBy(raw, reply.raw, body));
    reply.code(answer.statusCode).headers(answer.headers).send(answer.body);
  }

  /** Throws an `AppError` if the caller may not perform operator actions, or if a session comes without its CSRF token. */
  private async givenBy(request: IncomingMessage, response: ServerResponse, body: unknown): Promise<ActionRequest> {
    const { signIn, credentials } = this;
    const { people, callers } = signIn.options;
    const { authorization } = request.headers;
    const caller = await callers.caller(request);
    if (caller?.token !== undefined && caller.roles.includes('operator')) {
      // Tie the name in `by` to the caller's token here too: coordinators may have no tokens, or there may be no
      // coordinators.
      const { by: claimed = '' } = (body ?? {}) as { readonly by?: unknown };
      const marked = typeof claimed === 'string' ? withBy(body, holderOf(caller.token.name, claimed)) : body;
      return { headers: authorization === undefined ? {} : { authorization }, body: marked };
    }
    const session = signIn.session(request, response);
    const program = people.program(request.headers);
    const person = program ?? (await people.signedIn(session));
    // At a gateway without tokens, every local caller is an operator. A signed-in user has only their own role.
    const refusal = whyNotAllowed('operator', person === null ? caller : { name: person.name, roles: [person.role] });
    if (refusal !== null) throw new AppError(refusal.code, refusal.message, { statusCode: refusal.statusCode });
    if (person === null) return { headers: authorization === undefined ? {} : { authorization }, body };
    if (program === null) signIn.checkCsrf(session, request.headers['x-csrf-token']);
    // A gateway without coordinators reads the name from the body, and so does the log of actions.
    return { headers: credentials.toSpeakFor(person.name), body: withBy(body, person.name) };
  }
}

const withBy = (body: unknown, by: string): unknown =>
  typeof body === 'object' && body !== null && !Array.isArray(body) ? { ...body, by } : body;
