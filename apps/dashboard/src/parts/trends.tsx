/** The last hour of a member, a service or a consumer group. */
import type { Trends } from '@muster/contracts';
import { type ReactNode, useState } from 'react';
import { useRead } from '../data/reads.js';
import { Button } from './button.js';
import { Section } from './page.js';
import { formatClock } from './time.js';
import { TrendPlot } from './trend-plot.js';
import { firstStepOf, marksOf, type Plot, plotsOf } from './trend-plots.js';
import styles from './trends.module.css';

const HOUR_STEPS = 360;
const LOW_SCORE = 70;
const CLOSE_STEPS = 60;

export const useTrends = (query: Readonly<Record<string, string>>): Trends | undefined =>
  useRead<Trends>(`/cluster/trends?${new URLSearchParams(query)}`, { subject: 'the trends', everyMs: 5000 }).value;

/** `isBrief`: beside the agents' own figures, only the lag and a score that has dropped add anything. */
export function ServiceTrends({ name, isBrief }: { readonly name: string; readonly isBrief: boolean }): ReactNode {
  const trends = useTrends({ service: name });
  const isNews = ({ kind, values }: Plot): boolean =>
    kind === 'lag' || (kind === 'score' && values.some((score) => (score ?? 100) < LOW_SCORE));
  const plots = trends && plotsOf(trends, 'service').filter((one) => !isBrief || isNews(one));
  return isBrief && !plots?.length ? null : <TrendSection trends={trends} plots={plots} />;
}

export function GroupTrends({ group, kafka }: { readonly group: string; readonly kafka: string | null }): ReactNode {
  const trends = useTrends(kafka === null ? { group } : { group, kafka });
  return <TrendSection trends={trends} plots={trends && plotsOf(trends, 'group')} empty="No lag has been recorded." />;
}

export interface TrendSectionProps {
  readonly trends: Trends | undefined;
  /** Undefined until the first answer. */
  readonly plots: readonly Plot[] | undefined;
  readonly title?: string;
  /** Shown when there is no plot. */
  readonly empty?: string;
  readonly isLead?: boolean;
}

export function TrendSection(props: TrendSectionProps): ReactNode {
  const { trends, plots = [], title = 'Trends', isLead = false } = props;
  const { empty = 'This gateway has no data from the last hour.' } = props;
  // A time and not a step, because the steps move on with each answer.
  const [cursorUnixMs, setCursorUnixMs] = useState<number | null>(null);
  const [isClose, setIsClose] = useState(false);
  if (trends === undefined) return null;
  const { steps, stepMs, fromUnixMs, isOverLimit } = trends;
  const marks = marksOf(trends);
  const earliest = firstStepOf(plots, marks, steps);
  const canZoom = plots.length > 0 && steps - earliest > CLOSE_STEPS;
  const first = canZoom && isClose ? steps - CLOSE_STEPS : earliest;
  const timeOf = (step: number): number => fromUnixMs + step * stepMs;
  const cursor =
    cursorUnixMs === null
      ? null
      : Math.max(first, Math.min(steps - 1, Math.round((cursorUnixMs - fromUnixMs) / stepMs)));
  const zoom = <Button onClick={() => setIsClose(!isClose)}>{isClose ? 'Zoom out' : 'Zoom in'}</Button>;
  return (
    <Section title={title} more={canZoom ? zoom : null}>
      <div className={styles.plots}>
        {plots.map((plot, at) => (
          <TrendPlot
            key={`${plot.title} ${at}`}
            {...{ plot, marks, first, timeOf, cursor, isLead }}
            last={steps - 1}
            onCursor={(step) => setCursorUnixMs(step === null ? null : timeOf(step))}
          />
        ))}
      </div>
      <p className={styles.note}>
        {isOverLimit
          ? 'Nothing is recorded: this gateway has reached its limit of trends.'
          : plots.length === 0
            ? empty
            : ''}
        {steps < HOUR_STEPS && !isLead ? ` This gateway has been recording since ${formatClock(fromUnixMs)}.` : ''}
        {plots.some(({ kind }) => kind === 'failed' || kind === 'latency')
          ? ' Only requests through this gateway count.'
          : ''}
      </p>
    </Section>
  );
}
