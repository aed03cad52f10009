/** Lists of problems: open ones, those that need attention first, and closed ones. */
import type { ClusterProblems, Mute, Problem } from '@muster/contracts';
import { affectedName, concerns, formatCount, formatEnd, formatNames, hasKey } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { changeOf } from '../data/changed-problem.js';
import { describeFigureAge } from '../data/figure-age.js';
import { useEachSecond, useMembers } from '../data/hooks.js';
import { problemLink } from '../data/links.js';
import { isAbout } from '../data/about.js';
import { isHandled, shapeOf } from '../data/problems.js';
import { Button } from './button.js';
import { Section } from './page.js';
import styles from './problems.module.css';
import { Shape } from './shape.js';
import { noteOf } from './silences/texts.js';
import { Ago, formatDayAndClock, formatDayAndMinute, formatMoment } from './time.js';

const ROWS_MAX = 6;
const CLOSED_ROWS_MAX = 3;
const NAMES_MAX = 4;

/** The problems that concern one service. */
export function Problems({
  service,
  answer,
}: {
  readonly service: string;
  readonly answer: ClusterProblems | undefined;
}): ReactNode {
  const own = useMembers().filter((member) => member.service === service);
  if (answer === undefined) return null;
  const problems = answer.problems.filter(
    (one) => concerns(one, service) || own.some((member) => isAbout(one, member)),
  );
  return <ProblemList of={{ ...answer, problems, omittedCount: 0 }} />;
}

export function ProblemList({ of }: { readonly of: ClusterProblems | undefined }): ReactNode {
  const [isWhole, setIsWhole] = useState(false);
  if (of === undefined) return null;
  const { problems, omittedCount, mutes, receivers } = of;
  const failing = (receivers ?? []).filter(({ fault }) => fault !== '');
  if (problems.length + failing.length === 0) return null;
  const shown = problems
    .toSorted((a, b) => Number(isHandled(a, mutes)) - Number(isHandled(b, mutes)))
    .slice(0, isWhole ? undefined : ROWS_MAX);
  return (
    <section aria-label="Open problems">
      <ul className={styles.cards}>
        {shown.map((problem) => (
          <Card key={problem.key} problem={problem} mute={mutes.find(({ key }) => hasKey(problem, key))} />
        ))}
      </ul>
      {shown.length < problems.length ? (
        <p className={styles.note}>
          <Button onClick={() => setIsWhole(true)}>
            Show {formatCount(problems.length - shown.length, 'more problem')}
          </Button>
          {omittedCount > 0 && ` ${problems.length + omittedCount} are open in all.`}
        </p>
      ) : omittedCount > 0 ? (
        <p className={styles.note}>And {formatCount(omittedCount, 'more problem')}.</p>
      ) : null}
      {failing.map(({ name, fault }) => (
        <p key={name} className={styles.note}>
          The receiver “{name}” gets no notifications: {fault}.
        </p>
      ))}
    </section>
  );
}

/** The cause and the harm. The evidence stays closed, because the problem's own page has it. */
function Card({ problem, mute }: { readonly problem: Problem; readonly mute: Mute | undefined }): ReactNode {
  const { key, severity, title, impact, reason, affected = [] } = problem;
  return (
    <li className={styles[severity]}>
      <Link href={problemLink(key)}>
        <Shape state={shapeOf(problem)} label={severity} />
        <b>{title}</b>
        <Ago unixMs={changeOf(problem)?.atUnixMs ?? problem.openedAtUnixMs} className={styles.quiet} />
        {impact ? <span className={styles.reason}>{impact}</span> : null}
        <Notes problem={problem} />
        {mute && (
          <span className={`${styles.reason} ${styles.quiet}`}>Muted until {formatDayAndMinute(mute.untilUnixMs)}</span>
        )}
        <span className={`${styles.reason} ${styles.quiet}`}>
          <FigureAge problem={problem} />
        </span>
      </Link>
      <details>
        <summary aria-label={`Details of ${key}`} />
        <p>{reason}</p>
        {affected.length > 0 && <p>Affected: {formatNames(affected.map(affectedName), NAMES_MAX)}.</p>}
        <BeganAs problem={problem} />
      </details>
    </li>
  );
}

export const FigureAge = ({ problem }: { readonly problem: Problem }): ReactNode =>
  useEachSecond((nowUnixMs) => describeFigureAge(problem, nowUnixMs, formatDayAndClock));

const Notes = ({ problem }: { readonly problem: Problem }): ReactNode =>
  [problem.acknowledged, problem.silenced].map(
    (note) =>
      note && (
        <span key={note.id} className={`${styles.reason} ${styles.quiet}`}>
          {noteOf(note)}
        </span>
      ),
  );

function BeganAs({ problem }: { readonly problem: Problem }): ReactNode {
  const change = changeOf(problem);
  return (
    change && (
      <span className={`${styles.reason} ${styles.quiet}`}>
        It started at {formatMoment(problem.openedAtUnixMs)} as “{change.firstTitle}”, and changed at{' '}
        {formatMoment(change.atUnixMs)}.
      </span>
    )
  );
}

export function ClosedProblems({ title, of }: { readonly title: string; readonly of: readonly Problem[] }): ReactNode {
  const [isWhole, setIsWhole] = useState(false);
  if (of.length === 0) return null;
  return (
    <Section title={title}>
      <ul className={styles.rows}>
        {(isWhole ? of : of.slice(0, CLOSED_ROWS_MAX)).map((one) => (
          <li key={`${one.key} ${one.openedAtUnixMs}`}>
            <Link href={problemLink(one.key, one.openedAtUnixMs)}>
              <Shape state="left" />
              <span>{one.title}</span>
              <span className={`${styles.reason} ${styles.quiet}`}>
                {formatDayAndMinute(one.openedAtUnixMs)},{' '}
                {one.partOf === undefined ? formatEnd(one) : 'merged into a larger one'}
              </span>
              <BeganAs problem={one} />
            </Link>
          </li>
        ))}
      </ul>
      {of.length <= CLOSED_ROWS_MAX ? null : (
        <p className={styles.note}>
          <Button aria-expanded={isWhole} onClick={() => setIsWhole(!isWhole)}>
            {isWhole ? 'Show fewer' : `Show all ${of.length}`}
          </Button>
        </p>
      )}
    </Section>
  );
}
