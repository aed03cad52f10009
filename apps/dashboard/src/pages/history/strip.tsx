/** A period as a row of bars. Each condition has a height of its own, so colour is not needed. */
import type { Availability, Condition, Durations, Period } from '@muster/contracts';
import { availabilitySentence, shownCondition, formatDuration } from '@muster/explain';
import type { ReactNode } from 'react';
import { useLocation, useSearchParams } from 'wouter';
import { formatDayAndMinute } from '../../parts/time.js';
import { historyHref, iso } from './address.js';
import styles from './strip.module.css';

const LABELS: readonly (readonly [Condition, string])[] = [
  ['up', 'up'],
  ['down', 'down'],
  ['off', 'not in service'],
  ['unknown', 'unknown'],
];
/** A click on a bar shows its time, but at least this much. */
const ZOOM_MS_MIN = 60_000;

export function Strip({ of, period }: { readonly of: Availability; readonly period: Period }): ReactNode {
  const [params] = useSearchParams();
  const [, go] = useLocation();
  const stepMs = (period.toUnixMs - period.fromUnixMs) / of.steps.length;
  const zoom = (unixMs: number): void =>
    go(historyHref(params, { from: iso(unixMs), to: iso(unixMs + Math.max(stepMs, ZOOM_MS_MIN)) }));
  return (
    <div className={styles.strip} role="img" aria-label={availabilitySentence(of)}>
      {of.steps.map((step, at) => {
        const unixMs = period.fromUnixMs + at * stepMs;
        return (
          <i
            key={at}
            className={styles[shownCondition(step)]}
            onPointerEnter={({ currentTarget }) => (currentTarget.title = tipOf(step, unixMs))}
            onClick={() => zoom(unixMs)}
          />
        );
      })}
    </div>
  );
}

function tipOf(step: Durations, unixMs: number): string {
  const parts = LABELS.flatMap(([condition, label]) => {
    const ms = step[`${condition}Ms`];
    return ms === 0 ? [] : [`${formatDuration(ms)} ${label}`];
  });
  return `From ${formatDayAndMinute(unixMs)}: ${parts.join(', ')}`;
}

export const Axis = ({ fromUnixMs, toUnixMs }: Period): ReactNode => (
  <div className={styles.axis}>
    <span>{formatDayAndMinute(fromUnixMs)}</span> <span>{formatDayAndMinute(toUnixMs)}</span>
  </div>
);

export const Legend = (): ReactNode => (
  <p className={styles.legend}>
    {LABELS.map(([condition, label]) => (
      <span key={condition}>
        <i className={styles[condition]} />
        {condition === 'down' ? 'some downtime' : label}
      </span>
    ))}
    <span>Click a bar to zoom in.</span>
  </p>
);
