/** Routes of the Raft group: status, peers, leadership and snapshots. */
import { Readable } from 'node:stream';
import {
  type RaftJoinAnswer,
  type RaftJoinNonce,
  type RaftPeer,
  type RaftRestoreAnswer,
  type RaftStatus,
  type RaftTransferAnswer,
  type RaftUpgradeAnswer,
  type SavedState,
  SIGNATURE_HEADER,
} from '@muster/contracts';
import { Allow, SMALL_BODY_BYTES } from '@muster/service-host';
import { Controller, Delete, Get, HttpCode, Param, Post, StreamableFile } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { Ask, type Asked } from './asked.js';
import { GroupOrders } from './group-orders.js';
import { JOIN_BYTES_MAX, restoreBytesOf } from './raw-bodies.js';
import { Reads } from './reads.js';
import { Snapshots } from './snapshots.js';

@Controller('raft')
export class RaftController {
  constructor(
    private readonly orders: GroupOrders,
    private readonly snapshots: Snapshots,
    private readonly reads: Reads,
  ) {}

  @Get('status')
  @Allow('reader')
  status(@Ask() asked: Asked): Promise<RaftStatus> {
    return this.reads.answer(asked, () => this.orders.status());
  }

  @Get('peers')
  @Allow('reader')
  peers(@Ask() asked: Asked): Promise<{ peers: readonly RaftPeer[] }> {
    return this.reads.answer(asked, () => ({ peers: this.orders.status().peers }));
  }

  @Get('introduction')
  @Allow('signed')
  introduction(@Ask() asked: Asked): object {
    const { body, signature } = this.orders.introduce(asked);
    asked.tell(SIGNATURE_HEADER, signature);
    return body;
  }

  @Get('join-nonce')
  @Allow('signed')
  joinNonce(@Ask() asked: Asked): Promise<RaftJoinNonce> {
    return this.orders.joinNonce(asked);
  }

  @Post('join')
  @Allow('signed', JOIN_BYTES_MAX)
  @HttpCode(200)
  join(@Ask() asked: Asked): Promise<RaftJoinAnswer> {
    return this.orders.join(asked);
  }

  @Post('peers')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  add(@Ask() asked: Asked): Promise<RaftStatus> {
    return this.orders.add(asked);
  }

  @Delete('peers/:nodeId')
  @Allow('operator', SMALL_BODY_BYTES)
  remove(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<RaftStatus> {
    return this.orders.remove(asked, nodeId);
  }

  @Post('peers/:nodeId/replace')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  replace(@Ask() asked: Asked, @Param('nodeId') nodeId: string): Promise<RaftStatus> {
    return this.orders.replace(asked, nodeId);
  }

  @Post('transfer')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  transfer(@Ask() asked: Asked): Promise<RaftTransferAnswer> {
    return this.orders.transfer(asked);
  }

  @Post('upgrade')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  upgrade(@Ask() asked: Asked): Promise<RaftUpgradeAnswer> {
    return this.orders.upgrade(asked);
  }

  @Post('snapshot')
  @Allow('operator', SMALL_BODY_BYTES)
  @HttpCode(200)
  compact(@Ask() asked: Asked): Promise<{ readonly nodeId: string; readonly index: number }> {
    return this.orders.compact(asked);
  }

  /** Returns a backup. The read is linearizable by default. */
  @Get('snapshot')
  @Allow('reader')
  async save(@Ask() asked: Asked): Promise<SavedState | StreamableFile> {
    const saved = await this.reads.answer<Promise<Readable | SavedState>>(
      asked,
      (stamp) => this.snapshots.save(stamp),
      'linearizable',
    );
    // An answer forwarded from the leader is already parsed.
    return saved instanceof Readable ? new StreamableFile(saved, { type: 'application/json; charset=utf-8' }) : saved;
  }

  @Post('restore')
  @Allow('operator', ({ coordinator }: CoordinatorConfig) => restoreBytesOf(coordinator.stateBytesMax))
  @HttpCode(200)
  restore(@Ask() asked: Asked): Promise<RaftRestoreAnswer> {
    return this.snapshots.restore(asked);
  }
}
