/** `POST /cluster/members/:nodeId/{cordon,uncordon,drain,evict,forget,adopt}`: operator actions, at any coordinator. */
import { ApiAction, type ClusterRequest, Incoming, parseMemberOrder } from '@muster/cluster-api';
import type { OperatorAction, OperatorResult } from '@muster/contracts';
import { Allow, SMALL_BODY_BYTES, Access, speaksFor } from '@muster/service-host';
import { Controller, HttpCode, Param, Post } from '@nestjs/common';
import { AtLeader } from '../leader/at-leader.js';
import { OperatorActions } from './operator-actions.js';

@Controller('cluster/members/:nodeId')
export class ActionsController {
  constructor(
    private readonly actions: OperatorActions,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
  ) {}

  @Post('cordon')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('cordon')
  cordon(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('cordon', nodeId, request);
  }

  @Post('uncordon')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('uncordon')
  uncordon(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('uncordon', nodeId, request);
  }

  @Post('drain')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('drain')
  drain(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('drain', nodeId, request);
  }

  @Post('evict')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('evict')
  evict(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('evict', nodeId, request);
  }

  @Post('forget')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('forget')
  forget(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('forget', nodeId, request);
  }

  @Post('adopt')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiAction('adopt')
  adopt(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('adopt', nodeId, request);
  }

  /** Validates the body before forwarding to the leader. */
  private async give(action: OperatorAction, nodeId: string, request: ClusterRequest): Promise<OperatorResult> {
    const { headers, body } = request;
    const token = this.access.grant(headers.authorization) ?? undefined;
    const order = parseMemberOrder(action, nodeId, body, { person: speaksFor(headers), token });
    return this.atLeader.perform(request, () => this.actions.give(order));
  }
}
