/** The holder's side: what one instance knows of its own runs of one job, and what it reports of them. */
import type { CandidateStatus } from '@muster/contracts';

export const FAILURE_THRESHOLD_DEFAULT = 3;
/**
 * After failed runs, an instance is not chosen as successor for this long. Doubles with each grant that ends that way.
 */
const PENALTY_MS = { first: 300_000, max: 3_600_000 } as const;

export class RunHistory {
  /** Runs that have failed since the last success, under any grant. */
  private failedCount = 0;
  private error = '';
  /** Under the present grant. */
  private runs: CandidateStatus['runs'] = 'pending';
  private failedGrants = 0;
  private penaltyEndMs = -Infinity;

  constructor(private readonly failureThreshold: number) {}

  succeeded(): void {
    [this.runs, this.failedCount, this.failedGrants, this.penaltyEndMs] = ['ok', 0, 0, -Infinity];
  }

  /** `error` must fit into a status. */
  failed(error: string): void {
    this.failedCount += 1;
    this.error = error;
    if (this.failedCount >= this.failureThreshold) this.runs = 'failing';
  }

  grantEnded(nowMs: number): void {
    if (this.runs === 'failing')
      this.penaltyEndMs = nowMs + Math.min(PENALTY_MS.first * 2 ** this.failedGrants++, PENALTY_MS.max);
    this.runs = 'pending';
  }

  /** `ofInstance`: what impairs the whole instance, whatever its runs do. */
  status(ofInstance: CandidateStatus['impairment'], nowMs: number): CandidateStatus {
    const { runs, failedCount, error } = this;
    if (runs === 'failing') return { impairment: ofInstance ?? 'runs', runs, failure: { count: failedCount, error } };
    return { impairment: ofInstance ?? (nowMs < this.penaltyEndMs ? 'runs' : null), runs };
  }
}
