/** How we know: what was found when, by whom, up to the decision. */
import type { Why } from '@muster/contracts';
import { doubtSentence, howWeKnow, formatNames } from '@muster/explain';
import type { ReactNode } from 'react';
import { nowUnixMs } from '../../data/clock.js';
import { Disclosure } from '../../parts/page.js';
import { Moment, formatClock, isToday } from '../../parts/time.js';
import styles from './known.module.css';

/** A member that is well needs no explanation, so its explanations stay closed. */
export const isCalm = ({ status, marks, doubt }: Why): boolean =>
  status === 'HEALTHY' && marks.length === 0 && doubt === '';

export function Known({ why }: { readonly why: Why }): ReactNode {
  const steps = howWeKnow(why, nowUnixMs());
  return (
    <Disclosure title="How we know" isOpen={!isCalm(why)}>
      {why.doubt === '' ? null : <p className={styles.doubt}>{doubtSentence(why)}</p>}
      <ol className={styles.steps}>
        {steps.map(({ atUnixMs, text, by, kind }, at) => (
          <li key={`${at} ${kind}`} className={styles[kind]}>
            {kind === 'now' ? (
              <span className={styles.time}>now</span>
            ) : !isToday(atUnixMs) ? (
              <Moment className={styles.time} unixMs={atUnixMs} />
            ) : (
              <time className={styles.time} dateTime={new Date(atUnixMs).toISOString()}>
                {formatClock(atUnixMs)}
                <small>.{Math.floor((atUnixMs % 1000) / 100)}</small>
              </time>
            )}
            <span className={styles.what}>
              {text}
              {by.length === 0 ? null : <small>seen by {formatNames(by, 4)}</small>}
            </span>
          </li>
        ))}
      </ol>
    </Disclosure>
  );
}
