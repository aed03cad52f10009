/**
 * This file says what failed calls have cost the work that made them. The account of a target counts attempts, but a
 * caller may repeat a call until it succeeds, or may go on without a write and report success.
 */
import type { Failures } from '@muster/contracts';
import { ClientSketch } from '@muster/counting';
import { CLIENTS, FAILURES_MIN, HANDFUL } from '../../policy/index.js';
import type { FailedWork } from '../failed-work.js';
import type { Losers } from '../hurt-clients.js';
import type { Toll } from '../loss.js';
import { findLeast } from '../table.js';
import { type Figures, sumBy, WINDOW_MS } from '../window.js';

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
   * `reports` holds the last seconds of the service's members. `servedCount` is the number of its clients, of which a
   * few may be proxies for everybody.
   */
  findLoss(reports: readonly Figures[], servedCount: number): LostCalls | undefined {
    const { sinceOnset, account } = this;
    const { loss, leading } = account;
    if (!loss?.isWidespread || !loss.toll || leading === undefined || sinceOnset === undefined) return undefined;
    if (sinceOnset.retried > sinceOnset.failed / 2) return undefined;
    if (this.hasEnded(loss.toll, reports)) return undefined;
    const { unwritten, clients } = sinceOnset;
    const hurt = servedCount < HANDFUL ? unwritten : Math.min(unwritten, clients?.count ?? 0);
    const held = account.held ?? loss.latest;
    const figures = { sinceMs: loss.sinceMs, count: Math.round(held.count), failed: Math.round(held.failed) };
    return { ...figures, failures: leading.failures, losesWrites: hurt >= HURT_MIN };
  }

  /**
   * True once chance no longer explains the run of good calls. Where every window used to hold several failures, a
   * pause in them shows the repair sooner, because members send their totals only in turns.
   */
  private hasEnded({ lost, count, ms }: Toll, reports: readonly Figures[]): boolean {
    const pauseMs = Math.min(WINDOW_MS, ...reports.flatMap(({ failures }) => failures?.lastMs ?? []));
    const recentCount = sumBy(reports, ({ n, failures }) => (failures?.streak ? 0 : n - (failures?.failed ?? 0)));
    if (recentCount > 0 && lost * pauseMs >= FAILURES_MIN * ms) return true;
    const goodCount = Math.max(this.goodCount, pauseMs < WINDOW_MS ? 0 : recentCount);
    return -Math.log(1 - lost / (count + 1)) * goodCount >= CLIENTS.evidence;
  }
}
