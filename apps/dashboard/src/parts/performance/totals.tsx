/** The large figures of a service or dependency. */
import type { Performance, PerformanceRow } from '@muster/contracts';
import { formatFailedShare, formatMs, formatWorkRate } from '@muster/explain';
import type { ReactNode } from 'react';
import { Figure } from '../figures.js';
import { Sparkline } from '../sparkline.js';
import { exceededUsualOf } from './rows.js';
import { durationTextOf, failedTextOf, failedToneOf } from './work-columns.js';

interface TotalsProps {
  readonly total: PerformanceRow;
  readonly lines: Performance['lines'];
  /** Names the period of `total`, where it is shorter than that of the lines. */
  readonly period: string;
}

export function Totals({ total, lines, period }: TotalsProps): ReactNode {
  const { count, unknown, perSecond } = total;
  const duration = (name: string, field: 'p50Ms' | 'p95Ms'): ReactNode => {
    const usualMs = exceededUsualOf(total, field);
    return (
      <Figure
        name={name}
        value={durationTextOf(total[field])}
        tone={usualMs === undefined ? undefined : 'doubt'}
        note={usualMs !== undefined && `usually ${formatMs(usualMs)}`}
      >
        <Sparkline values={lines[field]} label={`${name} over time`} topMin={2} />
      </Figure>
    );
  };
  const failing = lines.failedShare.map(() => 1);
  return (
    <>
      <Figure name="Rate" value={formatWorkRate(perSecond)} note={period}>
        <Sparkline values={lines.perSecond} label="Rate over time" />
      </Figure>
      <Figure name="Failed" value={failedTextOf(total)} tone={failedToneOf(total)}>
        <Sparkline values={lines.failedShare} failedShares={failing} label="Failures over time" topMin={0.05} />
      </Figure>
      {unknown ? (
        <Figure name="Unknown outcome" value={formatFailedShare({ count, failed: unknown })}>
          <Sparkline values={lines.unknownShare ?? []} label="Unknown outcomes over time" topMin={0.05} />
        </Figure>
      ) : null}
      {duration('Median', 'p50Ms')}
      {duration('p95', 'p95Ms')}
    </>
  );
}
