/** The member table. It renders only the rows in view, since there may be thousands. */
import { capital, happened, plain, stateOf, stateWord } from '@muster/explain';
import { memo, type ReactNode, type RefObject, useEffect, useRef } from 'react';
import { Link, useSearchParams } from 'wouter';
import { withParam } from '../../data/filter.js';
import { useMember } from '../../data/hooks.js';
import { serviceLink } from '../../data/links.js';
import type { Member } from '../../live/brief-message.js';
import { Badge } from '../../parts/badge.js';
import { Head } from '../../parts/table.js';
import { Ago } from '../../parts/time.js';
import { NARROW, useMedia } from '../../parts/use-media.js';
import { useWindow } from '../../parts/use-window.js';
import { sinceOf } from '../member/since.js';
import { MARK_WORDS } from '../member/state-labels.js';
import { type Column, type MarkedSince, type Sort, sortAfter } from './order.js';
import styles from './table.module.css';

/** As in the style sheet. Pixels. */
const ROW_PX = 41;
const NARROW_ROW_PX = 77;

const HEADS: readonly (readonly [Column, string])[] = [
  ['name', 'Member'],
  ['state', 'State'],
  ['service', 'Service'],
  ['zone', 'Zone'],

  ['score', 'Score'],
  ['since', 'Since'],
];

export interface MemberTableProps {
  readonly nodeIds: readonly string[];
  readonly sort: Sort;
  readonly marked: MarkedSince;
  /** Null: nothing can be picked. */
  readonly picked: ReadonlySet<string> | null;
  readonly onPick: (nodeIds: readonly string[], isPicked: boolean) => void;
  /** True while somebody reads the rows. */
  readonly onHold: (isHeld: boolean) => void;
}

export function MemberTable({ nodeIds, sort, marked, picked, onPick, onHold }: MemberTableProps): ReactNode {
  const body = useRef<HTMLTableSectionElement>(null);
  const isNarrow = useMedia(NARROW);
  const rowPx = isNarrow ? NARROW_ROW_PX : ROW_PX;
  const { first: firstInView, end } = useWindow(body, nodeIds.length, rowPx);
  // On a phone a row grows with its reason. The height of the rows above the view is then unknown, so they stay.
  const first = isNarrow ? 0 : firstInView;
  useReading(body, onHold);
  const [, setParams] = useSearchParams();
  const sortBy = (column: Column): void =>
    setParams((before) => withParam(before, 'sort', sortAfter(sort, column)), { replace: true });
  const isAllPicked = picked !== null && nodeIds.length > 0 && nodeIds.every((nodeId) => picked.has(nodeId));
  return (
    <table className={styles.table} aria-rowcount={nodeIds.length + 1}>
      <thead>
        <tr aria-rowindex={1}>
          {picked === null ? null : (
            <th className={styles.pick} scope="col">
              <label>
                <input
                  type="checkbox"
                  aria-label="Pick all in this list"
                  checked={isAllPicked}
                  onChange={({ target }) => onPick(nodeIds, target.checked)}
                />
              </label>
            </th>
          )}
          {HEADS.map(([column, name]) => (
            <Head
              key={column}
              name={name}
              className={styles[column]}
              direction={sort.by !== column ? undefined : sort.isReversed ? 'descending' : 'ascending'}
              onSort={() => sortBy(column)}
            />
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        <Space rows={first} rowPx={rowPx} />
        {nodeIds.slice(first, end).map((nodeId, at) => (
          <Row
            key={nodeId}
            nodeId={nodeId}
            at={first + at}
            markedAtUnixMs={marked[nodeId]}
            isPicked={picked?.has(nodeId) ?? null}
            onPick={onPick}
          />
        ))}
        <Space rows={nodeIds.length - end} rowPx={rowPx} />
      </tbody>
    </table>
  );
}

const Space = ({ rows, rowPx }: { readonly rows: number; readonly rowPx: number }): ReactNode =>
  rows <= 0 ? null : (
    <tr aria-hidden="true" className={styles.space} style={{ height: rows * rowPx }}>
      <td />
    </tr>
  );

/** The user counts as reading while the rows are hovered, focused or scrolled into. */
function useReading(body: RefObject<HTMLElement | null>, onHold: (isHeld: boolean) => void): void {
  useEffect(() => {
    const rows = body.current;
    if (rows === null) return undefined;
    const measure = (): void => onHold(rows.matches(':hover, :focus-within') || rows.getBoundingClientRect().top < 0);
    const events = ['mouseenter', 'mouseleave', 'focusin', 'focusout'] as const;
    // Deferred until the focus has moved.
    const soon = (): void => void setTimeout(measure);
    for (const event of events) rows.addEventListener(event, soon);
    addEventListener('scroll', measure, { passive: true });
    return () => {
      for (const event of events) rows.removeEventListener(event, soon);
      removeEventListener('scroll', measure);
    };
  }, [body, onHold]);
}

interface RowProps {
  readonly markedAtUnixMs: number | undefined;
  readonly nodeId: string;
  readonly at: number;
  readonly isPicked: boolean | null;
  readonly onPick: MemberTableProps['onPick'];
}

const Row = memo(function Row({ nodeId, at, markedAtUnixMs, isPicked, onPick }: RowProps): ReactNode {
  const member = useMember(nodeId);
  if (member === undefined)
    return (
      <tr aria-rowindex={at + 2} className={styles.gone}>
        <td colSpan={HEADS.length + (isPicked === null ? 0 : 1)}>{nodeId} was forgotten.</td>
      </tr>
    );
  const sinceUnixMs = markedAtUnixMs ?? sinceOf(member, undefined);
  return (
    <tr aria-rowindex={at + 2}>
      {isPicked === null ? null : (
        <td className={styles.pick}>
          <label>
            <input
              type="checkbox"
              aria-label={`Pick ${nodeId}`}
              checked={isPicked}
              onChange={({ target }) => onPick([nodeId], target.checked)}
            />
          </label>
        </td>
      )}
      <th className={styles.name} scope="row">
        <Link href={`/members/${encodeURIComponent(nodeId)}`}>{nodeId}</Link>
      </th>
      <td className={styles.state}>
        <State member={member} />
      </td>
      <td className={styles.service}>
        <Link href={serviceLink(member.service)}>{member.service}</Link>
      </td>
      <td className={styles.zone}>{member.zone}</td>

      <td className={styles.score}>
        {member.status === 'DOWN' || member.status === 'LEFT' ? '–' : member.healthScore}
      </td>
      <td className={styles.since}>{sinceUnixMs === undefined ? '–' : <Ago unixMs={sinceUnixMs} />}</td>
    </tr>
  );
});

/** A badge for the state and for each mark, then the reason in a few words. The member's page has the whole of it. */
function State({ member }: { readonly member: Member }): ReactNode {
  const { marks, status, excluded } = member;
  const unmarked = { ...member, marks: [] };
  const state = stateOf(unmarked);
  const isCalm = state === 'healthy' || state === 'unknown';
  const reason = excluded?.detail ?? (isCalm ? '' : happened({ ...member, from: null, to: status }));
  return (
    <div>
      {(state !== 'healthy' || marks.length === 0) && <Badge of={[state, stateWord(unmarked)]} />}
      {marks.map((mark) => (
        <Badge key={mark} of={['out of rotation', MARK_WORDS[mark]]} />
      ))}
      {reason !== '' && <small>{capital(plain(reason))}</small>}
    </div>
  );
}
