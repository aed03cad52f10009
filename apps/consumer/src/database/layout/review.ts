/** Compares the layout with what users have built, and produces warnings. Changes nothing. */
import type { Query } from '../format.js';
import { BLOCKS, hasView, type Layout } from './layout.js';
import { obstaclesOn, obstaclesToPacking, readersOfView } from './obstacles.js';

export interface LayoutReview {
  readonly layout: Layout;
  /** One line each. */
  readonly warnings: readonly string[];
  readonly obstacleCount: number;
  readonly isConversionHeld: boolean;
}

const SEE = 'see "Your own objects" in docs/operating/log-storage.md';
const NAMES_MAX = 12;

export async function reviewLayout(query: Query, known: Layout): Promise<LayoutReview> {
  if (known.kind === 'table' && !(await hasView(query))) {
    const warning = `log records stay in the table log_record, uncompressed and without a size limit, because a view cannot take over: ${listOf(known.obstacles)}; ${SEE}`;
    return { layout: known, warnings: [warning], obstacleCount: known.obstacles.length, isConversionHeld: true };
  }
  const [leftBehind, onInner] = [await obstaclesOn(query, 'log_unconverted'), await obstaclesToPacking(query)];
  const warnings: string[] = [];
  if (leftBehind.length > 0) {
    const readers = leftBehind.includes('row-level security') ? await readersOfView(query) : [];
    const exposure = readers.length === 0 ? '' : `; these roles can read ALL records: ${listOf(readers)}`;
    warnings.push(
      `an upgrade made log_record a view, and these stayed behind on the old table, where they no longer cover the records: ${listOf(leftBehind)}${exposure}; no more rows of that table are converted; ${SEE}`,
    );
  }
  if (onInner.length > 0)
    warnings.push(
      `packing moves log records between tables, so these see only some records, and deletions that are none: ${listOf(onInner)}; ${SEE}`,
    );
  const obstacleCount = leftBehind.length + onInner.length;
  return { layout: BLOCKS, warnings, obstacleCount, isConversionHeld: leftBehind.length > 0 };
}

const listOf = (names: readonly string[]): string =>
  names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');
