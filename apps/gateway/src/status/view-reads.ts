/**
 * Answers the read API of the cluster from the view, with its age. Queries that need stronger consistency or other data
 * go to a coordinator or the shared backend.
 */
import {
  type ClusterReads,
  type ClusterRequest,
  consistencyOf,
  type MemberTest,
  type statusQuery,
  unknownMember,
  type WatchQuery,
} from '@muster/cluster-api';
import { type ClusterStatus, READ_HEADERS } from '@muster/contracts';
import { Access, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { mayActAsAgent } from '../access/acts-as-agent.js';
import { CALLERS, type Callers } from '../access/caller.js';
import { Credentials } from '../sign-in/credentials.js';
import { CONSISTENT_READS, type ConsistentReads } from '../view/consistent-reads.js';
import { knownStatus } from '../view/known-status.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';
import { servicesFrom } from '../view/overview-answers.js';
import { type Body, MemberBodies } from './member-bodies.js';
import { WatchRelay } from './watch-relay.js';

@Injectable()
export class ViewReads implements ClusterReads {
  private readonly bodies: MemberBodies;

  constructor(
    @Inject(MEMBERSHIP_VIEW) private readonly view: MembershipView,
    @Inject(CONSISTENT_READS) private readonly consistent: ConsistentReads,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId'>,
    private readonly relay: WatchRelay,
    private readonly credentials: Credentials,
    @Inject(CALLERS) private readonly callers: Callers,
    private readonly access: Access,
  ) {
    this.bodies = new MemberBodies(view);
  }

  status(request: ClusterRequest, partOf: ReturnType<typeof statusQuery>): Promise<object> {
    return this.answer(request, (status, accepted) => this.bodies.status(status, partOf(status), accepted));
  }

  members(request: ClusterRequest, isWanted: MemberTest): Promise<object> {
    return this.answer(request, (status, accepted) => this.bodies.members(status, isWanted, accepted));
  }

  member(request: ClusterRequest, nodeId: string): Promise<object> {
    return this.answer(request, () => {
      const member = this.view.member(nodeId);
      if (member === null) throw unknownMember(nodeId);
      return { body: member };
    });
  }

  services(request: ClusterRequest): Promise<object> {
    return this.answer(request, (status) => ({ body: servicesFrom(status) }));
  }

  why(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  dependencies(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  performance(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  servicesPerformance(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  problems(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  problemHistory(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  problemRecord(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  recording(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  history(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  async coordinators(request: ClusterRequest): Promise<object> {
    const own = this.credentials.toListForAgent(request.raw);
    // The gateway's token goes to no path that a caller has written.
    const body = await (own === undefined ? this.passOn(request) : this.ask(request, '/cluster/coordinators', own));
    const isServed = 'servedBy' in body && body.servedBy !== null;
    const relays = isServed && (await mayActAsAgent(request.raw, { access: this.access, callers: this.callers }));
    return relays ? { ...body, relays } : body;
  }

  leases(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  groups(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  eventPage(request: ClusterRequest): Promise<object> {
    return this.passOn(request);
  }

  streamEvents(): void {
    throw new AppError(
      'QUERY_INVALID',
      "format is not 'json': a gateway gives past changes in pages; for a stream of what comes take /cluster/watch",
      { statusCode: 400 },
    );
  }

  watch(request: ClusterRequest, query: WatchQuery): void {
    this.relay.add(request, query, knownStatus(this.view));
  }

  private async answer(
    request: ClusterRequest,
    of: (status: ClusterStatus, acceptEncoding: string | undefined) => Body | Promise<Body>,
  ): Promise<object> {
    if (consistencyOf(request) !== 'stale') return this.passOn(request);
    const status = knownStatus(this.view);
    const { headers, body } = await of(status, request.headers['accept-encoding']);
    setHeaders(request, {
      ...headers,
      [READ_HEADERS.index]: String(status.index),
      [READ_HEADERS.term]: String(status.term),
      [READ_HEADERS.ageMs]: String(status.ageMs),
      [READ_HEADERS.servedBy]: this.host.nodeId,
    });
    return body;
  }

  private async passOn(request: ClusterRequest): Promise<object> {
    return this.ask(request, request.url, await this.credentials.toRead(request.raw));
  }

  private async ask(request: ClusterRequest, path: string, authorization: string | undefined): Promise<object> {
    const { statusCode, headers, body } = await this.consistent.ask(path, authorization);
    request.setStatus(statusCode);
    setHeaders(request, headers);
    return body;
  }
}

function setHeaders(request: ClusterRequest, headers: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(headers)) request.setHeader(name, value);
}
