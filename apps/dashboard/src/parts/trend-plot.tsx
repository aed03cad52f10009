/** One plot over time, with marks for events. Pointer, touch and arrow keys choose a step. */
import { STATES } from '@muster/explain';
import type { DOMAttributes, PointerEvent, ReactNode } from 'react';
import { TimeAxis, ValueAxis } from './plot-axes.js';
import { Shape } from './shape.js';
import { valueTicksOf } from './ticks.js';
import { formatClock } from './time.js';
import { heightOf, type Mark, outlineOf, type Plot, type Values } from './trend-plots.js';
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
  /** The page states the current figure elsewhere, so the caption gives one only for a step that was chosen. */
  readonly hidesFigures?: boolean;
  readonly formatTime?: (unixMs: number) => string;
  /** So many of the last steps may not have their reading yet. */
  readonly lateSteps?: number;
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

export function TrendPlot(props: TrendPlotProps): ReactNode {
  const { plot, marks, first, last, timeOf, cursor, onCursor, isLead, formatTime = formatClock } = props;
  const { title, level, isLog = false } = plot;
  const count = last - first + 1;
  const values = Array.from({ length: count }, (_, at) => plot.values[first + at] ?? null);
  const ticks = valueTicksOf(Math.max(plot.topMin, level?.value ?? 0, ...values.map(Number)), isLog);
  const top = ticks.at(-1) ?? 1;
  const step = cursor ?? Math.max(last - (props.lateSteps ?? 1), first + values.findLastIndex((one) => one !== null));
  const value = values[step - first] ?? null;
  const reading = readingOf(plot, step);
  const summary = summaryOf(plot, values, (at) => formatTime(timeOf(first + at)));
  const leftOf = (at: number): string => `${((at - first + 0.5) / count) * 100}%`;
  const columnOf = (at: number): number => Math.floor(at / Math.ceil(count / COLUMNS));
  const columns = Map.groupBy(
    marks.filter((mark) => mark.step >= first),
    (mark) => columnOf(mark.step),
  );
  const near = cursor === null ? [] : (columns.get(columnOf(cursor)) ?? []);
  return (
    <figure className={isLead ? styles.lead : styles.plot}>
      <Caption {...props} step={step} summary={summary} />
      <div
        className={styles.chart}
        role="slider"
        tabIndex={0}
        aria-label={`${title} over time${summary && `, ${summary}`}`}
        aria-valuemin={first}
        aria-valuemax={last}
        aria-valuenow={step}
        aria-valuetext={[`${formatTime(timeOf(step))}: ${reading}`, ...near.map(({ text }) => text)].join('. ')}
        {...handlersOf(first, last, step, onCursor)}
      >
        <ValueAxis plot={plot} ticks={ticks} />
        <Drawing {...{ plot, marks, first, count, top }} />
        <Marks columns={columns} leftOf={leftOf} />
        {cursor === null ? null : <span className={styles.cursor} style={{ left: leftOf(step) }} />}
        {value === null ? null : (
          <span
            className={styles.dot}
            style={{ left: leftOf(cursor ?? step + 0.5), bottom: `${100 * heightOf(plot, value, top)}%` }}
          />
        )}
        <Listed marks={near} />
      </div>
      <TimeAxis fromUnixMs={timeOf(first)} untilUnixMs={timeOf(last + 1)} />
      <Legend plot={plot} step={step} />
    </figure>
  );
}

/** Times and extremes appear once a step is chosen, so that a page of plots is read at a glance. */
function Caption(props: TrendPlotProps & { readonly step: number; readonly summary: string }): ReactNode {
  const { plot, step, summary, cursor, timeOf, hidesFigures = false, formatTime = formatClock } = props;
  const isRead = cursor !== null;
  return (
    <figcaption>
      <span>{plot.title}</span>
      {hidesFigures && !isRead ? null : (
        <span>
          <b>{readingOf(plot, step)}</b> {isRead && `at ${formatTime(timeOf(step))}`}
        </span>
      )}
      <small>
        {[(isRead || !hidesFigures) && plot.level?.text, isRead && summary, plot.isLog && 'log scale']
          .filter(Boolean)
          .join(' · ')}
      </small>
    </figcaption>
  );
}

function Drawing({
  plot,
  marks,
  first,
  count,
  top,
}: Pick<TrendPlotProps, 'plot' | 'marks' | 'first'> & Readonly<Record<'count' | 'top', number>>): ReactNode {
  const { layers, level } = plot;
  const outline = (all: readonly Pick<Plot, 'values'>[]): ReturnType<typeof outlineOf> => {
    const sumAt = (step: number): number | null =>
      (all[0]?.values[step] ?? null) === null ? null : all.reduce((sum, { values }) => sum + (values[step] ?? 0), 0);
    return outlineOf(
      Array.from({ length: count }, (_, at) => sumAt(first + at)).map((sum) => sum && heightOf(plot, sum, top)),
      1,
    );
  };
  const { line, area } = outline([plot]);
  const labelled = marks.findLast(({ label }) => label);
  const percentOf = (steps: number): string => `${(100 * steps) / count}%`;
  return (
    <>
      {marks.map(({ step, lastStep }, at) =>
        lastStep === undefined ? null : (
          <span
            key={at}
            className={styles.band}
            style={{ left: percentOf(step - first + 0.5), width: percentOf(lastStep - step + 0.5) }}
          />
        ),
      )}
      <svg viewBox={`0 0 ${count} 100`} preserveAspectRatio="none" aria-hidden="true">
        <path className={styles.area} d={area} />
        {layers
          ?.map(({ name }, at) => <path key={name} data-layer={at} d={outline(layers.slice(0, at + 1)).area} />)
          .reverse() ?? <path className={styles.line} d={line} />}
      </svg>
      {labelled && (
        <span className={styles.label} style={{ right: percentOf(count - (labelled.step - first + 0.5)) }}>
          {labelled.label}
        </span>
      )}
      {level?.value ? (
        <span className={styles.level} style={{ bottom: `${100 * heightOf(plot, level.value, top)}%` }} />
      ) : null}
    </>
  );
}

const Legend = ({ plot: { layers, format }, step }: { readonly plot: Plot; readonly step: number }): ReactNode =>
  layers && (
    <ul className={styles.legend}>
      {layers.map(({ name, values }, at) =>
        values.some(Boolean) ? (
          <li key={name} data-layer={at}>
            {name} <b>{values[step] ? format(values[step]) : ''}</b>
          </li>
        ) : null,
      )}
    </ul>
  );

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
function summaryOf({ kind, format }: Plot, values: Values, timeAt: (at: number) => string): string {
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return 'no data';
  const [lowest, highest] = [Math.min(...known), Math.max(...known)];
  if (format(lowest) === format(highest)) return '';
  const [label, worst] = kind === 'score' ? ['lowest', lowest] : ['highest', highest];
  return `${label} ${format(worst)} at ${timeAt(values.lastIndexOf(worst))}`;
}

function readingOf({ values, format, detail, kind, emptyText }: Plot, step: number): string {
  const value = values[step] ?? null;
  if (value === null) return emptyText ?? (kind === 'failed' ? 'no requests' : 'no data');
  const more = detail?.(step);
  return more ? `${format(value)} (${more})` : format(value);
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
