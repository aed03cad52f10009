/**
 * Answers the same cluster queries as a coordinator, from the view and with its age. Queries that need stronger
 * consistency or other data go to a coordinator or the shared backend.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { memberQuery, statusQuery, unknownMember, watchAsked } from '@muster/cluster-api';
import {
  type ClusterStatus,
  type Consistency,
  CONSISTENCIES,
  consistencySchema,
  READ_HEADERS,
} from '@muster/contracts';
import { Allow, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Controller, Get, Inject, Param, Query, Req, Res } from '@nestjs/common';
import { Credentials } from '../sign-in/credentials.js';
import { CONSISTENT_READS, type ConsistentReads } from '../view/consistent-reads.js';
import { knownStatus } from '../view/known-status.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';
import { type Body, MemberBodies } from './member-bodies.js';
import { servicesFrom } from './overview-answers.js';
import { WatchRelay } from './watch-relay.js';

/** The parts of Fastify's request and reply that are used here. */
interface Request {
  /** Path and query. */
  readonly url: string;
  readonly raw: IncomingMessage;
}
interface Reply {
  readonly raw: ServerResponse;
  hijack(): unknown;
  code(statusCode: number): Reply;
  headers(headers: Readonly<Record<string, string>>): Reply;
  send(body: object): unknown;
}

@Controller('cluster')
export class ClusterController {
  private readonly bodies: MemberBodies;

  constructor(
    @Inject(MEMBERSHIP_VIEW) private readonly view: MembershipView,
    @Inject(WatchRelay) private readonly relay: WatchRelay,
    @Inject(CONSISTENT_READS) private readonly consistent: ConsistentReads,
    @Inject(Credentials) private readonly credentials: Credentials,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId'>,
  ) {
    this.bodies = new MemberBodies(view);
  }

  @Get('status')
  @Allow('reader')
  status(
    @Query('consistency') consistency: string | undefined,
    @Req() request: Request,
    @Res() reply: Reply,
  ): Promise<void> {
    const partOf = statusQuery(request.url);
    return this.answer(consistency, request, reply, (status, accepted) =>
      this.bodies.status(status, partOf(status), accepted),
    );
  }

  @Get('members')
  @Allow('reader')
  members(
    @Query('consistency') consistency: string | undefined,
    @Req() request: Request,
    @Res() reply: Reply,
  ): Promise<void> {
    const isAsked = memberQuery(request.url);
    return this.answer(consistency, request, reply, (status, accepted) =>
      this.bodies.members(status, isAsked, accepted),
    );
  }

  @Get('members/:id')
  @Allow('reader')
  member(
    @Param('id') nodeId: string,
    @Query('consistency') consistency: string | undefined,
    @Req() request: Request,
    @Res() reply: Reply,
  ): Promise<void> {
    return this.answer(consistency, request, reply, () => {
      const member = this.view.member(nodeId);
      if (member === null) throw unknownMember(nodeId);
      return { body: member };
    });
  }

  @Get('services')
  @Allow('reader')
  services(
    @Query('consistency') consistency: string | undefined,
    @Req() request: Request,
    @Res() reply: Reply,
  ): Promise<void> {
    return this.answer(consistency, request, reply, (status) => ({ body: servicesFrom(status) }));
  }

  @Get('members/:id/why')
  @Allow('reader')
  why(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.passOn(request, reply);
  }

  @Get('events')
  @Allow('reader')
  events(@Query('format') format: string | undefined, @Req() request: Request, @Res() reply: Reply): Promise<void> {
    if (format !== 'json')
      throw new AppError(
        'QUERY_INVALID',
        "format is not 'json': a gateway gives past changes in pages; for a stream of what comes take /cluster/watch",
        { statusCode: 400 },
      );
    return this.passOn(request, reply);
  }

  @Get('history')
  @Allow('reader')
  history(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.passOn(request, reply);
  }

  @Get('coordinators')
  @Allow('reader')
  coordinators(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.passOn(request, reply);
  }

  @Get('groups')
  @Allow('reader')
  groups(@Req() request: Request, @Res() reply: Reply): Promise<void> {
    return this.passOn(request, reply);
  }

  @Get('watch')
  @Allow('reader')
  watch(@Req() { url, raw }: Request, @Res() reply: Reply): void {
    const { detail, cursor } = watchAsked({ url, headers: raw.headers });
    const status = knownStatus(this.view);
    this.relay.admit();
    reply.hijack();
    if (detail !== null) this.relay.addFrom(reply.raw, detail, cursor);
    else this.relay.add(reply.raw, status);
  }

  private async answer(
    consistency: string | undefined,
    request: Request,
    reply: Reply,
    of: (status: ClusterStatus, acceptEncoding: string | undefined) => Body | Promise<Body>,
  ): Promise<void> {
    if (consistencyOf(consistency) !== 'stale') return this.passOn(request, reply);
    const status = knownStatus(this.view);
    const { headers, body } = await of(status, request.raw.headers['accept-encoding']);
    const { index, term, ageMs } = status;
    reply
      .headers({
        ...headers,
        [READ_HEADERS.index]: String(index),
        [READ_HEADERS.term]: String(term),
        [READ_HEADERS.ageMs]: String(ageMs),
        [READ_HEADERS.servedBy]: this.host.nodeId,
      })
      .send(body);
  }

  private async passOn({ url, raw }: Request, reply: Reply): Promise<void> {
    const { statusCode, headers, body } = await this.consistent.ask(url, await this.credentials.toRead(raw));
    reply.code(statusCode).headers(headers).send(body);
  }
}

function consistencyOf(text: string | undefined): Consistency {
  if (text === undefined || text === '') return 'stale';
  const parsed = consistencySchema.safeParse(text);
  if (parsed.success) return parsed.data;
  throw new AppError(
    'QUERY_INVALID',
    `consistency is '${String(text).slice(0, 40)}': give one of ${CONSISTENCIES.join(', ')}`,
    { statusCode: 400 },
  );
}
