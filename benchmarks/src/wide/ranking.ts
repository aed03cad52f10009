/** Turns the timings of the wide benchmark into one table, with the worst gap first. Pure. */
import { drawTable, formatFigure } from '../report.js';

export interface Cost {
  readonly cpuMs: number;
  readonly wallMs: number;
  readonly memoryBytes: number;
  readonly remark?: string | undefined;
}

/** The large input is ten times the usual one. */
export type Size = 'usual' | 'large';

export interface Timing extends Cost {
  readonly feature: string;
  readonly size: Size;
  /** What the same work costs another program, or what work of the same size costs Muster. */
  readonly peer?: { readonly name: string; readonly cpuMs: number } | undefined;
  /** True for work that goes on all the time, whose figures are those of one second. */
  readonly isSteady?: boolean;
}

export interface Row {
  readonly feature: string;
  readonly usual: Timing | undefined;
  readonly large: Timing;
  readonly growth: number | undefined;
  readonly toPeer: number | undefined;
  /** The largest of three ratios, each of which is fine up to 1: to the peer, to linear growth, and to a wait of a second. */
  readonly gap: number;
}

export function rank(timings: readonly Timing[]): Row[] {
  const rows = Array.from(
    Map.groupBy(timings, ({ feature }) => feature),
    ([feature, ofFeature]): Row => {
      const usual = ofFeature.length > 1 ? ofFeature.find(({ size }) => size === 'usual') : undefined;
      const large = ofFeature.at(-1)!;
      const growth = usual && large.cpuMs / usual.cpuMs;
      const toPeer = large.peer && large.cpuMs / large.peer.cpuMs;
      const seconds = (large.isSteady ? large.cpuMs : large.wallMs) / 1000;
      return { feature, usual, large, growth, toPeer, gap: Math.max(toPeer ?? 0, (growth ?? 0) / 10, seconds) };
    },
  );
  return rows.sort((a, b) => b.gap - a.gap);
}

const HEADER = [
  'feature',
  'peer',
  'remark',
  'gap',
  'usual CPU ms',
  'large CPU ms',
  'growth',
  'to peer',
  'wall ms',
  'MiB',
];

export const drawRows = (rows: readonly Row[]): string[] =>
  drawTable([
    HEADER,
    ...rows.map(({ feature, usual, large, growth, toPeer, gap }) => [
      feature,
      large.peer?.name ?? '',
      large.remark ?? '',
      ...[gap, usual?.cpuMs, large.cpuMs, growth, toPeer, large.wallMs].map(formatFigure),
      formatFigure(Math.round(large.memoryBytes / 2 ** 20)),
    ]),
  ]);
