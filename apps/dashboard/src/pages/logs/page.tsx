/** Searches the stored log records, and follows new ones. */
import { formatNames } from '@muster/explain';
import { type ReactNode, useCallback, useEffect, useRef } from 'react';
import { Link, useSearchParams } from 'wouter';
import { withParam } from '../../data/filter.js';
import { useMember } from '../../data/hooks.js';
import { logsLink } from '../../data/links.js';
import { Button } from '../../parts/button.js';
import { Page } from '../../parts/page.js';
import { formatFull } from '../../parts/time.js';
import { Filters } from './filters.js';
import styles from './page.module.css';
import { Histogram } from './histogram.js';
import { timeOf, withTime } from './range.js';
import { filterOf, TAIL_ROWS_MAX } from './records.js';
import { Row } from './row.js';
import { absenceOf, areFar, formatFault, titleOf } from './texts.js';
import { type Found, useRecords } from './use-records.js';

export function LogsPage(): ReactNode {
  const [params, setParams] = useSearchParams();
  const filter = filterOf(params);
  const { aroundUnixMs, range, isLive, isTimeInvalid } = timeOf(params);
  const found = useRecords(filter, aroundUnixMs, range, isLive);
  const { rows, fault, asking, lacking, search } = found;
  const pause = useCallback(() => setParams((before) => withParam(before, 'live', ''), { replace: true }), [setParams]);
  const follow = (): void =>
    setParams((before) => withTime(before, { live: '1' }), { replace: !params.has('around') && !params.has('from') });
  const isDone = asking === 'no' && fault === null;
  const isEmpty = isDone && rows.length === 0 && found.newerUnixMs === null && lacking.length === 0;
  const isFar = isDone && areFar(rows, aroundUnixMs);
  const absence = isEmpty && absenceOf(new URLSearchParams(filter), Object.keys(range).length > 0);
  return (
    <Page
      title={titleOf(new URLSearchParams(filter))}
      headline={fault !== null && rows.length === 0 ? 'The logs cannot be read.' : absence}
      rest={isFar ? 'No record is within five minutes of that time.' : ''}
      actions={
        <>
          {isLive ? null : <Button onClick={() => search.first()}>Refresh</Button>}
          <Button kind="main" onClick={isLive ? pause : follow}>
            {isLive ? 'Pause' : 'Follow live'}
          </Button>
        </>
      }
    >
      <Filters rows={rows} />
      {rows.length > 0 && <Histogram {...{ filter, range, aroundUnixMs, found, isLive }} />}
      <Notes found={found} isLive={isLive} isTimeInvalid={isTimeInvalid} />
      {isEmpty || isFar ? <Elsewhere aroundUnixMs={aroundUnixMs} /> : null}
      {isEmpty ? null : <List found={found} aroundUnixMs={aroundUnixMs} onRead={isLive ? pause : undefined} />}
    </Page>
  );
}

interface NotesProps {
  readonly found: Found;
  readonly isLive: boolean;
  readonly isTimeInvalid: boolean;
}

function Notes({ found, isLive, isTimeInvalid }: NotesProps): ReactNode {
  const { rows, fault, asking, lacking, trouble, isPaused } = found;
  return (
    <div className={styles.notes} role="status">
      {isLive ? (
        <p className={trouble === '' ? undefined : styles.warn}>
          {trouble || `Live. The newest ${TAIL_ROWS_MAX} records are kept; opening one pauses.`}
        </p>
      ) : null}
      {isPaused ? <p>Paused. New records are not shown.</p> : null}
      {asking === 'slow' ? <p>Still searching. A service, a source or a level makes it faster.</p> : null}
      {asking === 'yes' && rows.length === 0 ? <p>Searching…</p> : null}
      {isTimeInvalid ? (
        <p className={styles.warn}>The address names a time that is not valid, and that is ignored.</p>
      ) : null}
      {lacking.length === 0 ? null : (
        <p className={styles.warn}>
          Records may be missing: no complete answer came from the databases {formatNames(lacking)}.
        </p>
      )}
      {fault === null || (isLive && trouble.startsWith(formatFault(fault))) ? null : (
        <p className={styles.error}>{formatFault(fault)}</p>
      )}
    </div>
  );
}

/** Where else to look, and how records get here. */
function Elsewhere({ aroundUnixMs }: { readonly aroundUnixMs: number | null }): ReactNode {
  const [params] = useSearchParams();
  const nodeId = params.get('member') ?? '';
  const known = useMember(nodeId)?.service;
  const service = params.get('service') || known;
  const at = { aroundUnixMs: aroundUnixMs ?? undefined };
  const when = aroundUnixMs === null ? '' : ' around that time';
  return (
    <div className={styles.elsewhere}>
      {nodeId === '' || service === undefined ? null : (
        <Link href={logsLink({ service, ...at })}>
          Records of the service {service}
          {when}
        </Link>
      )}
      {filterOf(params) === '' ? null : <Link href={logsLink(at)}>All records{when}</Link>}
      <p>
        Agents send no logs. Records get here through a producer: by <code>POST /api/logs</code> at this gateway, by
        OTLP, by syslog, or from a file. A record belongs to a member if its <code>source</code> is the member’s name.
      </p>
    </div>
  );
}

interface ListProps {
  readonly found: Found;
  readonly aroundUnixMs: number | null;
  /** Called when somebody opens a record or asks for older ones. */
  readonly onRead: (() => void) | undefined;
}

function List({ found, aroundUnixMs, onRead }: ListProps): ReactNode {
  const { rows, older, newerUnixMs, asking, fault, search } = found;
  const isAsking = asking !== 'no';
  const sought = useSearchParams()[0].get('q')?.trim() ?? '';
  const mark = useRef<HTMLLIElement>(null);
  const scrolledFor = useRef<unknown>(null);
  useEffect(() => {
    if (isAsking || scrolledFor.current === search) return;
    scrolledFor.current = search;
    mark.current?.scrollIntoView({ block: 'nearest' });
  }, [search, isAsking]);
  const items = rows.map((record) => <Row key={record.id} record={record} sought={sought} onOpen={onRead} />);
  if (aroundUnixMs !== null && (rows.length > 0 || newerUnixMs !== null)) {
    const afterCount = rows.filter(({ time }) => Date.parse(time) > aroundUnixMs).length;
    items.splice(
      afterCount,
      0,
      <li key="mark" ref={mark} className={styles.mark} aria-current="time">
        {formatFull(aroundUnixMs)}
      </li>,
    );
  }
  return (
    <>
      {newerUnixMs === null ? null : (
        <p>
          <Button onClick={() => search.newer()} disabled={isAsking}>
            Newer records
          </Button>
        </p>
      )}
      <ol className={styles.rows}>{items}</ol>
      <p className={styles.end}>
        {older === null ? (
          !isAsking && fault === null && 'Nothing older was found.'
        ) : (
          <Button
            disabled={isAsking}
            onClick={() => {
              onRead?.();
              search.older();
            }}
          >
            Older records
          </Button>
        )}
      </p>
    </>
  );
}
