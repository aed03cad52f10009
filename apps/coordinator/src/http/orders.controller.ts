/** `POST /cluster/members/:nodeId/{cordon,uncordon,drain,evict,forget}`: orders, accepted by any coordinator. */
import { orderReason } from '@muster/cluster-api';
import type { OperatorOrder, OperatorResult } from '@muster/contracts';
import { Allow, SMALL_BODY_BYTES, Access, speaksFor } from '@muster/service-host';
import { Controller, HttpCode, Param, Post } from '@nestjs/common';
import { Ask, type Asked } from './asked.js';
import { AtLeader } from './at-leader.js';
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
  cordon(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('cordon', nodeId, asked);
  }

  @Post('uncordon')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  uncordon(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('uncordon', nodeId, asked);
  }

  @Post('drain')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  drain(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('drain', nodeId, asked);
  }

  @Post('evict')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  evict(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('evict', nodeId, asked);
  }

  @Post('forget')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  forget(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<OperatorResult> {
    return this.give('forget', nodeId, asked);
  }

  /** Validates the body before forwarding to the leader. */
  private async give(order: OperatorOrder, nodeId: string, asked: Asked): Promise<OperatorResult> {
    const { headers, body } = asked;
    const token = this.access.grant(headers.authorization) ?? undefined;
    const given = orderReason(order, body, { person: speaksFor(headers), token });
    return this.atLeader.perform(asked, () => this.orders.give(order, nodeId, given));
  }
}
