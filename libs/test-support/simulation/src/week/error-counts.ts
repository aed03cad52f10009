/** The agent's counts of errors that fail no work, fed with the counts of a step. */
import type { CountedError, ErrorCount, ErrorCounts } from '@muster/contracts';
import type { MetError } from './services.js';

const EVERY_SECONDS = 5;
/** Counts without errors are sent this rarely. */
const CLEAN_EVERY_SECONDS = 30;

interface Tally {
  readonly of: string;
  readonly to?: string;
  n: number;
  earlier: number;
  hadErrors: boolean;
  sentAt: number;
  readonly errors: Map<MetError, CountedError>;
}

export class ErrorTallies {
  private readonly tallies = new Map<string, Tally>();
  private takenAt: number;

  constructor(private readonly startedAt: number) {
    this.takenAt = startedAt;
  }

  /** Counts work that has ended without a failure. A status of 4xx is a refusal. */
  add(route: string, count: number, status: number, met: MetError | undefined): void {
    if (status < 400) this.count(this.tallyOf(route), count, met);
    if (status < 400 && met?.isWrite && met.operation) this.count(this.tallyOf(met.operation, met.via), count, met);
    if (status < 400 || met === undefined) return;
    const counted = countedIn(this.tallyOf(route), met);
    counted.refused = { n: (counted.refused?.n ?? 0) + count, status };
  }

  /** Counts writes that have succeeded. */
  addWrites(to: string, operation: string, count: number): void {
    this.tallyOf(operation, to).n += count;
  }

  take(now: number): ErrorCounts | undefined {
    const seconds = now - this.takenAt;
    if (seconds < EVERY_SECONDS) return undefined;
    this.takenAt = now;
    const counts = [...this.tallies.values()].flatMap((tally) => endInterval(tally, now) ?? []);
    return counts.length === 0 ? undefined : { upMs: 1000 * (now - this.startedAt), spanMs: 1000 * seconds, counts };
  }

  private count(tally: Tally, count: number, met: MetError | undefined): void {
    tally.n += count;
    if (met !== undefined) countedIn(tally, met).n += count;
  }

  private tallyOf(of: string, to?: string): Tally {
    const known = this.tallies.get(of);
    if (known !== undefined) return known;
    const tally = { of, ...(to && { to }), n: 0, earlier: 0, hadErrors: false, sentAt: -Infinity, errors: new Map() };
    this.tallies.set(of, tally);
    return tally;
  }
}

const countedIn = ({ errors }: Tally, met: MetError): CountedError =>
  errors.get(met) ?? errors.set(met, { ...met, n: 0 }).get(met)!;

/** Returns nothing if the interval is not reported. Its work is then reported later, as `earlier`. */
function endInterval(tally: Tally, now: number): ErrorCount | undefined {
  const { of, to, n, earlier } = tally;
  const errors = [...tally.errors.values()];
  const isDue = n + earlier > 0 && now - tally.sentAt >= CLEAN_EVERY_SECONDS;
  const isSent = isDue || errors.length > 0 || (n > 0 && tally.hadErrors);
  tally.errors.clear();
  [tally.n, tally.earlier] = [0, isSent ? 0 : earlier + n];
  if (!isSent) return undefined;
  [tally.sentAt, tally.hadErrors] = [now, errors.some((error) => error.n > 0)];
  return { of, ...(to && { to }), n, ...(earlier > 0 && { earlier }), ...(errors.length > 0 && { errors }) };
}
