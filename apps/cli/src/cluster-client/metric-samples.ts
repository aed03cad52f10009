/** Reads one metric out of an answer to `GET /metrics`. Pure. */

export interface Sample {
  /** As written, with the braces; empty if it has none. */
  readonly labels: string;
  readonly value: number;
}

/** Samples whose value is unknown (NaN) are left out. */
export const samplesOf = (metrics: string, name: string): Sample[] =>
  [...metrics.matchAll(new RegExp(`^${name}(\\{.*\\})? (\\S+)`, 'gm'))]
    .map(([, labels = '', value = '']) => ({ labels, value: Number(value.replace(/Inf$/, 'Infinity')) }))
    .filter(({ value }) => !Number.isNaN(value));

export const labelOf = ({ labels }: Sample, name: string): string | undefined =>
  new RegExp(`\\b${name}="([^"]*)"`).exec(labels)?.[1];
