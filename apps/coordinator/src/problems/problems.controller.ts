/** Operator routes that mute a problem, erase its texts or send a test notification. Any coordinator accepts them. */
import { TIMERS, type Timers } from '@muster/base';
import {
  ApiEraseTexts,
  ApiMute,
  ApiTestNotification,
  type ClusterRequest,
  Incoming,
  parseEraseTextsRequest,
  parseMuteRequest,
  parseTestNotificationRequest,
  actionReason,
} from '@muster/cluster-api';
import type { EraseTextsResult, MuteResult, TestNotificationResult } from '@muster/contracts';
import { type ProblemEdit, MUTES_MAX, openKeys } from '@muster/problems';
import { Access, Allow, AppError, SMALL_BODY_BYTES, speaksFor } from '@muster/service-host';
import { Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { AtLeader, NotNow } from '../leader/at-leader.js';
import { ProblemWatch } from './problem-watch.js';

const REMAINS = [
  'A problem that lasts shows what its members report now. Upgrade their agents, and restart or forget those that are DOWN.',
  "The Raft log and its snapshot keep the old texts until the next compaction, and the files' free space may keep them longer. Only new data folders are sure to be without them.",
  'The last words of crashed members stay in events, history and saved states, until these expire or are deleted.',
  'The other coordinators keep recent heartbeats and errors in memory, for a day at most or until they restart.',
  'Names of services, queues, jobs and hosts stay in problems. /metrics keeps them and those of routes until each coordinator restarts, and Prometheus for its retention.',
  'Backups of data folders, and notifications that were sent, are unchanged. Delete them where they are.',
];

@Controller('cluster')
export class ProblemsController {
  constructor(
    private readonly watch: ProblemWatch,
    private readonly cluster: Cluster,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
    @Inject(TIMERS) private readonly clock: Pick<Timers, 'nowUnixMs'>,
  ) {}

  @Post('problems/mute')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiMute()
  mute(@Incoming() request: ClusterRequest): Promise<MuteResult> {
    const { key, forMs, ...given } = parseMuteRequest(request.body);
    const reason = this.reasonOf('mute', given, request);
    return this.atLeader.perform(request, () => this.setMute(key, forMs, reason));
  }

  @Post('problems/erase-texts')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiEraseTexts()
  eraseTexts(@Incoming() request: ClusterRequest): Promise<EraseTextsResult> {
    const { key, ...given } = parseEraseTextsRequest(request.body);
    const reason = this.reasonOf('erase', given, request);
    return this.atLeader.perform(request, async () => {
      if (!this.watch.leads) throw new NotNow('this coordinator has not caught up with the log yet');
      const erasedCount = await this.watch.eraseTexts(key, reason);
      if (erasedCount === null) throw new NotNow('the erasure was not agreed on');
      return { erasedCount, remains: REMAINS };
    });
  }

  @Post('notifications/test')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiTestNotification()
  trial(@Incoming() request: ClusterRequest): Promise<TestNotificationResult> {
    const { receiver } = parseTestNotificationRequest(request.body);
    return this.atLeader.perform(request, async () => {
      const result = await this.watch.sendTest(receiver);
      if (receiver === undefined || result.receivers.length > 0) return result;
      const names =
        this.watch
          .view()
          .receivers?.map(({ name }) => name)
          .join(', ') || 'none';
      throw new AppError('ORDER_INVALID', `no receiver has this name. The leader has: ${names}`, { statusCode: 400 });
    });
  }

  private reasonOf(action: 'mute' | 'erase', given: object, { headers }: ClusterRequest): string {
    const token = this.access.grant(headers.authorization) ?? undefined;
    return actionReason(action, given, { person: speaksFor(headers), token });
  }

  private async setMute(key: string, forMs: number, reason: string): Promise<MuteResult> {
    const { agreed, leads } = this.watch;
    if (!leads) throw new NotNow('this coordinator has not caught up with the log yet');
    if (!this.cluster.hasProblemState) {
      this.atLeader.requireFounded();
      throw refused('mutes need version 3 of the agreed state: run `muster raft upgrade`');
    }
    if (forMs > 0 && agreed.state.mutes.filter((one) => one.key !== key).length >= MUTES_MAX)
      throw refused(`${MUTES_MAX} keys are muted already: end one of these mutes first`);
    const mute = forMs === 0 ? null : { key, untilUnixMs: this.clock.nowUnixMs() + forMs, reason };
    const edit: ProblemEdit = mute === null ? { kind: 'unmute', key } : { kind: 'mute', mute };
    // A mute is idempotent, so a retry is safe.
    if (!(await agreed.write([edit]))) throw new NotNow('the mute was not agreed on');
    return { mute, isOpen: openKeys(agreed.state).has(key) };
  }
}

const refused = (message: string): AppError => new AppError('RAFT_REFUSED', message, { statusCode: 409 });
