/** Detailed facts, collapsed by default. */
import type { Why } from '@muster/contracts';
import {
  formatDamping,
  formatDeadlines,
  formatDoubled,
  formatLane,
  formatObserver,
  formatReason,
  formatRhythm,
  formatUnreached,
  reasonOf,
} from '@muster/explain';
import type { ReactNode } from 'react';
import { nowUnixMs } from '../../data/clock.js';
import { Disclosure } from '../../parts/page.js';
import { atGateway } from '../../paths.js';
import styles from './details.module.css';

export function Details({ why, path }: { readonly why: Why; readonly path: string }): ReactNode {
  const { now, doubled = null, brake, status, index, term, damping } = why;
  const facts: readonly (readonly [string, string])[] = [
    ['Agreed', `${status}: ${formatReason(reasonOf(why))} (entry ${index}, term ${term})`],
    ...(doubled === null ? [] : [['Node id', formatDoubled(doubled, nowUnixMs())] as const]),
    ...(now === null
      ? []
      : ([
          ['Deadlines', formatDeadlines(now)],
          ['Heartbeats', formatRhythm(now)],
          ['Connection', formatLane(now)],
          ['Requests', formatUnreached(now).join('; ')],
        ] as const)),
    ['Observer', formatObserver(why)],
    ['Brake', brake === '' ? '' : `not marked down for missing heartbeats alone: ${brake}`],
    ['Failures', formatDamping(damping)],
  ];
  return (
    <Disclosure title="Details">
      <div className={styles.details}>
        <dl>
          {facts
            .filter(([, value]) => value !== '')
            .map(([name, value]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ))}
        </dl>
        <a href={atGateway(`${path}/why`)} target="_blank" rel="noreferrer">
          As JSON
        </a>
      </div>
    </Disclosure>
  );
}
