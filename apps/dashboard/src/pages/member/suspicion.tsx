/** How suspicion grows with silence, and where the member is on the way. */
import type { Why } from '@muster/contracts';
import { isVerdictAgreed, formatDuration, formatSeconds } from '@muster/explain';
import type { ReactNode } from 'react';
import { Section } from '../../parts/page.js';
import { curveOf } from './curve.js';
import styles from './suspicion.module.css';

/** Minimum room for an axis label, in percent of the chart's width. */
const LABEL_WIDTH = 16;

export function Suspicion({ why }: { readonly why: Why }): ReactNode {
  const { status, now, lastVerdict } = why;
  // A member that is DOWN or LEFT has no deadlines.
  if (now === null || status === 'DOWN' || status === 'LEFT') return null;
  const curve = curveOf(now, isVerdictAgreed(why) ? (lastVerdict?.evidence.phiTrace ?? []) : []);
  if (curve === null) return null;
  // A member that still accepts connections is alive, so the DOWN deadline for silence does not apply.
  const isThere = now.class === 'stalled' || now.class === 'hung';
  const { silenceMs, suspectAfterMs, givenUpAfterMs } = now;
  const isLate = silenceMs >= suspectAfterMs;
  const marks = [0, curve.suspectX, ...(isThere ? [] : [curve.givenUpX])];
  const hasRoom = marks.every((x) => Math.abs(curve.now.x - x) > LABEL_WIDTH);
  const label = `No heartbeat for ${formatDuration(silenceMs)}. Suspected after ${formatDuration(suspectAfterMs)}${isThere ? '' : `, down after ${formatDuration(givenUpAfterMs)}`}.`;
  return (
    <Section title="Time without a heartbeat">
      <div className={styles.chart} role="img" aria-label={label}>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path className={styles.limit} d={`M${curve.suspectX} 0V100${isThere ? '' : `M${curve.givenUpX} 0V100`}`} />
          <path className={styles.under} d={`${curve.path}V100H0Z`} />
          <path className={styles.curve} d={curve.path} />
        </svg>
        <i className={isLate ? styles.late : styles.dot} style={{ left: `${curve.now.x}%`, top: `${curve.now.y}%` }} />
      </div>
      <div className={styles.axis} aria-hidden="true">
        <span>0</span>
        <span style={{ left: `${curve.suspectX}%` }}>
          suspected
          <br />
          {formatDuration(suspectAfterMs)}
        </span>
        {isThere ? null : (
          <span style={{ left: `${curve.givenUpX}%` }}>
            down
            <br />
            {formatSeconds(givenUpAfterMs)}
          </span>
        )}
        {hasRoom ? (
          <span className={styles.now} style={{ right: `${100 - curve.now.x}%` }}>
            now
            <br />
            {formatSeconds(silenceMs)}
          </span>
        ) : null}
      </div>
    </Section>
  );
}
