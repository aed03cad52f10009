/** Routes of the Raft group: status, peers, leadership and snapshots. */
import { Readable } from 'node:stream';
import { ApiRead, type ClusterRequest, Incoming, NODE_ID } from '@muster/cluster-api';
import {
  NONCE_HEADER,
  queryParameter,
  raftIntroductionSchema,
  type RaftJoinAnswer,
  raftJoinAnswerSchema,
  type RaftJoinNonce,
  raftJoinNonceSchema,
  raftJoinSchema,
  type RaftPeer,
  raftPeerSchema,
  type RaftRestoreAnswer,
  raftRestoreAnswerSchema,
  raftRestoreSchema,
  type RaftStatus,
  raftStatusSchema,
  type RaftTransferAnswer,
  raftTransferAnswerSchema,
  raftTransferSchema,
  type RaftUpgradeAnswer,
  raftUpgradeAnswerSchema,
  raftUpgradeSchema,
  type SavedState,
  savedStateSchema,
  SIGNATURE_HEADER,
} from '@muster/contracts';
import { Allow, ApiJsonBody, ApiParameters, ApiRefusals, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, Delete, Get, HttpCode, Param, Post, StreamableFile } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import type { CoordinatorConfig } from '../config.js';
import { Reads } from '../leader/reads.js';
import { GroupActions, NONCE } from './group-actions.js';
import { JOIN_BYTES_MAX, restoreBytesOf } from './raw-bodies.js';
import { Snapshots } from './snapshots.js';

const NO_LEADER = { 503: 'No leader answers; the message says whether anything may have been done.' };
const REFUSALS = { ...NO_LEADER, 409: 'The group refuses that in its present state.' };
const SECRETS_INSIDE = 'Reads are closed, or the state holds secrets of checks and the caller is no operator.';
const NO_PEER = { 404: 'The group has no coordinator of that name.' };

@Controller('raft')
export class RaftController {
  constructor(
    private readonly actions: GroupActions,
    private readonly snapshots: Snapshots,
    private readonly reads: Reads,
  ) {}

  @Get('status')
  @Allow('reader')
  @ApiOperation({ summary: 'The Raft group as this coordinator knows it.' })
  @ApiRead('its state, who leads, who belongs', raftStatusSchema)
  status(@Incoming() request: ClusterRequest): Promise<RaftStatus> {
    return this.reads.answer(request, () => this.actions.status());
  }

  @Get('peers')
  @Allow('reader')
  @ApiOperation({ summary: 'The members of the group.' })
  @ApiRead('the members', z.object({ peers: z.array(raftPeerSchema) }))
  peers(@Incoming() request: ClusterRequest): Promise<{ peers: readonly RaftPeer[] }> {
    return this.reads.answer(request, () => ({ peers: this.actions.status().peers }));
  }

  @Get('introduction')
  @Allow('signed')
  @ApiOperation({ summary: `Who this coordinator is, for others; signed in the header ${SIGNATURE_HEADER}.` })
  @ApiParameters(queryParameter('nonce', 'Different each time.', { type: 'string', pattern: NONCE.source }, true))
  @ApiOkResponse({ description: 'who it is', standardSchema: raftIntroductionSchema })
  introduction(@Incoming() request: ClusterRequest): object {
    const { body, signature } = this.actions.introduce(request);
    request.setHeader(SIGNATURE_HEADER, signature);
    return body;
  }

  @Get('join-nonce')
  @Allow('signed')
  @ApiOperation({
    summary:
      'A nonce for signing the next join request. It is valid once, for a few seconds, at the leader that issued it.',
  })
  @ApiOkResponse({ description: 'a nonce of the leader', standardSchema: raftJoinNonceSchema })
  @ApiRefusals(NO_LEADER)
  joinNonce(@Incoming() request: ClusterRequest): Promise<RaftJoinNonce> {
    return this.actions.joinNonce(request);
  }

  @Post('join')
  @Allow('signed', JOIN_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({
    summary: `A coordinator asks to join; signed with the secret of the cluster over a nonce of the leader, in the headers ${SIGNATURE_HEADER} and ${NONCE_HEADER}.`,
  })
  @ApiJsonBody(raftJoinSchema)
  @ApiOkResponse({ description: 'the group that it belongs to now', standardSchema: raftJoinAnswerSchema })
  @ApiRefusals({ ...REFUSALS, 401: 'The signature or the nonce is wrong.' })
  join(@Incoming() request: ClusterRequest): Promise<RaftJoinAnswer> {
    return this.actions.join(request);
  }

  @Post('peers')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ summary: 'Adds a coordinator. It gets a vote when it has caught up.' })
  @ApiJsonBody(raftJoinSchema)
  @ApiOkResponse({ description: 'the group then', standardSchema: raftStatusSchema })
  @ApiRefusals(REFUSALS)
  add(@Incoming() request: ClusterRequest): Promise<RaftStatus> {
    return this.actions.add(request);
  }

  @Delete('peers/:nodeId')
  @Allow('operator', SMALL_BODY_BYTES)
  @ApiOperation({ summary: 'Removes a coordinator permanently: its store cannot rejoin.' })
  @ApiParameters(NODE_ID)
  @ApiOkResponse({ description: 'the group then', standardSchema: raftStatusSchema })
  @ApiRefusals({ ...REFUSALS, ...NO_PEER })
  remove(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<RaftStatus> {
    return this.actions.remove(request, nodeId);
  }

  @Post('peers/:nodeId/replace')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ summary: 'Replaces a coordinator with another, in one step.' })
  @ApiParameters(NODE_ID)
  @ApiJsonBody(raftJoinSchema)
  @ApiOkResponse({ description: 'the group then', standardSchema: raftStatusSchema })
  @ApiRefusals({ ...REFUSALS, ...NO_PEER })
  replace(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<RaftStatus> {
    return this.actions.replace(request, nodeId);
  }

  @Post('transfer')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ summary: 'Hands leadership over.' })
  @ApiJsonBody(raftTransferSchema)
  @ApiOkResponse({ description: 'who leads, and how long that took', standardSchema: raftTransferAnswerSchema })
  @ApiRefusals({ ...REFUSALS, ...NO_PEER })
  transfer(@Incoming() request: ClusterRequest): Promise<RaftTransferAnswer> {
    return this.actions.transfer(request);
  }

  @Post('upgrade')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ summary: 'Raises the state version, once every coordinator supports it.' })
  @ApiJsonBody(raftUpgradeSchema, { required: false })
  @ApiOkResponse({ description: 'the version before, and now', standardSchema: raftUpgradeAnswerSchema })
  @ApiRefusals(REFUSALS)
  upgrade(@Incoming() request: ClusterRequest): Promise<RaftUpgradeAnswer> {
    return this.actions.upgrade(request);
  }

  @Post('snapshot')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOperation({ summary: 'Takes a snapshot of the store of this coordinator, and compacts its log.' })
  @ApiOkResponse({ description: 'its index', standardSchema: z.object({ nodeId: z.string(), index: z.int() }) })
  compact(@Incoming() request: ClusterRequest): Promise<{ readonly nodeId: string; readonly index: number }> {
    return this.actions.compact(request);
  }

  @Get('snapshot')
  @Allow('reader')
  @ApiOperation({ summary: 'The agreed state as a document to be kept; linearizable unless asked otherwise.' })
  @ApiRead('the state', savedStateSchema)
  @ApiRefusals({ 401: SECRETS_INSIDE, 403: SECRETS_INSIDE })
  async save(@Incoming() request: ClusterRequest): Promise<SavedState | StreamableFile> {
    const saved = await this.reads.answer<Promise<Readable | SavedState>>(
      request,
      (stamp) => this.snapshots.save(stamp, request),
      'linearizable',
    );
    // An answer forwarded from the leader is already parsed.
    return saved instanceof Readable ? new StreamableFile(saved, { type: 'application/json; charset=utf-8' }) : saved;
  }

  @Post('restore')
  @Allow('operator', ({ coordinator }: CoordinatorConfig) => restoreBytesOf(coordinator.stateBytesMax))
  @HttpCode(200)
  @ApiOperation({ summary: 'Replaces the agreed state with a saved one, at all coordinators.' })
  @ApiJsonBody(raftRestoreSchema)
  @ApiOkResponse({ description: 'the log entry of the restore', standardSchema: raftRestoreAnswerSchema })
  @ApiRefusals(REFUSALS)
  restore(@Incoming() request: ClusterRequest): Promise<RaftRestoreAnswer> {
    return this.snapshots.restore(request);
  }
}
