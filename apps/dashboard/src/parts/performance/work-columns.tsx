/** How rate, failures and times of some work are shown, in every table and row of figures. */
import type { WorkFigures } from '@muster/contracts';
import { formatFailedShare, formatMs, formatWorkRate } from '@muster/explain';
import type { Tone } from '../figures.js';
import { type Column, Toned } from '../table.js';

export type Work = Pick<WorkFigures, 'count' | 'failed' | 'unknown'> & {
  readonly perSecond: number;
  readonly isExternal?: boolean | undefined;
};

/** Without finished work there is no share, and 0% would claim that all went well. */
export const failedTextOf = (work: Work): string => (work.count === 0 ? '–' : formatFailedShare(work));
/** Some calls to other people's servers always fail. */
export const failedToneOf = ({ failed, isExternal }: Work): Tone => (failed > 0 && !isExternal ? 'out' : undefined);
export const durationTextOf = (ms: number | null | undefined): string =>
  typeof ms !== 'number' ? '–' : ms < 1 ? '<1 ms' : formatMs(ms);

export const workColumnsOf = <Row,>(workOf: (row: Row) => Work | undefined, failedName = 'Failed'): Column<Row>[] => [
  {
    name: 'Rate',
    sortBy: (row) => workOf(row)?.perSecond,
    cell: (row) => {
      const work = workOf(row);
      return work === undefined ? '–' : formatWorkRate(work.perSecond);
    },
  },
  {
    name: failedName,
    sortBy: (row) => {
      const work = workOf(row);
      return work?.count ? work.failed / work.count : null;
    },
    cell: (row) => {
      const work = workOf(row);
      return work === undefined ? '–' : <Toned tone={failedToneOf(work)}>{failedTextOf(work)}</Toned>;
    },
  },
];
