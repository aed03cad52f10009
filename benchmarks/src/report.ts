/** What every benchmark returns, and how it is shown: a table with its conditions for people, JSON for machines. */

export interface BenchResult {
  readonly case: string;
  readonly metric: string;
  readonly unit: string;
  /** Samples behind the numbers. */
  readonly n: number;
  /** A single number, or the spread of a sample: one of the two. */
  readonly value?: number;
  readonly p50?: number;
  readonly p90?: number;
  readonly p95?: number;
  readonly p99?: number;
  readonly max?: number;
  /** The true median lies in this range with a confidence of at least 95%. */
  readonly interval?: readonly [low: number, high: number];
  /** The longest pause tolerated at these settings. A detection time means nothing without it. */
  readonly pauseTolerated?: string;
  /** The other system in the same run, if this row is about one. */
  readonly peer?: string;
}

export interface BenchReport {
  readonly bench: string;
  readonly conditions: Readonly<Record<string, string | number>>;
  readonly results: readonly BenchResult[];
}

/** Nearest-rank percentiles of a sample. */
export function spread(
  samples: readonly number[],
): Required<Pick<BenchResult, 'n' | 'p50' | 'p90' | 'p95' | 'p99' | 'max'>> {
  if (samples.length === 0) throw new Error('a spread needs at least one sample');
  const sorted = samples.toSorted((a, b) => a - b);
  const rank = (share: number): number => sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]!;
  return { n: sorted.length, p50: rank(0.5), p90: rank(0.9), p95: rank(0.95), p99: rank(0.99), max: sorted.at(-1)! };
}

/** Adds the interval of the median by the sign test, which assumes no distribution. It needs six samples. */
export function spreadWithInterval(
  samples: readonly number[],
): ReturnType<typeof spread> & Pick<BenchResult, 'interval'> {
  const [sorted, n] = [samples.toSorted((a, b) => a - b), samples.length];
  // `chance` is that of exactly `rank` samples below the median, and `tail` that of at most so many.
  let rank = 0;
  for (let chance = 0.5 ** n, tail = chance; tail <= 0.025; tail += chance) chance *= (n - rank) / ++rank;
  return { ...spread(samples), ...(rank > 0 && { interval: [sorted[rank - 1]!, sorted[n - rank]!] as const }) };
}

export const formatFigure = (value: number | undefined): string => {
  if (value === undefined) return '';
  return Math.abs(value) >= 100 || Number.isInteger(value)
    ? Math.round(value).toLocaleString('en-US')
    : value.toPrecision(3);
};

export function toTable(report: BenchReport): string {
  const header = [
    'case',
    'metric',
    'unit',
    'n',
    'value',
    'p50',
    'interval',
    'p90',
    'p95',
    'p99',
    'max',
    'pause tolerated',
    'peer',
  ];
  const rows = report.results.map((row) => [
    row.case,
    row.metric,
    row.unit,
    String(row.n),
    formatFigure(row.value),
    formatFigure(row.p50),
    row.interval?.map(formatFigure).join(' to ') ?? '',
    formatFigure(row.p90),
    formatFigure(row.p95),
    formatFigure(row.p99),
    formatFigure(row.max),
    row.pauseTolerated ?? '',
    row.peer ?? '',
  ]);
  const kept = header.map((_, column) => column < 4 || rows.some((row) => row[column] !== ''));
  const lines = [header, ...rows].map((row) => row.filter((_, column) => kept[column]));
  const conditions = Object.entries(report.conditions).map(([name, value]) => `  ${name}: ${value}`);
  return [report.bench, ...conditions, '', ...drawTable(lines)].join('\n');
}

/** The first line is the header. The first three columns hold text, and the others numbers. */
export function drawTable([header = [], ...rows]: readonly (readonly string[])[]): string[] {
  const widths = header.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]!.length)));
  const draw = (line: readonly string[]): string =>
    line
      .map((cell, column) => (column < 3 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!)))
      .join('  ')
      .trimEnd();
  return [draw(header), widths.map((width) => '-'.repeat(width)).join('  '), ...rows.map(draw)];
}
