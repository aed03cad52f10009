/** Lists events in order, with related changes grouped. */
import { asSentence, formatCount, formatNames } from '@muster/explain';
import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { Link, useSearchParams } from 'wouter';
import { withParam } from '../../data/filter.js';
import { useEachSecond, useLiveChanges } from '../../data/hooks.js';
import { memberLink } from '../../data/links.js';
import { usePast } from '../../data/past.js';
import { Badge } from '../../parts/badge.js';
import { Button } from '../../parts/button.js';
import { Choice, ServiceAndZone } from '../../parts/choice.js';
import { LogsLink } from '../../parts/logs-link.js';
import { Page, Section } from '../../parts/page.js';

import { Moment, formatAge, formatClock } from '../../parts/time.js';
import { type EventRow, eventRowsOf } from '../overview/event-rows.js';
import styles from './page.module.css';
import { countNew, filterIn, servicesIn, STATES, withState } from './query.js';

const PAGE = 100;
/** Names shown in a collapsed row about several members. */
const NAMES_MAX = 4;
const STATE_NAMES = STATES.map(([word]) => word);

export function EventsPage(): ReactNode {
  const [params] = useSearchParams();
  const { state, ...filter } = filterIn(params);
  const [turn, setTurn] = useState(0);
  const { events, isAsking, hasMore, missing, more } = usePast(filter, PAGE, turn);
  const rows = useMemo(() => eventRowsOf([], withState(events ?? [], state), hasMore), [events, state, hasMore]);
  const services = useMemo(() => servicesIn(events ?? []), [events]);
  const changes = useLiveChanges();
  const fresh = events === undefined ? 0 : countNew(changes, { ...filter, state }, rows[0]?.index ?? 0);
  const isEmpty = events !== undefined && rows.length === 0;
  // New events wait behind a button so that no row moves, but an empty list has no row.
  const unlistedCount = isEmpty ? fresh : 0;
  useEffect(() => void (unlistedCount > 0 && setTurn((before) => before + 1)), [unlistedCount]);
  const empty = params.size > 0 ? `No ${hasMore ? 'recent ' : ''}events match.` : 'There are no events yet.';
  return (
    <Page
      title="Events"
      headline={isEmpty && fresh === 0 ? empty : events && <Headline newest={rows[0]} fresh={fresh} />}
    >
      <div className={styles.tools}>
        <Filters />
        <div role="status">
          {fresh === 0 ? null : (
            <Button kind="main" onClick={() => setTurn(turn + 1)}>
              ↑ {formatCount(fresh, 'new event')}
            </Button>
          )}
        </div>
      </div>
      {rows.length > 0 && (
        <Section title="Changes" isQuiet>
          <ol className={styles.rows}>
            {rows.map((row) => (
              <Row key={row.key} row={row} services={services} />
            ))}
          </ol>
        </Section>
      )}
      <div className={styles.end}>
        {hasMore ? (
          <Button onClick={more} disabled={isAsking}>
            Older events
          </Button>
        ) : missing !== '' ? (
          asSentence(missing)
        ) : rows.length > 0 ? (
          'There are no older events.'
        ) : null}
      </div>
    </Page>
  );
}

function Headline({ newest, fresh }: { readonly newest: EventRow | undefined; readonly fresh: number }): ReactNode {
  const atUnixMs = newest?.atUnixMs ?? 0;
  const age = useEachSecond((now) => formatAge(now - atUnixMs));
  if (fresh > 0) return `${formatCount(fresh, 'change is', 'changes are')} newer than this list.`;
  if (newest === undefined) return null;
  return `The last change was ${age} ago.`;
}

function Filters(): ReactNode {
  const [params, setParams] = useSearchParams();
  const nodeId = params.get('nodeId') ?? '';
  return (
    <form className={styles.filters} aria-label="Filter" onSubmit={(event) => event.preventDefault()}>
      <Choice name="status" all="All states" values={STATE_NAMES} />
      <ServiceAndZone />
      {nodeId === '' ? null : (
        <Button
          onClick={() => setParams((before) => withParam(before, 'nodeId', ''), { replace: true })}
          aria-label={`Show more than ${nodeId}`}
        >
          {nodeId} ✕
        </Button>
      )}
      {params.size === 0 ? null : (
        <Button onClick={() => setParams(new URLSearchParams(), { replace: true })}>Show all</Button>
      )}
    </form>
  );
}

function Row({ row, services }: { readonly row: EventRow; readonly services: ReadonlyMap<string, string> }): ReactNode {
  const { atUnixMs, state, name, nodeId, nodeIds, text } = row;
  const logsOf = (id: string | null): ReactNode => (
    <LogsLink
      className={styles.logs}
      to={{ nodeId: id ?? undefined, service: services.get(id ?? ''), aroundUnixMs: atUnixMs }}
      // Check for records once per service, not per member. The logs page links from a member to its service.
      needs={{
        service: services.get(id ?? ''),
        nodeId: id === null || services.has(id) ? undefined : id,
        aroundUnixMs: atUnixMs,
      }}
      aria-label={`Logs ${id === null ? '' : `of ${id} `}around ${formatClock(atUnixMs)}`}
    >
      Logs
    </LogsLink>
  );
  return (
    <li>
      <Moment unixMs={atUnixMs} className={styles.time} />
      <span className={styles.state}>
        <Badge of={[state, state]} />
      </span>
      {nodeId === null ? <b>{name}</b> : <Link href={memberLink(nodeId)}>{name}</Link>}
      <div className={styles.text}>
        {text}
        {nodeId !== null || nodeIds.length === 0 ? null : (
          <details>
            <summary>{formatNames(nodeIds, NAMES_MAX)}</summary>
            {nodeIds.map((id) => (
              <span key={id}>
                <Link href={memberLink(id)}>{id}</Link> {logsOf(id)}
              </span>
            ))}
          </details>
        )}
      </div>
      <span className={styles.last}>{logsOf(nodeId)}</span>
    </li>
  );
}
