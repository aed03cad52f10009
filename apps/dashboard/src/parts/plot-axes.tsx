/** The labelled axes of a plot. */
import { Fragment, type ReactNode } from 'react';
import { timeTicksOf } from './ticks.js';
import { formatClock, formatDay, formatMinute } from './time.js';
import { heightOf, type Plot } from './trend-plots.js';
import styles from './trends.module.css';

export function ValueAxis({ plot, ticks }: { readonly plot: Plot; readonly ticks: readonly number[] }): ReactNode {
  const { format, formatTop = format } = plot;
  return ticks.map((value) => {
    const bottom = `${100 * heightOf(plot, value, ticks.at(-1) ?? 1)}%`;
    return (
      <Fragment key={value}>
        <span className={styles.gridline} style={{ bottom }} />
        <small style={{ bottom }}>{value === 0 ? 0 : formatTop(value)}</small>
      </Fragment>
    );
  });
}

export function TimeAxis({
  fromUnixMs,
  untilUnixMs,
}: Readonly<Record<'fromUnixMs' | 'untilUnixMs', number>>): ReactNode {
  const ticks = timeTicksOf(fromUnixMs, untilUnixMs, -60_000 * new Date(untilUnixMs).getTimezoneOffset());
  const hasSeconds = ticks.some((unixMs) => unixMs % 60_000 !== 0);
  const labelOf = (unixMs: number): string =>
    hasSeconds ? formatClock(unixMs) : formatMinute(unixMs).replace('00:00', formatDay(unixMs));
  return (
    <p className={styles.axis} aria-hidden="true">
      {ticks.map((unixMs) => {
        const share = (unixMs - fromUnixMs) / (untilUnixMs - fromUnixMs);
        // Moved inwards, a label with seconds would touch its neighbour on a phone.
        if (hasSeconds && share > 0.93) return null;
        return (
          <span key={unixMs} style={{ left: `${100 * share}%` }}>
            {/* A label at the right edge moves inwards, so that it does not widen the page. */}
            <span className={share > 0.93 ? styles.last : undefined}>{labelOf(unixMs)}</span>
          </span>
        );
      })}
    </p>
  );
}
