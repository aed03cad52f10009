/** How a service or dependency has done. The address holds the time range and the charted row. */
import type { Performance, Problem, RolloutComparison } from '@muster/contracts';
import {
  formatMs,
  formatNames,
  formatSeconds,
  listUnsentOperations,
  minutesOfInterest,
  PERFORMANCE_MINUTES,
  rolloutSentencesOf,
} from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useLocation, useSearchParams } from 'wouter';
import { withParam } from '../../data/filter.js';
import { useEachSecond } from '../../data/hooks.js';
import { subjectLink } from '../../data/links.js';
import { nowUnixMs } from '../../data/clock.js';
import { useRead } from '../../data/reads.js';
import { NO_SUCH_ROUTE } from '../../data/sources.js';
import { Segments } from '../button.js';
import { Figures } from '../figures.js';
import { Disclosure, Section } from '../page.js';

import { BarLegend, StackedBar } from '../stacked-bar.js';
import { formatDayAndMinute, Moment } from '../time.js';
import { Charts } from './charts.js';
import { Jobs } from './jobs.js';
import { Operations } from './operations.js';
import styles from './performance.module.css';
import { coveredMinutesOf, hasExpired, hasFigures, performancePlotsOf } from './plots.js';
import { Rows } from './rows.js';
import { timePartsOf } from './time-parts.js';
import { Totals } from './totals.js';

const RANGES = [
  [2, '2 min'],
  [15, '15 min'],
  [60, '1 h'],
  [360, '6 h'],
  [1440, '24 h'],
] as const;

const only = (params: URLSearchParams, ...names: string[]): URLSearchParams =>
  new URLSearchParams([...params].filter(([name]) => names.includes(name)));
const minutesIn = (params: URLSearchParams): number => Number(params.get('minutes')) || PERFORMANCE_MINUTES;

/** The last answer stays while that for another range or row is on its way. */
export function usePerformance(key: string | null, ownMinutes?: number): Performance | undefined {
  const [params] = useSearchParams();
  const minutes = ownMinutes ?? minutesIn(params);
  const query = new URLSearchParams([
    ['key', key ?? ''],
    ['minutes', String(minutes)],
    ...only(params, 'until', 'row'),
  ]);
  return useRead<Performance>(key && `/cluster/performance?${query}`, {
    subject: 'the charts',
    everyMs: minutes > 60 ? 20_000 : 5000,
    absentAt: NO_SUCH_ROUTE,
    series: `performance ${key}`,
  }).value;
}

export function RangeChoice(): ReactNode {
  const [[params], [path]] = [useSearchParams(), useLocation()];
  return (
    <Segments label="Time range">
      {RANGES.map(([minutes, name]) => (
        <Link
          key={minutes}
          replace
          href={`${path}?${withParam(only(params, 'address', 'row'), 'minutes', String(minutes))}`}
          aria-current={minutes === minutesIn(params) && !params.has('until')}
        >
          {name}
        </Link>
      ))}
    </Segments>
  );
}

interface SectionsProps {
  readonly of: Performance;
  readonly problems: readonly Problem[];
  /** Further large figures. */
  readonly children?: ReactNode;
}

/** Unless a range was chosen, figures and tables begin with the open problem, so that earlier work does not dilute it. */
export function PerformanceSections({ of, problems, children }: SectionsProps): ReactNode {
  const [[params], [path]] = [useSearchParams(), useLocation()];
  const [row, range] = [params.get('row'), only(params, 'minutes', 'until')];
  const withRow = (name: string): string => `${path}?${withParam(params, 'row', name)}`;
  const minutes = useEachSecond((nowUnixMs) => minutesOfInterest(problems, nowUnixMs));
  const recent = usePerformance(range.size === 0 && minutes < PERFORMANCE_MINUTES ? of.key : null, minutes);
  const isRecent = recent !== undefined && recent.rows.length > 0;
  const { total, rows, calls, operations } = isRecent ? recent : of;
  // While a server is away no operation is sent, so the earlier ones are listed.
  const source = isRecent && recent.operations ? recent : of;
  const unsent = listUnsentOperations([...source.rows, ...source.calls], source.operations ?? []);
  return (
    <>
      {row !== null && (
        <p className={styles.chosen}>
          Only <b>{row}</b>. <Link href={withRow('')}>Show all</Link>
        </p>
      )}
      <Gaps of={of} minutes={minutesIn(params)} />
      {(hasFigures(of) || children) && (
        <Figures>
          {hasFigures(of) && <Totals total={total} lines={of.lines} period={isRecent ? `last ${minutes} min` : ''} />}
          {children}
        </Figures>
      )}
      <Rows
        title={of.key.startsWith('service/') ? 'Routes' : 'Callers'}
        rows={rows}
        hrefOf={({ name }) => withRow(name)}
        chosen={row}
        operations={operations}
      />
      {of.lastRollout?.worse.length ? <Rollout of={of.lastRollout} /> : null}
      {of.jobs && <Jobs jobs={of.jobs} />}
      <Plots of={of} problems={problems} />
      <TimeSpent total={total} />
      <Rows
        title="Calls"
        rows={calls}
        operations={operations}
        hrefOf={({ key }) => key && subjectLink(key, String(range))}
      />
      {source.operations && <Operations rows={[...unsent, ...source.operations]} />}
    </>
  );
}

/** Says what the figures lack, or why there are none. */
function Gaps({ of, minutes }: Pick<SectionsProps, 'of'> & { readonly minutes: number }): ReactNode {
  const covered = coveredMinutesOf(of, minutes);
  const absence = hasExpired(of, nowUnixMs())
    ? 'Figures are kept for 24 hours, and this period is older.'
    : 'No traffic was reported in this period.';
  return (
    <>
      {of.uncounted && <p className={styles.uncounted}>{of.uncounted}</p>}
      {covered < minutes && covered >= 60 && <p className={styles.quiet}>Nothing older is recorded.</p>}
      {hasFigures(of) || of.uncounted ? null : <p className={styles.quiet}>{absence}</p>}
    </>
  );
}

function Plots({ of, problems }: SectionsProps): ReactNode {
  const [params] = useSearchParams();
  const covered = coveredMinutesOf(of, minutesIn(params));
  const span = RANGES.find(([minutes]) => minutes === covered)?.[1] ?? formatSeconds(60_000 * covered);
  return (
    hasFigures(of) && (
      <Section title={params.has('until') ? `${span} until ${formatDayAndMinute(of.untilUnixMs)}` : `Last ${span}`}>
        <Charts of={of} plots={performancePlotsOf(of)} problems={problems} />
      </Section>
    )
  );
}

function TimeSpent({ total }: Pick<Performance, 'total'>): ReactNode {
  const parts = timePartsOf(total);
  return (
    parts.length > 0 && (
      <Section title="Where the time goes" more={`${formatMs(total.meanMs ?? 0)} on average`}>
        <StackedBar parts={parts} />
        <BarLegend parts={parts} />
      </Section>
    )
  );
}

/** For the narrow column. */
export function PerformanceNotes({
  of,
  children,
}: {
  readonly of: Performance | undefined;
  readonly children: ReactNode;
}): ReactNode {
  const { lastRollout: rollout, errors = [], unobserved = [] } = of ?? {};
  return (
    <>
      {rollout?.worse.length === 0 && <Rollout of={rollout} />}
      {children}
      {errors.length === 0 ? null : <Errors of={errors} />}
      {unobserved.length === 0 ? null : (
        <Disclosure title="Not observed">
          <ul className={styles.list}>
            {unobserved.map((text) => (
              <li key={text}>
                <small>{text}</small>
              </li>
            ))}
          </ul>
        </Disclosure>
      )}
    </>
  );
}

/** One that has made a route worse belongs at the top of the page, and any other among the notes. */
function Rollout({ of }: { readonly of: RolloutComparison }): ReactNode {
  const [verdict, ...details] = rolloutSentencesOf(of);
  return (
    <Section title="Latest rollout" more={<Moment unixMs={of.atUnixMs} />}>
      <ul className={styles.list}>
        <li className={details.length > 0 ? styles.slow : undefined}>{verdict}</li>
        {details.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Section>
  );
}

const Errors = ({ of }: { readonly of: Performance['errors'] }): ReactNode => (
  <Section title="Recent errors">
    <ul className={styles.list}>
      {Array.from(
        Map.groupBy(of, ({ text }) => text),
        ([text, own]) => (
          <li key={text}>
            {text}
            <small>
              {formatNames(own.map(({ name }) => name))}; first{' '}
              <Moment unixMs={Math.min(...own.map((one) => one.firstUnixMs))} />, last{' '}
              <Moment unixMs={own[0]?.lastUnixMs ?? 0} />
            </small>
          </li>
        ),
      )}
    </ul>
  </Section>
);
