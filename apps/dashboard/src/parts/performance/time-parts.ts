/** Where the time of some work goes, as the parts of a bar, and which work matters most. Pure. */
import type { PerformanceRow } from '@muster/contracts';
import { formatTimePart } from '@muster/explain';
import type { Part } from '../stacked-bar.js';

/** In the order of the layers of the plot. */
const KINDS = [
  ['calls', 'calls'],
  ['pool', 'pool'],
  ['event-loop', 'event loop'],
  ['other', 'unobserved'],
] as const;
/** Smaller parts have no room in a bar. */
const SHARE_MIN = 0.01;
/** From this share of failures on, a row is in trouble. */
const FAILING_SHARE = 0.01;

/** A kind that this release does not know counts as unobserved. */
const layerOf = (kind: string): number => KINDS.findIndex(([name]) => name === kind || name === 'other');

export const timePartsOf = ({ parts, meanMs }: PerformanceRow): Part[] =>
  parts
    .flatMap((part) =>
      meanMs && part.ms >= SHARE_MIN * meanMs
        ? { text: formatTimePart(part, meanMs), value: part.ms / meanMs, layer: layerOf(part.kind) }
        : [],
    )
    .toSorted((a, b) => a.layer - b.layer);

/** The kinds of parts that these rows have. */
export function legendOf(rows: readonly PerformanceRow[]): Omit<Part, 'value'>[] {
  const layers = new Set(rows.flatMap(timePartsOf).map(({ layer }) => layer));
  return KINDS.flatMap(([, text], layer) => (layers.has(layer) ? { text, layer } : []));
}

/** Rows in trouble keep their order and come first. The others follow by the time that they take in all. */
export function inOrderOfWeight(rows: readonly PerformanceRow[]): PerformanceRow[] {
  const isInTrouble = ({ failed, count, isSlow, waiting, isExternal }: PerformanceRow): boolean =>
    !isExternal && (failed > FAILING_SHARE * count || isSlow || Boolean(waiting));
  const weightOf = ({ count, meanMs, isExternal }: PerformanceRow): number => (isExternal ? -1 : count * (meanMs ?? 0));
  const calm = rows.filter((row) => !isInTrouble(row)).toSorted((a, b) => weightOf(b) - weightOf(a));
  return [...rows.filter(isInTrouble), ...calm];
}
