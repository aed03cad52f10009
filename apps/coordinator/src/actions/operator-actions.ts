/** Proposes operator actions on members, and returns the outcome. */
import { TIMERS, type Timers } from '@muster/base';
import {
  isCarriedOut,
  type MemberOrder,
  PAST_TENSE,
  refuseOutdatedUndo,
  stillBeats,
  unknownMember,
} from '@muster/cluster-api';
import type { MemberStatusView, OperatorAction, OperatorResult } from '@muster/contracts';
import { describeRejection, listOperatorSteps, type Outcome } from '@muster/membership';
import type { Proposed } from '@muster/replicated-log';
import { AppError } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { NotNow } from '../leader/at-leader.js';
import { Views } from '../status/views.js';

@Injectable()
export class OperatorActions {
  /** The latest action on each member that is under way. */
  private readonly underway = new Map<string, Promise<unknown>>();

  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowUnixMs'>,
  ) {}

  /** Resolves when the action is committed. Throws `NotNow` if it may be retried, else an `AppError`. */
  give(order: MemberOrder): Promise<OperatorResult> {
    const { nodeId } = order;
    // Actions on one member take turns, so that an undo is judged by all that came before it.
    const result = Promise.resolve(this.underway.get(nodeId)).then(() => this.carryOut(order));
    const settled = Promise.allSettled([result]).then(() => {
      if (this.underway.get(nodeId) === settled) this.underway.delete(nodeId);
    });
    this.underway.set(nodeId, settled);
    return result;
  }

  private async carryOut(order: MemberOrder): Promise<OperatorResult> {
    const { action, nodeId } = order;
    const { membership } = this.cluster;
    const [before, record] = [this.views.member(nodeId), membership.member(nodeId)?.record];
    if (before === null || record === undefined) throw unknownMember(nodeId);
    const { isLeader, term } = this.cluster.leaderState();
    if (!isLeader) throw new NotNow('this coordinator has not caught up with the log yet');
    if (action === 'forget') this.refuseBeating(before);
    refuseOutdatedUndo(order, membership);
    const at = { term, atUnixMs: this.timers.nowUnixMs() };
    const commands = listOperatorSteps(order, record, membership).map((step) => ({ ...step, ...at }));
    const [first, second] = commands;
    if (first === undefined) return { changed: false, index: record.index, term: record.term, member: before };
    const proposed = await this.cluster.propose(second === undefined ? first : { kind: 'many', ...at, commands });
    if (proposed.kind !== 'applied') throw failed(proposed, action, nodeId);
    const changed = isChanged(proposed.outcome, action, nodeId);
    const member = action === 'forget' ? before : this.views.member(nodeId);
    if (member === null) throw unknownMember(nodeId);
    return { changed, index: proposed.index, term: proposed.term, member };
  }

  /** A DOWN member that still beats must not be forgotten: its next beat would rejoin it without its history. */
  private refuseBeating({ nodeId, status, changedAtUnixMs }: MemberStatusView): void {
    const seen = this.views.why(nodeId)?.now;
    if (status !== 'DOWN' || seen === undefined || seen === null || seen.silenceMs >= seen.suspectAfterMs) return;
    if (this.timers.nowUnixMs() - seen.silenceMs <= changedAtUnixMs) return;
    throw stillBeats(nodeId, seen.silenceMs);
  }
}

function failed(
  proposed: Exclude<Proposed<Outcome>, { readonly kind: 'applied' }>,
  action: OperatorAction,
  nodeId: string,
): Error {
  if (proposed.kind === 'withdrawn') return new NotNow('it was withdrawn');
  switch (proposed.code) {
    case 'not-leader':
    case 'lost':
    case 'closed':
    case 'busy':
      return new NotNow(proposed.reason);
    case 'refused':
      return new AppError('RAFT_REFUSED', `${nodeId} was not ${PAST_TENSE[action]}: ${proposed.reason}`, {
        statusCode: 409,
      });
    case 'unknown':
      return new AppError(
        'NOT_COMMITTED',
        `it is not known whether ${nodeId} was ${PAST_TENSE[action]}: ${proposed.reason}. Repeat it, which does no harm`,
        { statusCode: 503 },
      );
  }
}

function isChanged(outcome: Outcome, action: OperatorAction, nodeId: string): boolean {
  if (outcome.kind === 'many') return outcome.outcomes.slice(0, 1).some((first) => isChanged(first, action, nodeId));
  // The term ended before the action reached the log: retry at the next leader.
  if (outcome.kind === 'rejected' && outcome.rejection.kind === 'stale-term')
    throw new NotNow(describeRejection(outcome.rejection));
  return isCarriedOut(outcome, action, nodeId);
}
