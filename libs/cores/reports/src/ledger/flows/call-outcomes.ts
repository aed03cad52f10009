/**
 * This file says what failed calls have cost the work that made them. The account of a target counts attempts, but a
 * caller may repeat a call until it succeeds, or may go on without a write and report success.
 */
import type { Failures } from '@muster/contracts';
import { ClientSketch } from '@muster/counting';
import { CLIENTS, FAILURES_MIN, HANDFUL } from '../../policy/index.js';
import type { FailedWork } from '../failed-work.js';
import type { Losers } from '../hurt-clients.js';
import { findLeast } from '../table.js';
import { WINDOW_MS } from '../window.js';

/** Describes the calls of one service to one target, of which a tenth or more has been lost since an onset. */
export interface LostCalls {
  readonly sinceMs: number;
  readonly count: number;
  readonly failed: number;
  readonly failures: Failures;
  /** True if the work of ten clients has ended well without a write that it had tried. */
  readonly losesWrites: boolean;
}

interface Outcomes {
  failed: number;
  retried: number;
  unwritten: number;
  clients: ClientSketch | undefined;
}

const HURT_MIN = findLeast('failed', 'hurt').count;
const createOutcomes = (): Outcomes => ({ failed: 0, retried: 0, unwritten: 0, clients: undefined });

export class CallOutcomes {
  /** These outcomes wait for the counts of their calls, which members send in turns. */
  private early: Outcomes | undefined;
  private sinceOnset: Outcomes | undefined;
  /** Counts the calls that have succeeded since the last failure. */
  private goodCount = 0;

  constructor(private readonly account: FailedWork) {}

  noteRetried(count: number): void {
    if (count > 0) (this.early ??= createOutcomes()).retried += count;
  }

  noteUnwritten({ n, sketch }: Losers): void {
    const early = (this.early ??= createOutcomes());
    early.unwritten += n;
    (early.clients ??= new ClientSketch()).merge(sketch);
  }

  /** Call it after the account has taken the same step. */
  advance(count: number, failed: number): void {
    this.goodCount = failed > 0 ? 0 : this.goodCount + count;
    if (failed > 0) {
      const { retried, unwritten, clients } = this.early ?? createOutcomes();
      const sum = (this.sinceOnset ??= createOutcomes());
      sum.failed += failed;
      sum.retried += retried;
      sum.unwritten += unwritten;
      sum.clients = clients?.merge(sum.clients) ?? sum.clients;
      this.early = undefined;
    }
    if (this.account.held === undefined) this.sinceOnset = undefined;
  }

  /**
   * `recentGoodCount` counts the calls in the members' windows if none of them has failed. `servedCount` is the
   * number of the service's clients, of which a few may be proxies for everybody.
   */
  findLoss(recentGoodCount: number, servedCount: number): LostCalls | undefined {
    const { sinceOnset, account } = this;
    const { loss, leading } = account;
    if (!loss?.isWidespread || !loss.toll || leading === undefined || sinceOnset === undefined) return undefined;
    if (sinceOnset.retried > sinceOnset.failed / 2) return undefined;
    // The loss is over once chance no longer explains the run of good calls.
    const { lost, count, ms } = loss.toll;
    const share = lost / (count + 1);
    if (-Math.log(1 - share) * Math.max(this.goodCount, recentGoodCount) >= CLIENTS.evidence) return undefined;
    // If every window used to hold several failures, one without any shows the repair sooner.
    if (recentGoodCount > 0 && lost * WINDOW_MS >= FAILURES_MIN * ms) return undefined;
    const { unwritten, clients } = sinceOnset;
    const hurt = servedCount < HANDFUL ? unwritten : Math.min(unwritten, clients?.count ?? 0);
    const held = account.held ?? loss.latest;
    const figures = { sinceMs: loss.sinceMs, count: Math.round(held.count), failed: Math.round(held.failed) };
    return { ...figures, failures: leading.failures, losesWrites: hurt >= HURT_MIN };
  }
}
