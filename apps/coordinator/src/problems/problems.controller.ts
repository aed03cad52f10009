/** Operator routes that silence or resolve a problem, erase its texts or send a test notification. Any coordinator accepts them. */
import { TIMERS, type Timers } from '@muster/base';
import {
  type ActionAuthor,
  ApiEraseTexts,
  ApiMute,
  ApiResolve,
  ApiSilence,
  ApiUnsilence,
  authorName,
  ApiTestNotification,
  type ClusterRequest,
  Incoming,
  parseEraseTextsRequest,
  parseMuteRequest,
  parseResolveRequest,
  parseSilenceRequest,
  parseUnsilenceRequest,
  parseTestNotificationRequest,
  actionReason,
} from '@muster/cluster-api';
import type {
  EraseTextsResult,
  MuteResult,
  ResolveResult,
  SilenceResult,
  TestNotificationResult,
} from '@muster/contracts';
import {
  beginSilence,
  changeMute,
  endSilence,
  noteMute,
  noteSilence,
  type ProblemState,
  resolveProblem,
  type Silencing,
} from '@muster/problems';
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

const RESOLVED = 'an operator has resolved a problem';
const SILENCED = 'an operator has changed a silence';

const NOT_RESOLVED = {
  'not-open': 'no problem with that key is open: `muster problems` lists the keys',
  'not-resolvable': 'only a failed or missed run, or a crash at start, can be resolved: mute any other problem',
};

const REFUSALS = {
  invalid: { code: 'ORDER_INVALID', statusCode: 400 },
  conflict: { code: 'CONFLICT', statusCode: 409 },
};

interface SilenceOrder {
  readonly action: 'begin' | 'end';
  readonly by: string;
  readonly reason: string | undefined;
}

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
    const reason = actionReason('mute', given, this.authorOf(request));
    const by = authorName(given.by, this.authorOf(request));
    return this.atLeader.perform(request, () => this.setMute({ key, forMs, reason }, by));
  }

  @Post('problems/silence')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiSilence()
  silence(@Incoming() request: ClusterRequest): Promise<SilenceResult> {
    const given = parseSilenceRequest(request.body);
    const by = authorName(given.by ?? '', this.authorOf(request));
    const begin = (state: ProblemState): Silencing => beginSilence(state, { ...given, by }, this.clock.nowUnixMs());
    return this.atLeader.perform(request, () => this.setSilence(begin, { action: 'begin', by, reason: given.reason }));
  }

  @Post('problems/unsilence')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiUnsilence()
  unsilence(@Incoming() request: ClusterRequest): Promise<SilenceResult> {
    const { id, reason, by: claimed = '' } = parseUnsilenceRequest(request.body);
    const by = authorName(claimed, this.authorOf(request));
    const end = (state: ProblemState): Silencing => endSilence(state, id, this.clock.nowUnixMs());
    return this.atLeader.perform(request, () => this.setSilence(end, { action: 'end', by, reason }));
  }

  @Post('problems/resolve')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiResolve()
  resolve(@Incoming() request: ClusterRequest): Promise<ResolveResult> {
    const { key, ...given } = parseResolveRequest(request.body);
    const reason = actionReason('resolve', given, this.authorOf(request));
    return this.atLeader.perform(request, async () => {
      if (!this.watch.leads) throw new NotNow('this coordinator has not caught up with the log yet');
      const { agreed } = this.watch;
      const outcome = resolveProblem(agreed.stored, key, this.clock.nowUnixMs());
      if ('refusal' in outcome) throw new AppError('CONFLICT', NOT_RESOLVED[outcome.refusal], { statusCode: 409 });
      const note = { problem: key, reason };
      if (outcome.edits.length === 0 || (await agreed.writeOrder(outcome.edits, note, RESOLVED))) return { key };
      throw new NotNow('the resolution was not agreed on');
    });
  }

  @Post('problems/erase-texts')
  @Allow('operator-or-gateway', SMALL_BODY_BYTES)
  @HttpCode(200)
  @ApiEraseTexts()
  eraseTexts(@Incoming() request: ClusterRequest): Promise<EraseTextsResult> {
    const { key, ...given } = parseEraseTextsRequest(request.body);
    const reason = actionReason('erase', given, this.authorOf(request));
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

  private authorOf({ headers }: ClusterRequest): ActionAuthor {
    const token = this.access.grant(headers.authorization) ?? undefined;
    return { person: speaksFor(headers), token };
  }

  private requireProblemState(what: 'mutes' | 'silences'): void {
    if (!this.watch.leads) throw new NotNow('this coordinator has not caught up with the log yet');
    if (!this.cluster.hasProblemState) {
      this.atLeader.requireFounded();
      throw refused(`${what} need version 3 of the agreed state: run \`muster raft upgrade\``);
    }
  }

  private async setSilence(decide: (state: ProblemState) => Silencing, note: SilenceOrder): Promise<SilenceResult> {
    const { agreed } = this.watch;
    this.requireProblemState('silences');
    const outcome = decide(agreed.state);
    if ('refused' in outcome) {
      const { code, statusCode } = REFUSALS[outcome.refused];
      throw new AppError(code, outcome.message, { statusCode });
    }
    const { id, kind, key, hosts } = outcome.result.silence;
    const notes = noteSilence(agreed.stored, outcome.result, note.action, {
      by: note.by,
      atUnixMs: this.clock.nowUnixMs(),
    });
    if (await agreed.writeOrder([...outcome.edits, ...notes], { ...note, id, kind, problem: key, hosts }, SILENCED))
      return outcome.result;
    throw new NotNow('the silence was not agreed on');
  }

  private async setMute(order: Parameters<typeof changeMute>[1], by: string): Promise<MuteResult> {
    const { key, forMs, reason } = order;
    const { agreed } = this.watch;
    this.requireProblemState('mutes');
    const outcome = changeMute(agreed.state, order, this.clock.nowUnixMs());
    if ('refused' in outcome) throw refused(outcome.message);
    if (outcome.edits.length === 0) return outcome.result;
    const notes = noteMute(agreed.stored, order, { by, atUnixMs: this.clock.nowUnixMs() });
    // A mute is idempotent, so a retry is safe.
    if (await agreed.writeOrder([...outcome.edits, ...notes], { kind: 'mute', problem: key, forMs, reason }, SILENCED))
      return outcome.result;
    throw new NotNow('the mute was not agreed on');
  }
}

const refused = (message: string): AppError => new AppError('RAFT_REFUSED', message, { statusCode: 409 });
