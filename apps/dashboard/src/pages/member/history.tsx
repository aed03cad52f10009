/** What happened to one member, newest first. */
import { type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { eventRowsOf } from '../overview/event-rows.js';
import { usePast } from '../../data/past.js';
import type { Member } from '../../live/brief-message.js';
import { LogsLink } from '../../parts/logs-link.js';
import { Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { Moment, formatClock } from '../../parts/time.js';
import styles from './history.module.css';

const ROWS = 8;

export function History({ member }: { readonly member: Member }): ReactNode {
  const { nodeId, index } = member;
  // Passing `index` reloads the events whenever this member changes.
  const { events } = usePast({ nodeId }, ROWS, index);
  const rows = useMemo(() => eventRowsOf([], events ?? [], false).slice(0, ROWS), [events]);
  if (rows.length === 0) return null;
  return (
    <Section
      title="Its events"
      more={
        <span>
          <Link href={`/history?member=${encodeURIComponent(nodeId)}`}>Its history</Link> ·{' '}
          <Link href={`/events?nodeId=${encodeURIComponent(nodeId)}`}>All its events</Link>
        </span>
      }
    >
      <ol className={styles.rows}>
        {rows.map(({ key, atUnixMs, state, text }) => (
          <li key={key}>
            <Moment unixMs={atUnixMs} />
            <Shape state={state} label={state} />
            <span>{text}</span>
            <LogsLink
              to={{ nodeId, aroundUnixMs: atUnixMs }}
              needs={{ nodeId }}
              aria-label={`Logs around ${formatClock(atUnixMs)}`}
            >
              Logs
            </LogsLink>
          </li>
        ))}
      </ol>
    </Section>
  );
}
