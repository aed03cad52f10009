/** How many records match, and when. A click on a bar, a drag across several, or Enter zooms in. */
import type { MissingParts } from '@muster/contracts';
import { formatCount, formatNumber } from '@muster/explain';
import { type KeyboardEvent, type PointerEvent, type ReactNode, useState } from 'react';
import { useSearchParams } from 'wouter';
import { useEachSecond } from '../../data/hooks.js';
import { useRead } from '../../data/reads.js';
import { Button } from '../../parts/button.js';
import { Section } from '../../parts/page.js';
import { formatExactMoment, formatMoment } from '../../parts/time.js';
import { iso } from '../history/address.js';
import styles from './histogram.module.css';
import { partOf, type Period, periodOf, STEPS, withTime } from './range.js';
import type { Query } from './records.js';
import type { Found } from './use-records.js';

interface Counted {
  readonly count: number;
  readonly counts: readonly number[];
  readonly missing?: readonly MissingParts[];
}

interface HistogramProps {
  readonly filter: string;
  readonly range: Query;
  readonly aroundUnixMs: number | null;
  readonly found: Found;
  readonly isLive: boolean;
}

const LIVE_EVERY_MS = 15_000;
const ERROR_LEVELS = ['error', 'fatal'];
/** A count that fails is not repeated, because it can be as costly as a search of everything. */
const FAILURES = [400, 401, 403, 404, 500, 502, 503, 504];

function useCounts(filter: string | null, { fromUnixMs, toUnixMs }: Period): ReturnType<typeof useRead<Counted>> {
  const query = new URLSearchParams({ from: iso(fromUnixMs), to: iso(toUnixMs), steps: String(STEPS) });
  const path = filter === null ? null : `/api/logs/count?${[filter, String(query)].filter(Boolean).join('&')}`;
  return useRead<Counted>(path, { subject: null, absentAt: FAILURES });
}

/** The same filter for errors alone. Null if it lets none through. */
function errorsOf(filter: string): string | null {
  const query = new URLSearchParams(filter);
  const levels = ERROR_LEVELS.filter((level) => query.get('level')?.split(',').includes(level) ?? true);
  query.set('level', levels.join());
  return levels.length === 0 ? null : String(query);
}

function formatPeriod({ fromUnixMs, toUnixMs }: Period): string {
  const format = toUnixMs - fromUnixMs < 10_000 ? formatExactMoment : formatMoment;
  return `${format(fromUnixMs)} to ${format(toUnixMs)}`;
}

function amountOf(counted: Counted | undefined, hasFailed: boolean): string {
  if (counted === undefined) return hasFailed ? 'The records could not be counted' : 'Counting…';
  return `${counted.missing?.length ? 'At least ' : ''}${formatCount(counted.count, 'record')}`;
}

export function Histogram({ filter, range, aroundUnixMs, found, isLive }: HistogramProps): ReactNode {
  const [params, setParams] = useSearchParams();
  const tickUnixMs = useEachSecond((now) => (isLive ? LIVE_EVERY_MS * Math.floor(now / LIVE_EVERY_MS) : 0));
  const nowUnixMs = Math.max(tickUnixMs, found.readAtUnixMs ?? 0);
  const oldestUnixMs = Date.parse(found.rows.at(-1)?.time ?? '');
  const period = periodOf(range, { aroundUnixMs, oldestUnixMs, nowUnixMs });
  const spanMs = period.toUnixMs - period.fromUnixMs;
  const isCountable = found.readAtUnixMs !== null && spanMs >= STEPS;
  const { value, isAbsent } = useCounts(isCountable ? filter : null, period);
  const errors = useCounts(value ? errorsOf(filter) : null, period).value;
  const zoom = ({ fromUnixMs, toUnixMs }: Period): void => {
    const to = toUnixMs < nowUnixMs ? iso(toUnixMs) : '';
    setParams(withTime(params, { from: iso(Math.max(0, fromUnixMs)), to }));
  };

  return (
    <Section title="Records over time" isQuiet>
      <div className={styles.caption}>
        <p>
          <b>{isCountable && amountOf(value, isAbsent)}</b>{' '}
          {period.name === undefined ? `from ${formatPeriod(period)}` : `in the last ${period.name}`}
          {errors?.count ? <span className={styles.errors}> · {formatCount(errors.count, 'error')}</span> : null}
        </p>
        {period.name === undefined && (
          <Button
            onClick={() => zoom({ fromUnixMs: period.fromUnixMs - 2 * spanMs, toUnixMs: period.toUnixMs + 2 * spanMs })}
          >
            Zoom out
          </Button>
        )}
      </div>
      <Bars period={period} counts={value?.counts ?? []} errorCounts={errors?.counts ?? []} onZoom={zoom} />
    </Section>
  );
}

interface BarsProps {
  readonly period: Period;
  readonly counts: readonly number[];
  readonly errorCounts: readonly number[];
  readonly onZoom: (period: Period) => void;
}

const MOVES: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1, Home: -STEPS, End: STEPS };
const within = (step: number): number => Math.max(0, Math.min(STEPS - 1, step));

function Bars({ period, counts, errorCounts, onZoom }: BarsProps): ReactNode {
  const [cursor, setCursor] = useState<number | null>(null);
  const [anchor, setAnchor] = useState<number | null>(null);
  const [step, top] = [cursor ?? STEPS - 1, Math.max(1, ...counts)];
  const [first, last] = [Math.min(step, anchor ?? step), Math.max(step, anchor ?? step)];
  const sum = counts.slice(first, last + 1).reduce((total, count) => total + count, 0);
  const reading = `${formatPeriod(partOf(period, first, last))}: ${formatNumber(sum)}`;
  const stepAt = ({ currentTarget, clientX }: PointerEvent): number => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return within(Math.floor(((clientX - left) / width) * STEPS));
  };
  function leave(): void {
    setCursor(null);
    setAnchor(null);
  }
  function press(event: KeyboardEvent): void {
    const move = MOVES[event.key];
    if (event.key === 'Enter') onZoom(partOf(period, step, step));
    if (move === undefined) return;
    event.preventDefault();
    setCursor(within(step + move));
  }
  const heightOf = (count = 0): string => (count === 0 ? '0' : `max(2px, ${(100 * count) / top}%)`);
  return (
    <>
      <div
        className={styles.bars}
        role="slider"
        tabIndex={0}
        aria-label="Records over time. Enter zooms in."
        aria-valuemin={0}
        aria-valuemax={STEPS - 1}
        aria-valuenow={step}
        aria-valuetext={reading}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          setAnchor(stepAt(event));
          setCursor(stepAt(event));
        }}
        onPointerMove={(event) => setCursor(stepAt(event))}
        onPointerUp={({ button }) => {
          if (anchor !== null && button === 0) onZoom(partOf(period, first, last));
          leave();
        }}
        onPointerLeave={leave}
        onBlur={leave}
        onKeyDown={press}
      >
        {counts.map((count, at) => (
          <span key={at} className={cursor !== null && at >= first && at <= last ? styles.chosen : undefined}>
            <i style={{ height: heightOf(count) }} />
            <i className={styles.error} style={{ height: heightOf(errorCounts[at]) }} />
          </span>
        ))}
      </div>
      <p className={styles.axis} aria-hidden="true">
        {cursor === null ? (
          [period.fromUnixMs, period.toUnixMs].map((unixMs, at) => <span key={at}>{formatMoment(unixMs)}</span>)
        ) : (
          <b>{reading}</b>
        )}
      </p>
    </>
  );
}
