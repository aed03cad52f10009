/** The routes for lease holders. Any coordinator accepts these requests. */
import { type ClusterRequest, Incoming } from '@muster/cluster-api';
import {
  describeIssues,
  type LeaseAnswer,
  leaseAnswerSchema,
  type LeaseRequest,
  leaseRequestSchema,
  type LeaseWaitAnswer,
  leaseWaitAnswerSchema,
  leaseWaitSchema,
} from '@muster/contracts';
import { Access, Allow, ApiJsonBody, ApiRefusals, AppError, parkBody, requireFileToWait } from '@muster/service-host';
import { Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import type { z } from 'zod';
import { Cluster } from '../agreement/cluster.js';
import { AtLeader, NotNow } from '../leader/at-leader.js';
import { type LeaseBatchAnswer, leaseBatchAnswerSchema, leaseBatchSchema } from '../leader/lease-batches.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';
import { Leases } from './leases.js';
import { withoutStrays } from './strays.js';

/** Room for the most steps with the longest names, each character escaped. */
const BODY_BYTES = 1024 * 1024;
/** Open waits at one coordinator. A process has one, however many leases it waits for. */
const WAITS_MAX = 10_000;
const UNAVAILABLE = { statusCode: 503 };

@Controller('cluster/leases')
@ApiRefusals({
  400: 'The body is invalid; the message names the field.',
  409: 'The agreed state has a version below 4.',
  503: 'This coordinator cannot answer now. The request may be repeated, here or at another one.',
})
export class LeasesController {
  constructor(
    private readonly leases: Leases,
    private readonly cluster: Cluster,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
    @Inject(RAFT_CONTROL) private readonly raft: RaftControl,
  ) {}

  @Post('steps')
  @Allow('agent', BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ operationId: 'changeLeases', summary: 'Acquires, renews and releases leases of one service.' })
  @ApiJsonBody(leaseRequestSchema)
  @ApiOkResponse({ description: 'one result for each step', standardSchema: leaseAnswerSchema })
  async steps(@Incoming() request: ClusterRequest): Promise<LeaseAnswer> {
    const leaseRequest = this.allowed(request, leaseRequestSchema);
    const answer = await this.atLeader.perform(request, () => this.decide(leaseRequest, false), 'lease');
    return { ...answer, isForwarded: !this.raft.isLeader() };
  }

  @Post('batch')
  @Allow('agent', BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ operationId: 'changeLeasesOfMany', summary: 'For coordinators: the steps of several holders.' })
  @ApiJsonBody(leaseBatchSchema)
  @ApiOkResponse({ description: 'one answer for each request', standardSchema: leaseBatchAnswerSchema })
  batch(@Incoming() request: ClusterRequest): Promise<LeaseBatchAnswer> {
    const { requests } = parsed(request.body, leaseBatchSchema);
    this.access.check('agent', request.headers.authorization, requests);
    const decide = async () => ({
      answers: await Promise.all(requests.map((leaseRequest) => this.decide(leaseRequest, true))),
    });
    return this.atLeader.perform(request, decide, 'lease');
  }

  @Post('wait')
  @Allow('agent', BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ operationId: 'awaitLeases', summary: 'Answers when one of these grants has ended, or after waitMs.' })
  @ApiJsonBody(leaseWaitSchema)
  @ApiOkResponse({ description: 'the grants that have ended', standardSchema: leaseWaitAnswerSchema })
  async wait(@Incoming() request: ClusterRequest): Promise<LeaseWaitAnswer> {
    const { waits, isClosed } = this.leases;
    const leaseRequest = this.allowed(request, leaseWaitSchema);
    if (isClosed) throw new AppError('COORDINATOR_ENDING', askAnother('stops'), UNAVAILABLE);
    if (!this.cluster.status().hasQuorum)
      throw new AppError('NO_QUORUM', askAnother('is out of touch with a majority'), UNAVAILABLE);
    if (waits.count >= WAITS_MAX)
      throw new AppError('LEASE_WAITS_EXHAUSTED', askAnother(`has ${WAITS_MAX} open waits already`), UNAVAILABLE);
    requireFileToWait(request.raw.socket);
    if (!parkBody(request.raw))
      throw new AppError('LEASE_WAITS_EXHAUSTED', askAnother('has no memory left for open waits'), UNAVAILABLE);
    const gone = new AbortController();
    const onClose = (): void => gone.abort();
    const { socket } = request.raw;
    socket.once('close', onClose);
    const ended = await waits.ended(leaseRequest, gone.signal);
    socket.off('close', onClose);
    return { ended };
  }

  private async decide(leaseRequest: LeaseRequest, isUrgent: boolean): Promise<Omit<LeaseAnswer, 'isForwarded'>> {
    const { cluster, leases } = this;
    this.atLeader.requireFounded();
    const hindrance = cluster.leaderState().isLeader ? cluster.hindranceToLeases : null;
    if (hindrance !== null) throw new AppError('RAFT_REFUSED', hindrance, { statusCode: 409 });
    const results = await withoutStrays(leaseRequest, cluster.membership, (allowed) =>
      leases.keeper.perform(allowed, isUrgent),
    );
    // Lease steps are idempotent, so a retry is safe.
    if (results === null) throw new NotNow('the steps were not agreed on');
    return { group: cluster.founding ?? '', results: [...results] };
  }

  private allowed<T extends { nodeId: string; service: string }>(
    { body, headers }: ClusterRequest,
    schema: z.ZodType<T>,
  ): T {
    const data = parsed(body, schema);
    this.access.check('agent', headers.authorization, [data]);
    return data;
  }
}

function parsed<T>(body: unknown, schema: z.ZodType<T>): T {
  const { data, error } = schema.safeParse(body);
  if (error !== undefined) throw new AppError('LEASE_INVALID', describeIssues(error), { statusCode: 400 });
  return data;
}

const askAnother = (state: string): string => `this coordinator ${state}: ask another one`;
