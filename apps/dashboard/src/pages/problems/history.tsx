/** The problems of the last 30 days, and their noisiest sources. The address may name one source. */
import type { PastProblem, Problem, ProblemHistory } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import { type ReactNode, useEffect, useState } from 'react';
import { Link, useSearchParams } from 'wouter';
import { problemLink } from '../../data/links.js';
import { type Reading, useRead } from '../../data/reads.js';
import { Button } from '../../parts/button.js';
import { Section } from '../../parts/page.js';
import rows from '../../parts/problems.module.css';
import { Shape } from '../../parts/shape.js';
import { subjectOf } from '../../parts/silences/texts.js';
import { formatDay, formatDayAndMinute } from '../../parts/time.js';
import { noiseOf, outcomeOf } from './texts.js';

const ROWS = { first: 10, more: 50 };

/** `key` null: of all sources. */
const useProblemHistory = (key: string | null): Reading<ProblemHistory> =>
  useRead(`/cluster/problems/history?days=30&limit=2000${key === null ? '' : `&key=${encodeURIComponent(key)}`}`, {
    subject: 'the past problems',
    everyMs: 15_000,
  });

/** `kept`: the latest closed problems. */
export function PastProblems({ kept }: { readonly kept: readonly Problem[] }): ReactNode {
  const key = useSearchParams()[0].get('key') || null;
  const { value, again } = useProblemHistory(key);
  const [shownCount, setShownCount] = useState(ROWS.first);
  // A problem that has just closed is listed at once.
  const lastClosedAtUnixMs = kept[0]?.closedAtUnixMs;
  useEffect(again, [lastClosedAtUnixMs]);
  const { problems = [], omittedCount = 0 } = value ?? {};
  const title = `Closed${value ? ` since ${formatDay(value.sinceUnixMs)}` : ''}${key === null ? '' : `: only ${subjectOf(key)}`}`;
  return (
    <Section id="closed" title={title} more={key && <Link href="/problems">Show all sources</Link>}>
      <ul className={rows.rows}>
        {problems.slice(0, shownCount).map((past) => (
          <Row key={`${past.key} ${past.openedAtUnixMs}`} past={past} />
        ))}
      </ul>
      {value?.problems.length === 0 && <p className={rows.quiet}>No problem has closed in this period.</p>}
      {shownCount < problems.length ? (
        <p className={rows.note}>
          <Button onClick={() => setShownCount(shownCount + ROWS.more)}>Show more</Button> ({shownCount} of{' '}
          {problems.length + omittedCount} shown)
        </p>
      ) : (
        omittedCount > 0 && <p className={rows.note}>And {formatCount(omittedCount, 'earlier problem')}.</p>
      )}
    </Section>
  );
}

function Row({ past }: { readonly past: PastProblem }): ReactNode {
  const { key, title, openedAtUnixMs } = past;
  return (
    <li>
      <Link href={problemLink(key, openedAtUnixMs)}>
        <Shape state="left" />
        <span className={rows.linked}>{title}</span>
        <span className={rows.quiet}>{formatDayAndMinute(openedAtUnixMs)}</span>
        <span className={`${rows.reason} ${rows.quiet}`}>{outcomeOf(past)}</span>
      </Link>
    </li>
  );
}

export function Noisiest(): ReactNode {
  const of = useProblemHistory(null).value?.noisiest ?? [];
  return of.length === 0 ? null : (
    <Section title="Noisiest sources">
      <ol className={rows.rows}>
        {of.map((source, at) => (
          <li key={source.key}>
            <Link
              href={`/problems?key=${encodeURIComponent(source.key)}`}
              onClick={() => document.querySelector('#closed')?.scrollIntoView()}
            >
              <span className={rows.rank}>{at + 1}</span>
              <b>{subjectOf(source.key)}</b>
              <span>{source.sentCount} sent</span>
              <span className={`${rows.reason} ${rows.quiet}`}>
                {noiseOf(source)}. Latest: {source.title}
              </span>
            </Link>
          </li>
        ))}
      </ol>
    </Section>
  );
}
