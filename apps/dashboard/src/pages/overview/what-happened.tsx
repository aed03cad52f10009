/** The latest changes, updated live. */
import { memo, type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { useLiveChanges } from '../../data/hooks.js';
import { usePast } from '../../data/past.js';
import { Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { Moment } from '../../parts/time.js';
import { eventRowsOf } from './event-rows.js';
import styles from './what-happened.module.css';

const ROWS = 6;
/** Number of events to fetch. One row may combine many. */
const PAST = 60;

export const WhatHappened = memo(function WhatHappened(): ReactNode {
  const live = useLiveChanges();
  const { events, hasMore } = usePast({}, PAST, 0);
  const rows = useMemo(() => eventRowsOf(live, events ?? [], hasMore).slice(0, ROWS), [live, events, hasMore]);
  if (rows.length === 0) return null;
  return (
    <Section title="Member events" more={<Link href="/events">All events</Link>}>
      <ol className={styles.rows}>
        {rows.map(({ key, atUnixMs, state, name, nodeId, text }) => (
          <li key={key}>
            <Moment unixMs={atUnixMs} />
            <Shape state={state} label={state} />
            <span className={styles.what}>
              {nodeId === null ? <b>{name}</b> : <Link href={`/members/${encodeURIComponent(nodeId)}`}>{name}</Link>}
              <small>{text}</small>
            </span>
          </li>
        ))}
      </ol>
    </Section>
  );
});
