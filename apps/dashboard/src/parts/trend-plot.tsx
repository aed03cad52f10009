/** One plot over time, with marks for events. Pointer, touch and arrow keys choose a step. */
import { STATES } from '@muster/explain';
import type { DOMAttributes, PointerEvent, ReactNode } from 'react';
import { Shape } from './shape.js';
import { formatClock } from './time.js';
import { type Mark, outlineOf, type Plot, roundTop, type Values } from './trend-plots.js';
import styles from './trends.module.css';

export interface TrendPlotProps {
  readonly plot: Plot;
  readonly marks: readonly Mark[];
  /** The steps to show, both included. */
  readonly first: number;
  readonly last: number;
  readonly timeOf: (step: number) => number;
  /** The chosen step, which the plots of a section share. */
  readonly cursor: number | null;
  readonly onCursor: (step: number | null) => void;
  /** It shows what is wrong, and is drawn larger. */
  readonly isLead: boolean;
}

const MOVES: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  PageDown: -6,
  PageUp: 6,
  Home: -999,
  End: 999,
};
/** Marks are merged into at most this many columns, so that their shapes do not overlap on a phone. */
const COLUMNS = 24;
const LISTED_MAX = 4;

export function TrendPlot({ plot, marks, first, last, timeOf, cursor, onCursor, isLead }: TrendPlotProps): ReactNode {
  const { title, format, formatTop = format } = plot;
  const count = last - first + 1;
  const values = Array.from({ length: count }, (_, at) => plot.values[first + at] ?? null);
  const top = roundTop(Math.max(plot.topMin, ...values.map(Number)));
  const { line, area } = outlineOf(values, top);
  // The last step may not have its first reading yet.
  const step = cursor ?? (values.at(-1) === null ? last - 1 : last);
  const value = values[step - first] ?? null;
  const reading = readingOf(plot, step);
  const summary = summaryOf(plot, values, (at) => timeOf(first + at));
  const leftOf = (at: number): string => `${((at - first + 0.5) / count) * 100}%`;
  const columnOf = (at: number): number => Math.floor(at / Math.ceil(count / COLUMNS));
  const columns = Map.groupBy(
    marks.filter((mark) => mark.step >= first),
    (mark) => columnOf(mark.step),
  );
  const near = cursor === null ? [] : (columns.get(columnOf(cursor)) ?? []);
  return (
    <figure className={isLead ? styles.lead : styles.plot}>
      <figcaption>
        <span>{title}</span>
        <span>
          {cursor !== null ? formatClock(timeOf(step)) : value === null ? '' : 'latest'} <b>{reading}</b>
        </span>
      </figcaption>
      <div
        className={styles.chart}
        role="slider"
        tabIndex={0}
        aria-label={`${title} over time${summary && `, ${summary}`}`}
        aria-valuemin={first}
        aria-valuemax={last}
        aria-valuenow={step}
        aria-valuetext={[`${formatClock(timeOf(step))}: ${reading}`, ...near.map(({ text }) => text)].join('. ')}
        {...handlersOf(first, last, step, onCursor)}
      >
        <svg viewBox={`0 0 ${count} 100`} preserveAspectRatio="none" aria-hidden="true">
          <path className={styles.area} d={area} />
          <path className={styles.line} d={line} />
        </svg>
        <small>{formatTop(top)}</small>
        <small>0</small>
        <Marks columns={columns} leftOf={leftOf} />
        {cursor === null ? null : <span className={styles.cursor} style={{ left: leftOf(step) }} />}
        {value === null ? null : (
          <span
            className={styles.dot}
            style={{ left: leftOf(cursor ?? step + 0.5), bottom: `${(value / top) * 100}%` }}
          />
        )}
        <Listed marks={near} />
      </div>
      <p className={styles.axis}>
        <span>{formatClock(timeOf(first))}</span>
        <span>{summary}</span>
        <span>now</span>
      </p>
    </figure>
  );
}

function handlersOf(
  first: number,
  last: number,
  step: number,
  onCursor: TrendPlotProps['onCursor'],
): DOMAttributes<Element> {
  const choose = (at: number): void => onCursor(Math.max(first, Math.min(last, at)));
  const point = ({ currentTarget, clientX }: PointerEvent): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    choose(first + Math.floor(((clientX - left) / width) * (last - first + 1)));
  };
  return {
    onPointerDown: point,
    onPointerMove: point,
    // A finger leaves when it is lifted, and the value should stay readable.
    onPointerLeave: ({ pointerType }) => pointerType === 'touch' || onCursor(null),
    onPointerCancel: () => onCursor(null),
    onBlur: () => onCursor(null),
    onKeyDown: (event) => {
      const move = MOVES[event.key];
      if (move === undefined) return;
      event.preventDefault();
      choose(step + move);
    },
  };
}

/** Names the worst of the values and its latest time. Empty for a flat line. */
function summaryOf({ kind, format }: Plot, values: Values, timeOf: (at: number) => number): string {
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return 'no readings';
  const [lowest, highest] = [Math.min(...known), Math.max(...known)];
  if (format(lowest) === format(highest)) return '';
  const [label, worst] = kind === 'score' ? ['lowest', lowest] : ['highest', highest];
  return `${label} ${format(worst)} at ${formatClock(timeOf(values.lastIndexOf(worst)))}`;
}

function readingOf({ values, format, detail, kind }: Plot, step: number): string {
  const value = values[step] ?? null;
  if (value === null) return kind === 'failed' ? 'no requests' : 'no reading';
  return detail === undefined ? format(value) : `${format(value)} (${detail(step)})`;
}

/** The worst mark of each column stands for all of them. */
const Marks = ({
  columns,
  leftOf,
}: {
  readonly columns: ReadonlyMap<number, Mark[]>;
  readonly leftOf: (step: number) => string;
}): ReactNode =>
  [...columns].map(([column, marks]) => {
    const { step, state } = marks.reduce((one, other) =>
      STATES.indexOf(other.state) < STATES.indexOf(one.state) ? other : one,
    );
    return (
      <span key={column} className={styles.mark} style={{ left: leftOf(step) }}>
        <Shape state={state} />
      </span>
    );
  });

const Listed = ({ marks }: { readonly marks: readonly Mark[] }): ReactNode =>
  marks.length === 0 ? null : (
    <ul className={styles.listed}>
      {marks.length > LISTED_MAX ? <li>{marks.length - LISTED_MAX} earlier, then:</li> : null}
      {marks.slice(-LISTED_MAX).map(({ atUnixMs, state, text }, at) => (
        <li key={`${atUnixMs} ${at}`}>
          {formatClock(atUnixMs)} <Shape state={state} /> {text}
        </li>
      ))}
    </ul>
  );
