/** The figures of a service, as its page has them. */
import type { OperationRow, Performance, PerformanceRow } from '@muster/contracts';
import {
  formatFailedShare,
  formatMs,
  formatOperationErrors,
  formatOperationPlace,
  formatSeconds,
  formatShare,
  formatStatuses,
  formatTimeParts,
  formatWorkRate,
  rolloutSentencesOf,
  listUnsentOperations,
} from '@muster/explain';
import { layOutTable, wrap } from './layout.js';
import { printable } from './printable.js';
import type { Terminal } from './terminal.js';

const SHOWN_MAX = { rows: 10, operations: 5, errors: 5 };

export function performanceLines(terminal: Terminal, performance: Performance, minutes: number): string[] {
  const { total, rows, calls, operations = [], errors, lastRollout, unobserved, uncounted, untilUnixMs } = performance;
  const ago = (unixMs: number): string => `${formatSeconds(untilUnixMs - unixMs)} ago`;
  const list = (title: string, texts: readonly string[]): string[] =>
    texts.length === 0 ? [] : ['', title, ...texts.flatMap((text) => indented(terminal, text))];
  const sum = { ...total, name: uncounted === undefined ? 'all work' : 'counted work' };
  const caveat = uncounted === undefined ? [] : ['', ...wrap(printable(uncounted), terminal.columns ?? Infinity)];
  return [
    ...caveat.map((line) => line && terminal.colours.yellow(line)),
    ...tableLines(terminal, `LAST ${minutes} MIN`, rows.length > 1 ? [sum, ...rows] : rows),
    ...tableLines(terminal, 'ITS CALLS', calls, operations),
    ...operationLines(terminal, [
      ...listUnsentOperations([...rows, ...calls], operations),
      ...operations.slice(0, SHOWN_MAX.operations),
    ]),
    ...(lastRollout === null
      ? []
      : list(`Latest rollout, ${ago(lastRollout.atUnixMs)}:`, rolloutSentencesOf(lastRollout))),
    ...list(
      'Latest kinds of error:',
      errors.slice(0, SHOWN_MAX.errors).map(({ name, text, lastUnixMs }) => `${ago(lastUnixMs)}, ${name}: ${text}`),
    ),
    ...list('Not observed:', unobserved),
  ];
}

const indented = ({ columns }: Terminal, text: string): string[] =>
  text === '' ? [] : wrap(printable(text), (columns ?? Infinity) - 2).map((line) => `  ${line}`);

function operationLines(terminal: Terminal, rows: readonly OperationRow[]): string[] {
  if (rows.length === 0) return [];
  const { dim, red } = terminal.colours;
  const [titles = '', ...lines] = layOutTable(
    ['OPERATIONS', 'RATE', 'ERRORS', 'MEAN', 'OF THE TIME'].map((title) => ({ title })),
    rows.map((row) => [
      printable(row.name),
      formatWorkRate(row.perSecond),
      (row.failed > 0 ? red : String)(formatFailedShare(row)),
      row.meanMs === null ? '-' : formatMs(row.meanMs),
      formatShare(row.share),
    ]),
  );
  const placeOf = (row: OperationRow): string[] =>
    indented(terminal, formatOperationPlace(row)).map((line) => dim(line));
  return ['', dim(titles), ...rows.flatMap((row, at) => [lines[at] ?? '', ...placeOf(row)])];
}

function tableLines(
  terminal: Terminal,
  heading: string,
  all: readonly PerformanceRow[],
  operations?: readonly OperationRow[],
): string[] {
  if (all.length === 0) return [];
  const { dim, red, yellow } = terminal.colours;
  const rows = all.slice(0, SHOWN_MAX.rows);
  const [titles = '', ...lines] = layOutTable(
    [heading, 'RATE', 'FAILED', 'MEDIAN', 'P95', 'USUALLY'].map((title) => ({ title })),
    rows.map((row) => [
      printable(row.name),
      formatWorkRate(row.perSecond),
      (row.failed > 0 ? red : String)(formatFailedShare(row)),
      ...[row.p50Ms, row.p95Ms].map((ms) => (ms === null ? '-' : (row.isSlow ? yellow : String)(formatMs(ms)))),
      row.usual === null ? '-' : `${formatMs(row.usual.p50Ms)} / ${formatMs(row.usual.p95Ms)}`,
    ]),
  );
  return [
    '',
    dim(titles),
    ...rows.flatMap((row, at) => [
      lines[at] ?? '',
      ...[formatTimeParts(row), formatStatuses(row), formatOperationErrors(row, operations)]
        .flatMap((text) => indented(terminal, text))
        .map((line) => dim(line)),
    ]),
    ...(all.length > rows.length ? [dim(`and ${all.length - rows.length} more; --json has all`)] : []),
  ];
}
