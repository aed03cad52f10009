/** Read routes of the cluster: status, members, explanations, events and the live view. */
import type { ServerResponse } from 'node:http';
import {
  clusterEvent,
  knownAsked,
  memberQuery,
  pageOf,
  pastAsked,
  type PastAsked,
  refuseForeign,
  type StatusPart,
  statusQuery,
  unknownMember,
  watchAsked,
} from '@muster/cluster-api';
import {
  type EventPage,
  EVENTS_LIMIT_DEFAULT,
  EVENTS_LIMIT_MAX,
  type MemberStatusView,
  type PastEvents,
  type Why,
} from '@muster/contracts';
import { Allow, AppError } from '@muster/service-host';
import { Controller, Get, Headers, Param, Query, Res } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { Ask, type Asked } from './asked.js';
import { Reads } from './reads.js';
import { Streams } from './streams.js';
import { Views } from './views.js';

/** The part of Fastify's reply that streams need. */
interface StreamReply {
  readonly raw: ServerResponse;
  hijack(): unknown;
}
/** The part of Fastify's reply that plain answers need. */
interface JsonReply extends StreamReply {
  send(body: object): unknown;
}

@Controller('cluster')
export class ClusterController {
  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    private readonly streams: Streams,
    private readonly reads: Reads,
  ) {}

  @Get('status')
  @Allow('reader')
  async status(@Ask() asked: Asked): Promise<StatusPart> {
    const partOf = statusQuery(asked.url);
    return this.reads.answer(asked, (stamp) => partOf(this.views.status(stamp)));
  }

  @Get('members')
  @Allow('reader')
  async members(@Ask() asked: Asked): Promise<{ members: MemberStatusView[] }> {
    const isAsked = memberQuery(asked.url);
    return this.reads.answer(asked, () => ({ members: this.views.members().filter(isAsked) }));
  }

  @Get('members/:nodeId')
  @Allow('reader')
  member(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<MemberStatusView> {
    return this.reads.answer(asked, () => {
      const member = this.views.member(nodeId);
      if (member === null) throw unknownMember(nodeId);
      return member;
    });
  }

  /** The observations are those of the answering coordinator. */
  @Get('members/:nodeId/why')
  @Allow('reader')
  why(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<Why> {
    return this.reads.answer(asked, () => {
      const why = this.views.why(nodeId);
      if (why === null) throw unknownMember(nodeId);
      return why;
    });
  }

  @Get('events')
  @Allow('reader')
  async events(
    @Ask() asked: Asked,
    @Headers('last-event-id') lastEventId: string | undefined,
    @Query() query: Record<string, string | undefined>,
    @Res() reply: JsonReply,
  ): Promise<void> {
    const past = query['format'] === 'json' ? pastAsked(asked.url) : null;
    if (past !== null) {
      reply.send(await this.reads.answer(asked, () => this.pastPage(past)));
      return;
    }
    const since = whole('since', query['since'] ?? lastEventId, { min: 0, max: Number.MAX_SAFE_INTEGER });
    if (query['format'] === 'json') {
      const limit = whole('limit', query['limit'], { min: 1, max: EVENTS_LIMIT_MAX }) ?? EVENTS_LIMIT_DEFAULT;
      reply.send(await this.reads.answer(asked, () => this.page(since ?? 0, limit)));
      return;
    }
    this.reads.refuseConsistent(asked);
    this.streams.admit();
    reply.hijack();
    // A reader without a resume position gets only future events.
    this.streams.events(reply.raw, since ?? this.cluster.membership.index);
  }

  @Get('watch')
  @Allow('reader')
  watch(@Ask() asked: Asked, @Res() reply: StreamReply): void {
    this.reads.refuseConsistent(asked);
    const { detail, cursor } = watchAsked(asked);
    const known = knownAsked(asked);
    this.streams.admit();
    reply.hijack();
    if (detail !== null) this.streams.watchFrom(reply.raw, detail, cursor);
    else this.streams.watch(reply.raw, this.reads.stamp(asked, 'stale'), known);
  }

  private pastPage(past: PastAsked): PastEvents {
    const { membership } = this.cluster;
    const { forgottenIndex, index } = membership;
    refuseForeign(past, index);
    const kept = membership.changesAfter(forgottenIndex, Number.MAX_SAFE_INTEGER).toReversed();
    const events = kept.flatMap((change) => clusterEvent(this.cluster, change) ?? []);
    return pageOf(
      past,
      events,
      forgottenIndex,
      `coordinators no longer keep what happened up to index ${forgottenIndex}: ask a gateway, which finds it where consumers store it`,
    );
  }

  /**
   * Whole entries: more than `limit` where one entry alone has more, so that `since` never falls between two changes.
   */
  private page(since: number, limit: number): EventPage {
    const { forgottenIndex } = this.cluster.membership;
    const changes = this.cluster.membership.changesAfter(since, limit);
    const events = changes.map((change) => clusterEvent(this.cluster, change)).filter((event) => event !== null);
    return {
      events,
      nextSince: changes.at(-1)?.index ?? Math.max(since, forgottenIndex),
      missingUpToIndex: since < forgottenIndex ? forgottenIndex : null,
    };
  }
}

function whole(name: string, text: string | undefined, range: { min: number; max: number }): number | undefined {
  if (text === undefined || text === '') return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value >= range.min && value <= range.max) return value;
  throw new AppError(
    'QUERY_INVALID',
    `${name} is '${text.slice(0, 40)}': give a whole number from ${range.min} to ${range.max}`,
    { statusCode: 400 },
  );
}
