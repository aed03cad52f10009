/** Models the agent's counts of errors that fail no work: those that are caught, and those behind a refusal. */
import { type CountedError, type ErrorCount, type ErrorCounts, ERROR_COUNTS_MAX } from '@muster/contracts';

export type MetError = Omit<CountedError, 'n' | 'refused'>;

interface Tally {
  n: number;
  earlier: number;
  sentAt: number;
  /** The first interval without errors is reported at once, because it shows that they have ended. */
  hadErrors: boolean;
  readonly errors: Map<string, CountedError>;
}

const EVERY_SECONDS = { withErrors: 5, without: 30 };

export class MetErrors {
  private readonly tallies = new Map<string, Tally>();
  private takenAt: number;

  constructor(private readonly startedAt: number) {
    this.takenAt = startedAt;
  }

  add(series: string, count: number, status: number, met: MetError | undefined): void {
    const tally = this.tallies.get(series) ?? {
      n: 0,
      earlier: 0,
      sentAt: -Infinity,
      hadErrors: false,
      errors: new Map(),
    };
    this.tallies.set(series, tally);
    const isRefused = status >= 400;
    if (!isRefused) tally.n += count;
    if (met === undefined) return;
    const kind = `${met.source} ${met.name} ${met.code}`;
    const error: CountedError = tally.errors.get(kind) ?? { ...met, n: 0 };
    tally.errors.set(kind, error);
    if (isRefused) error.refused = { n: (error.refused?.n ?? 0) + count, status };
    else error.n += count;
  }

  take(now: number): ErrorCounts | undefined {
    const spanSeconds = now - this.takenAt;
    if (spanSeconds < EVERY_SECONDS.withErrors) return undefined;
    this.takenAt = now;
    const isDue = ({ n, earlier, errors, hadErrors, sentAt }: Tally): boolean =>
      errors.size > 0 || (hadErrors && n > 0) || (n + earlier > 0 && now - sentAt >= EVERY_SECONDS.without);
    const counts = [...this.tallies]
      .filter(([, tally]) => isDue(tally))
      .sort(([, a], [, b]) => b.errors.size - a.errors.size || a.sentAt - b.sentAt || 0)
      .slice(0, ERROR_COUNTS_MAX)
      .map(([of, tally]) => takeCount(of, tally, now));
    for (const tally of this.tallies.values()) {
      tally.earlier += tally.errors.size === 0 ? tally.n : 0;
      tally.n = 0;
      tally.errors.clear();
    }
    return counts.length === 0
      ? undefined
      : { upMs: 1000 * (now - this.startedAt), spanMs: 1000 * spanSeconds, counts };
  }
}

function takeCount(of: string, tally: Tally, now: number): ErrorCount {
  const count: ErrorCount = { of, n: tally.n };
  if (tally.earlier > 0) count.earlier = tally.earlier;
  if (tally.errors.size > 0) count.errors = [...tally.errors.values()];
  [tally.n, tally.earlier, tally.sentAt, tally.hadErrors] = [0, 0, now, tally.errors.size > 0];
  return count;
}
