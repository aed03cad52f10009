/** The topology as boxes and lines. Pointing at a box brings out its lines. */
import { formatCount } from '@muster/explain';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Link } from 'wouter';
import { Shape } from '../../parts/shape.js';
import type { Box, Graph, Line } from './graph.js';
import type { Layout } from './layout.js';
import styles from './page.module.css';

const LEGEND: readonly (readonly [Line['kind'], string])[] = [
  ['call', 'recent calls'],
  ['failing', 'calls that fail or are slow'],
  ['possible', 'a route without requests, or a declared call'],
  ['read', 'records from a topic, which shows the state of its worst group'],
];

/** A picture that would have to shrink further scrolls instead. */
const SCALE_MIN = 0.85;

const ARROWS = ['arrow', 'failing-arrow'].map((id) => (
  <marker
    key={id}
    id={id}
    markerUnits="userSpaceOnUse"
    viewBox="0 0 8 8"
    refX="8"
    refY="4"
    markerWidth="9"
    markerHeight="9"
    orient="auto-start-reverse"
  >
    <path d="M0 0 8 4 0 8z" />
  </marker>
));

interface PictureProps {
  readonly graph: Graph;
  readonly layout: Layout<Line>;
  /** A picture that is too wide for the screen is scrolled to this box. */
  readonly worstId: string | undefined;
}

export function Picture({ graph, layout, worstId }: PictureProps): ReactNode {
  const [pointed, setPointed] = useState<string | null>(null);
  const { width, height, places, lines } = layout;
  const apartCount = graph.boxes.size - places.size;
  const frame = useRef<HTMLDivElement>(null);
  const worstX = places.get(worstId ?? '')?.x;
  const worstShare = worstX === undefined ? undefined : (worstX + layout.box.width / 2) / width;
  useEffect(() => {
    const { current } = frame;
    if (current && worstShare !== undefined)
      current.scrollLeft = worstShare * current.scrollWidth - current.clientWidth / 2;
  }, [worstShare]);
  return (
    <figure className={styles.picture}>
      <div ref={frame}>
        <svg
          width={width}
          height={height}
          viewBox={`0 0 ${width} ${height}`}
          style={{ minWidth: SCALE_MIN * width }}
          role="group"
          aria-label="Calls and topics"
        >
          {ARROWS}
          {lines.map(({ edge: { from, to, kind }, path, isBack }) => (
            <path
              key={`${from}>${to}`}
              d={path}
              className={styles[kind]}
              opacity={pointed === null || pointed === from || pointed === to ? 1 : 0.15}
              {...{
                [isBack || kind === 'read' ? 'markerStart' : 'markerEnd']:
                  kind === 'failing' ? 'url(#failing-arrow)' : 'url(#arrow)',
              }}
            />
          ))}
          {[...places].map(([id, place]) => (
            <foreignObject
              key={id}
              {...place}
              {...layout.box}
              onMouseEnter={() => setPointed(id)}
              onMouseLeave={() => setPointed(null)}
              onFocus={() => setPointed(id)}
              onBlur={() => setPointed(null)}
            >
              <BoxLink {...graph.boxes.get(id)!} />
            </foreignObject>
          ))}
        </svg>
      </div>
      <figcaption>
        {LEGEND.filter(([kind]) => graph.lines.some((line) => line.kind === kind)).map(([kind, label]) => (
          <span key={kind}>
            <svg width="28" height="8" aria-hidden="true">
              <path d="M0 4H28" className={styles[kind]} />
            </svg>{' '}
            {label}
          </span>
        ))}
        {apartCount === 0 ? null : <span>Only in the list: {formatCount(apartCount, 'service')} without a line.</span>}
      </figcaption>
    </figure>
  );
}

export const BoxLink = ({ kind, name, href, shape, note }: Box): ReactNode => (
  <Link href={href} className={`${styles.box} ${styles[kind]}`} title={`${name}: ${note}`}>
    <b>{name}</b>
    <small>
      {shape === null ? null : <Shape state={shape} />} {note}
    </small>
  </Link>
);
