/** The last hour in a strip: how many members were not well in each minute. */
import type { ClusterHistory } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import { memo, type ReactNode } from 'react';
import { useRead } from '../../data/reads.js';
import { formatMinute } from '../../parts/time.js';
import styles from './last-hour.module.css';

const HEIGHT = 32;
/** Minimum scale of the strip, so that one member is visible and a few do not fill it. */
const FULL_MIN = 5;

export const LastHour = memo(function LastHour(): ReactNode {
  const { value } = useRead<ClusterHistory>('/cluster/history?minutes=60', {
    subject: 'the last hour',
    everyMs: 20_000,
  });
  // Reserve the space while loading, to avoid a layout shift.
  if (value === undefined) return <div className={styles.place} />;
  const { fromUnixMs, stepMs, notWell, down } = value;
  const known = notWell.filter((count) => count !== null);
  const worst = Math.max(0, ...known);
  const full = Math.max(FULL_MIN, worst);
  const heightOf = (count: number): number => (count === 0 ? 2 : Math.round(6 + (count / full) * (HEIGHT - 6)));
  const latest = known.at(-1) ?? 0;
  return (
    <div className={styles.place}>
      <div
        className={styles.strip}
        role="img"
        aria-label={`Unhealthy members in the last hour: ${worst} at most, ${latest} now`}
      >
        {notWell.map((count, at) => {
          const minute = fromUnixMs + at * stepMs;
          const ofThem = down[at] ?? 0;
          const kind = count === null ? styles.unknown : count === 0 ? '' : ofThem > 0 ? styles.down : styles.bad;
          const label =
            count === null
              ? 'unknown'
              : `${formatCount(count, 'member')} unhealthy${ofThem > 0 ? `, ${ofThem} down` : ''}`;
          return (
            <span key={minute} title={`${formatMinute(minute)}: ${label}`}>
              <i className={kind} style={{ height: heightOf(count ?? 0) }} />
            </span>
          );
        })}
      </div>
    </div>
  );
});
