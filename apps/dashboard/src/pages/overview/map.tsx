/**
 * Every member as one shape: services down, zones across. One stop for the Tab key; arrows walk by position, Enter opens.
 */
import { briefly, formatNumber, type State, stateOf } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import {
  type CSSProperties,
  type KeyboardEvent,
  memo,
  type MouseEvent,
  type ReactNode,
  type SyntheticEvent,
  useMemo,
  useRef,
  useState,
} from 'react';
import { useLocation } from 'wouter';
import { type Filter, matches } from '../../data/filter.js';
import { useMember, useMembers, useNow, useTakers } from '../../data/hooks.js';
import { Hidden } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { PAGE } from '../../paths.js';
import { isSame } from '../members/order.js';
import { type Grid, gridOf, type Share } from './grid.js';
import styles from './map.module.css';
import { walk } from './walk.js';

const tileAt = (target: EventTarget): HTMLAnchorElement | null =>
  target instanceof Element ? target.closest('a[data-node]') : null;

interface MemberMapProps {
  /** Null: all. */
  readonly filter: Filter | null;
  /** Services that are left out. */
  readonly hidden: readonly string[] | null;
}

export const MemberMap = memo(function MemberMap({ filter, hidden }: MemberMapProps): ReactNode {
  const members = useMembers();
  const takers = useTakers();
  const grid = useMemo(
    () =>
      gridOf(
        members.filter(({ service }) => !hidden?.includes(service)),
        takers,
      ),
    [members, hidden, takers],
  );
  const kept = useMemo(
    () => (filter === null ? null : new Set(members.filter((one) => matches(filter, one)).map(({ nodeId }) => nodeId))),
    [filter, members],
  );
  const [, go] = useLocation();
  const [tip, setTip] = useState<Tipped | null>(null);
  const table = useRef<HTMLTableElement>(null);
  const show = ({ target }: SyntheticEvent): void => {
    const tile = tileAt(target);
    const { left, bottom } = tile?.getBoundingClientRect() ?? {};
    setTip(
      tile === null || left === undefined || bottom === undefined
        ? null
        : { nodeId: tile.dataset.node ?? '', left, bottom },
    );
  };
  const open = (event: MouseEvent): void => {
    const tile = tileAt(event.target);
    if (tile === null || event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    go(`/members/${encodeURIComponent(tile.dataset.node ?? '')}`);
  };
  const move = (event: KeyboardEvent): void => {
    const tile = tileAt(event.target);
    if (tile !== null && table.current !== null && walk(table.current, tile, event.key)) event.preventDefault();
    if (event.key === 'Escape') setTip(null);
  };
  return (
    <>
      <table
        ref={table}
        className={`${styles.map} ${styles[grid.size]}`}
        onClick={open}
        onKeyDown={move}
        onMouseOver={show}
        onMouseLeave={() => setTip(null)}
        onFocus={show}
        onBlur={() => setTip(null)}
      >
        <Head grid={grid} />
        <Body grid={grid} kept={kept} />
      </table>
      {tip === null ? null : <Tip {...tip} />}
    </>
  );
});

interface BodyProps {
  readonly grid: Grid;
  /** Names of the members that a filter keeps; null without one. */
  readonly kept: ReadonlySet<string> | null;
}

const Body = memo(function Body({ grid, kept }: BodyProps): ReactNode {
  return (
    <tbody>
      {grid.rows.map((row, at) => (
        <tr key={row.name}>
          <th scope="row">
            <span className={styles.service}>
              <span className={styles.name}>{row.name}</span>
              <small>{formatShare(row)}</small>
            </span>
          </th>
          {row.cells.map((cell, column) => (
            <td key={grid.zones[column]?.name}>
              <Tiles
                nodeIds={cell}
                isNamed={grid.size === 'named'}
                isFirst={at === 0 && row.cells.findIndex(({ length }) => length > 0) === column}
                kept={kept}
              />
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  );
});

interface TilesProps extends Pick<TileProps, 'isNamed' | 'isFirst'>, Pick<BodyProps, 'kept'> {
  readonly nodeIds: readonly string[];
}

/** Rendered again only when members come or go: each tile follows the state of its own member. */
const Tiles = memo(
  function Tiles({ nodeIds, isNamed, isFirst, kept }: TilesProps): ReactNode {
    return (
      <div className={styles.tiles}>
        {nodeIds.map((nodeId, at) => (
          <Tile
            key={nodeId}
            nodeId={nodeId}
            isNamed={isNamed}
            isFirst={isFirst && at === 0}
            isOff={kept !== null && !kept.has(nodeId)}
          />
        ))}
      </div>
    );
  },
  (a, b) => isSame(a.nodeIds, b.nodeIds) && a.isNamed === b.isNamed && a.isFirst === b.isFirst && a.kept === b.kept,
);

const Head = ({ grid }: { readonly grid: Grid }): ReactNode => (
  <thead>
    <tr>
      <th
        scope="col"
        style={{ '--name': `${Math.max(0, ...grid.rows.map(({ name }) => name.length))}ch` } as CSSProperties}
      >
        <Hidden>Service, and how many of its members are </Hidden>
        <span className={styles.share}>in use</span>
      </th>
      {grid.zones.map((zone) => (
        <th key={zone.name} scope="col">
          <span className={styles.zone}>
            <span>
              <b>{zone.name === 'default' && grid.zones.length === 1 ? 'All zones' : zone.name}</b>{' '}
              <span className={styles.share}>{formatShare(zone)}</span>
            </span>
            {grid.size === 'named' ? <span className={styles.share}>health</span> : null}
          </span>
        </th>
      ))}
    </tr>
  </thead>
);

/** `38 of 40`, or `40` while all of them take requests. */
const formatShare = ({ serving, total }: Share): string =>
  serving === total ? formatNumber(total) : `${formatNumber(serving)} of ${formatNumber(total)}`;

interface TileProps {
  readonly nodeId: string;
  readonly isNamed: boolean;
  /** The Tab key comes here first. */
  readonly isFirst: boolean;
  readonly isOff: boolean;
}

const hasScore = (state: State): boolean => !['down', 'left', 'unknown'].includes(state);

const Tile = memo(function Tile({ nodeId, isNamed, isFirst, isOff }: TileProps): ReactNode {
  const member = useMember(nodeId);
  if (member === undefined) return null;
  const state = stateOf(member);
  const score = hasScore(state) ? String(member.healthScore) : state;
  const className = isOff ? (isInRotation(member) ? styles.off : styles.faint) : undefined;
  const place = {
    href: `${PAGE}/members/${encodeURIComponent(nodeId)}`,
    'data-node': nodeId,
    tabIndex: isFirst ? 0 : -1,
    className,
  };
  return isNamed ? (
    <a {...place}>
      <Shape state={state} label={state} />
      <span className={styles.node}>{nodeId}</span>
      <em>{score}</em>
    </a>
  ) : (
    <a {...place} aria-label={`${nodeId}, ${state}${score === state ? '' : `, score ${score}`}`}>
      <Shape state={state} />
    </a>
  );
});

interface Tipped {
  readonly nodeId: string;
  readonly left: number;
  readonly bottom: number;
}
const TIP_WIDTH = 320;

function Tip({ nodeId, left, bottom }: Tipped): ReactNode {
  const member = useMember(nodeId);
  const nowUnixMs = useNow();
  if (member === undefined) return null;
  const state = stateOf(member);
  return (
    <div
      className={styles.tip}
      aria-hidden="true"
      style={{ left: Math.max(8, Math.min(left, innerWidth - TIP_WIDTH - 12)), top: bottom + 8 }}
    >
      <b>{nodeId}</b> · {state}
      {hasScore(state) ? ` · health score ${member.healthScore}` : ''}
      <small>{briefly(member, nowUnixMs)}</small>
    </div>
  );
}
