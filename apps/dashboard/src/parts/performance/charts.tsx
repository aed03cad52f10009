/** The plots of a service, a dependency or a problem, with one cursor. */
import type { Performance, Problem } from '@muster/contracts';
import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { nowUnixMs } from '../../data/clock.js';
import { subjectLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { NO_SUCH_ROUTE } from '../../data/sources.js';
import { Section } from '../page.js';
import { formatClock, formatDay, formatDayAndMinute, formatMinute, isToday } from '../time.js';
import { TrendPlot } from '../trend-plot.js';
import { firstStepOf, type Plot } from '../trend-plots.js';
import styles from '../trends.module.css';
import { callerPlotsOf, hasExpired, hasFigures, leadPlotsOf, performanceMarksOf } from './plots.js';

interface ChartsProps {
  readonly of: Performance;
  readonly plots: readonly Plot[];
  readonly problems: readonly Problem[];
  /** The first step to show. */
  readonly first?: number;
  readonly isLead?: boolean;
  readonly hidesFigures?: boolean;
}

export function Charts({
  of,
  plots,
  problems,
  first = 0,
  isLead = false,
  hidesFigures = false,
}: ChartsProps): ReactNode {
  const [cursorUnixMs, setCursorUnixMs] = useState<number | null>(null);
  const { fromUnixMs, stepMs, lines } = of;
  const marks = performanceMarksOf(of, problems);
  const last = lines.p50Ms.length - 1;
  const timeOf = (step: number): number => fromUnixMs + step * stepMs;
  const cursor =
    cursorUnixMs === null ? null : Math.max(first, Math.min(last, Math.round((cursorUnixMs - fromUnixMs) / stepMs)));
  const formatTime = (unixMs: number): string =>
    (isToday(unixMs) ? (stepMs < 60_000 ? formatClock : formatMinute) : formatDayAndMinute)(unixMs);
  return (
    <div className={styles.plots}>
      {plots.map((plot) => (
        <TrendPlot
          key={plot.title}
          {...{ plot, marks, first, last, timeOf, cursor, isLead, hidesFigures, formatTime }}
          lateSteps={1 + Math.ceil(45_000 / stepMs)}
          onCursor={(step) => setCursorUnixMs(step === null ? null : timeOf(step))}
        />
      ))}
    </div>
  );
}

export function useProblemPerformance({ key, openedAtUnixMs }: Problem): Performance | undefined {
  const { value } = useRead<Performance>(
    `/cluster/performance?${new URLSearchParams({ key, opened: String(openedAtUnixMs) })}`,
    { subject: 'the charts', everyMs: 10_000, absentAt: NO_SUCH_ROUTE },
  );
  return value && hasFigures(value) ? value : undefined;
}

/** A member that has crashed reports nothing, so the harm shows only in the figures of those that call it. */
function useCallerPlot({ fromUnixMs, untilUnixMs, stepMs, key }: Performance, problem: Problem): Plot[] {
  const { affected = [], downCount, closedAtUnixMs } = problem;
  const callers = affected.filter((party) => party.key.startsWith('service/') && party.key !== key);
  const caller =
    downCount === undefined
      ? undefined
      : (callers.find(({ severity }) => severity === 'critical') ??
        callers.find(({ severity }) => severity) ??
        callers[0]);
  const query = new URLSearchParams({
    key: caller?.key ?? '',
    minutes: String(Math.min(1440, Math.ceil((untilUnixMs - fromUnixMs) / 60_000))),
    ...(closedAtUnixMs !== undefined && { until: String(untilUnixMs) }),
  });
  const options = { subject: 'the charts', everyMs: 10_000, absentAt: NO_SUCH_ROUTE, series: `caller ${caller?.key}` };
  const { value } = useRead<Performance>(caller ? `/cluster/performance?${query}` : null, options);
  return value === undefined ? [] : callerPlotsOf(value, { fromUnixMs, untilUnixMs, stepMs });
}

export function ProblemCharts({ of, problem }: { readonly of: Performance; readonly problem: Problem }): ReactNode {
  const { key, name, total, fromUnixMs, untilUnixMs } = of;
  const isOpen = problem.closedAtUnixMs === undefined;
  const range = isOpen
    ? ''
    : `?minutes=${Math.min(1440, Math.ceil((untilUnixMs - fromUnixMs) / 60_000))}&until=${untilUnixMs}`;
  const plots = [...useCallerPlot(of, problem), ...leadPlotsOf(of, problem)];
  const first = Math.max(0, firstStepOf(plots, performanceMarksOf(of, [problem]), of.lines.p50Ms.length));
  const subject = total.name === name ? name : `${name}: ${total.name}`;
  return (
    <Section
      title={isOpen ? subject : `${subject}, ${formatDay(problem.openedAtUnixMs)}`}
      more={hasExpired(of, nowUnixMs()) ? undefined : <Link href={subjectLink(key, range)}>All charts</Link>}
    >
      <Charts of={of} plots={plots} problems={[problem]} first={first} isLead hidesFigures />
    </Section>
  );
}
