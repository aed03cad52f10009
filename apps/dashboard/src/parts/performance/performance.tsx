/** How a service or dependency has done. The address holds the time range and the charted row. */
import type { Performance, Problem } from '@muster/contracts';
import {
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
import { Section } from '../page.js';
import { Shape } from '../shape.js';
import { formatDayAndMinute, Moment } from '../time.js';
import { Charts } from './charts.js';
import { Jobs } from './jobs.js';
import { Operations } from './operations.js';
import styles from './performance.module.css';
import { coveredMinutesOf, hasExpired, hasFigures, performancePlotsOf } from './plots.js';
import { Rows } from './rows.js';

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

export function PerformanceSections({
  of: value,
  problems,
}: {
  readonly of: Performance | undefined;
  readonly problems: readonly Problem[];
}): ReactNode {
  const [[params], [path]] = [useSearchParams(), useLocation()];
  if (value === undefined) return null;
  const [row, minutes, isPast] = [params.get('row'), minutesIn(params), params.has('until')];
  const withRow = (name: string): string => `${path}?${withParam(params, 'row', name)}`;
  const covered = coveredMinutesOf(value, minutes);
  const span = RANGES.find(([one]) => one === covered)?.[1] ?? formatSeconds(60_000 * covered);
  const ranges = (
    <nav className={styles.ranges} aria-label="Time range">
      {RANGES.map(([one, name]) => (
        <Link
          key={one}
          replace
          href={`${path}?${withParam(only(params, 'address', 'row'), 'minutes', String(one))}`}
          aria-current={one === minutes && !isPast}
        >
          {name}
        </Link>
      ))}
    </nav>
  );
  return (
    <>
      <Section
        title={isPast ? `${span} until ${formatDayAndMinute(value.untilUnixMs)}` : `The last ${span}`}
        more={ranges}
      >
        {value.uncounted && <p className={styles.uncounted}>{value.uncounted}</p>}
        {row === null ? null : (
          <p className={styles.chosen}>
            Only <b>{row}</b>. <Link href={withRow('')}>Show all</Link>
          </p>
        )}
        {covered < minutes && covered >= 60 && <p className={styles.chosen}>Nothing older is recorded.</p>}
        {hasFigures(value) || value.uncounted ? null : (
          <p className={styles.quiet}>
            {hasExpired(value, nowUnixMs())
              ? 'Figures are kept for 24 hours, and this period is older.'
              : 'No traffic was reported in this period.'}
          </p>
        )}
        <Charts of={value} plots={performancePlotsOf(value)} problems={problems} />
      </Section>
      <Tables of={value} problems={problems} withRow={withRow} />
    </>
  );
}

/** Unless a range was chosen, they begin with the open problem, so that earlier figures do not dilute it. */
function Tables({
  of,
  problems,
  withRow,
}: {
  readonly of: Performance;
  readonly problems: readonly Problem[];
  readonly withRow: (name: string) => string;
}): ReactNode {
  const [params] = useSearchParams();
  const range = only(params, 'minutes', 'until');
  const minutes = useEachSecond((nowUnixMs) => minutesOfInterest(problems, nowUnixMs));
  const recent = usePerformance(range.size === 0 && minutes < PERFORMANCE_MINUTES ? of.key : null, minutes);
  const [{ rows, calls, operations }, span] = recent?.rows.length ? [recent, `, last ${minutes} min`] : [of, ''];
  // While a server is away no operation is sent, so the earlier ones are listed.
  const source = recent?.rows.length && recent.operations ? recent : of;
  const listed = source.operations;
  const unsent = listUnsentOperations([...source.rows, ...source.calls], listed ?? []);
  return (
    <>
      <Rows
        title={(of.key.startsWith('service/') ? 'Routes, handlers and jobs' : 'Callers') + span}
        rows={rows}
        hrefOf={({ name }) => withRow(name)}
        chosen={params.get('row')}
        operations={operations}
      />
      {of.jobs && <Jobs jobs={of.jobs} />}
      <Rows
        title={`Its calls${span}`}
        rows={calls}
        operations={operations}
        hrefOf={({ key }) => key && subjectLink(key, String(range))}
      />
      {listed && <Operations title={`Operations${operations ? span : ''}`} rows={[...unsent, ...listed]} />}
    </>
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
  const [verdict, ...details] = rollout ? rolloutSentencesOf(rollout) : [];
  return (
    <>
      {rollout ? (
        <Section
          title="Latest rollout"
          isFirst
          more={
            <span className={styles.quiet}>
              <Shape state="joining" /> <Moment unixMs={rollout.atUnixMs} />
            </span>
          }
        >
          <ul className={styles.list}>
            <li className={details.length > 0 ? styles.slow : undefined}>{verdict}</li>
            {details.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </Section>
      ) : null}
      {children}
      {errors.length === 0 ? null : <Errors of={errors} />}
      {unobserved.length === 0 ? null : (
        <Section title="Not observed">
          <ul className={styles.list}>
            {unobserved.map((text) => (
              <li key={text}>
                <small>{text}</small>
              </li>
            ))}
          </ul>
        </Section>
      )}
    </>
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
