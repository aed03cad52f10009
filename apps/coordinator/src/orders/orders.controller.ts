/** `POST /cluster/members/:nodeId/{cordon,uncordon,drain,evict,forget}`: orders, accepted by any coordinator. */
import { ApiOrder, type ClusterRequest, Incoming, orderReason } from '@muster/cluster-api';
import type { OperatorOrder, OperatorResult } from '@muster/contracts';
import { Allow, SMALL_BODY_BYTES, Access, speaksFor } from '@muster/service-host';
import { Controller, HttpCode, Param, Post } from '@nestjs/common';
import { AtLeader } from '../leader/at-leader.js';
import { Orders } from './orders.js';

@Controller('cluster/members/:nodeId')
export class OrdersController {
  constructor(
    private readonly orders: Orders,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
  ) {}

  @Post('cordon')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOrder('cordon')
  cordon(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('cordon', nodeId, request);
  }

  @Post('uncordon')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOrder('uncordon')
  uncordon(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('uncordon', nodeId, request);
  }

  @Post('drain')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOrder('drain')
  drain(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('drain', nodeId, request);
  }

  @Post('evict')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOrder('evict')
  evict(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('evict', nodeId, request);
  }

  @Post('forget')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiOrder('forget')
  forget(@Incoming() request: ClusterRequest, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('forget', nodeId, request);
  }

  /** Validates the body before forwarding to the leader. */
  private async give(order: OperatorOrder, nodeId: string, request: ClusterRequest): Promise<OperatorResult> {
    const { headers, body } = request;
    const token = this.access.grant(headers.authorization) ?? undefined;
    const given = orderReason(order, body, { person: speaksFor(headers), token });
    return this.atLeader.perform(request, () => this.orders.give(order, nodeId, given));
  }
}
