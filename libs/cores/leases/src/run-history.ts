/** The holder's side: what one instance knows of its own runs of one job, and what it reports of them. */
import type { CandidateStatus } from '@muster/contracts';

export const FAILURE_THRESHOLD_DEFAULT = 3;
/**
 * A job is rare if this much time lies between its runs. Its first failure is reported, because the next ones may be
 * nights away. A job that runs every minute still gets a second try.
 */
export const RARE_GAP_MS = 90_000;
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
  /** When failures below the threshold are reported, unless a run succeeds first. */
  private reportMs = Infinity;
  private readonly failureThreshold: number;

  /** A threshold that the user has given also holds for a rare job. */
  constructor(private readonly givenThreshold: number | undefined) {
    this.failureThreshold = givenThreshold ?? FAILURE_THRESHOLD_DEFAULT;
  }

  succeeded(): void {
    [this.runs, this.failedCount, this.failedGrants, this.penaltyEndMs] = ['ok', 0, 0, -Infinity];
    this.reportMs = Infinity;
  }

  /** `error` must fit into a status. */
  failed(error: string): void {
    this.failedCount += 1;
    this.error = error;
    if (this.failedCount >= this.failureThreshold) this.runs = 'failing';
  }

  /** Call after `failed` for a run of a schedule. `gapMs` is the time from the call before it to its own. */
  scheduledRunFailed(gapMs: number, nowMs: number): void {
    if (this.givenThreshold !== undefined) return;
    this.reportMs = Math.min(this.reportMs, gapMs >= RARE_GAP_MS ? nowMs : nowMs + RARE_GAP_MS);
  }

  grantEnded(nowMs: number): void {
    if (this.runs === 'failing')
      this.penaltyEndMs = nowMs + Math.min(PENALTY_MS.first * 2 ** this.failedGrants++, PENALTY_MS.max);
    [this.runs, this.reportMs] = ['pending', Infinity];
  }

  /** `ofInstance`: what impairs the whole instance, whatever its runs do. */
  status(ofInstance: CandidateStatus['impairment'], nowMs: number): CandidateStatus {
    const { runs } = this;
    const failure = { count: this.failedCount, error: this.error };
    if (runs === 'failing') return { impairment: ofInstance ?? 'runs', runs, failure };
    const impairment = ofInstance ?? (nowMs < this.penaltyEndMs ? 'runs' : null);
    return nowMs < this.reportMs ? { impairment, runs } : { impairment, runs: 'pending', failure };
  }
}
