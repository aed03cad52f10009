/** What a problem says below its title, each thing once: the harm, what to do, and the evidence. */
import type { Affected, Problem } from '@muster/contracts';
import {
  affectedName,
  describeLostWork,
  formatNames,
  formatNumber,
  formatSeconds,
  measureLastedMs,
  splitAdvice,
  symptomTitles,
} from '@muster/explain';
import type { ReactNode } from 'react';
import { BUTTON_CLASS } from '../../parts/button.js';
import { Figure, Figures } from '../../parts/figures.js';

import { formatPercent } from '../../parts/trend-plots.js';
import { Command } from './command.js';
import styles from './summary.module.css';

/** The path among the evidence names all of them. */
const LINES_MAX = 3;
const NAMES_MAX = 4;

export function Summary({ problem }: { readonly problem: Problem }): ReactNode {
  const { impact, affected = [], advice, reason } = problem;
  const hasHarm = Boolean(impact) || affected.length > 0;
  return (
    <div className={styles.summary}>
      {hasHarm ? (
        <Row title="Impact">
          {impact ? <b>{impact}</b> : null}
          <AffectedList of={affected} />
        </Row>
      ) : (
        reason !== '' && <Row title="Details">{reason}</Row>
      )}
      {advice !== '' && (
        <Row title="What to do">
          {splitAdvice(advice).map((part, at) =>
            'command' in part ? (
              <Command key={`${at} ${part.command}`} text={part.command} />
            ) : (
              <p key={at}>{part.text}</p>
            ),
          )}
        </Row>
      )}
      <TeamLinks problem={problem} />
      <Evidence problem={problem} />
    </div>
  );
}

/** What a closed problem has cost. */
export function Outcome({ problem }: { readonly problem: Problem }): ReactNode {
  const { severity, lostWork, failedShare, downCount, affected = [] } = problem;
  return (
    <>
      <Figures>
        <Figure name="Lasted" value={formatSeconds(measureLastedMs(problem))} />
        <Figure name="Severity" value={severity} />
        {failedShare ? <Figure name="Failed at its worst" value={formatPercent(failedShare)} /> : null}
        {downCount ? <Figure name="Members lost" value={formatNumber(downCount)} /> : null}
      </Figures>
      <div className={styles.summary}>
        {lostWork && <Row title="Lost in total">{describeLostWork(lostWork).replace(/^a/, 'A')}.</Row>}
        {affected.length > 0 && <Row title="Affected">{formatNames(affected.map(affectedName), NAMES_MAX)}</Row>}
        <TeamLinks problem={problem} />
        <Evidence problem={problem} />
      </div>
    </>
  );
}

/** The texts of a closed problem were written while it lasted, so they are only quoted. */
function Evidence({ problem }: { readonly problem: Problem }): ReactNode {
  const { impact = '', affected = [], reason, earlier, closedAtUnixMs } = problem;
  const isOpen = closedAtUnixMs === undefined;
  const isInSummary = isOpen && impact === '' && affected.length === 0;
  const texts = [isOpen ? earlier && `Before: ${earlier}.` : impact, isInSummary ? '' : reason].filter(Boolean);
  const symptoms = symptomTitles(problem);
  if (texts.length + symptoms.length === 0) return null;
  return (
    <details>
      <summary>{isOpen ? 'Evidence' : 'The message at its worst'}</summary>
      <div className={styles.answer}>
        {texts.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {symptoms.length > 0 && (
          <ul className={styles.symptoms} aria-label="Symptoms">
            {symptoms.map((title) => (
              <li key={title}>{title}</li>
            ))}
          </ul>
        )}
      </div>
    </details>
  );
}

const Row = ({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode => (
  <section>
    <h2>{title}</h2>
    <div className={styles.answer}>{children}</div>
  </section>
);

const TeamLinks = ({ problem: { links = [] } }: { readonly problem: Problem }): ReactNode =>
  links.length > 0 && (
    <Row title="Links">
      <div className={styles.links}>
        {links.map(({ name, url }) => (
          <a key={name} className={BUTTON_CLASS} href={url} target="_blank" rel="noreferrer">
            {name}
          </a>
        ))}
      </div>
    </Row>
  );

/** Those that suffer the same share a line, and those that are critical come first. */
function AffectedList({ of }: { readonly of: readonly Affected[] }): ReactNode {
  const rank = ({ severity }: Affected): number => Number(severity === 'critical');
  const sorted = of.toSorted((a, b) => rank(b) - rank(a));
  const lines = [...Map.groupBy(sorted, ({ effect, evidence }) => effect || evidence)];
  const restCount = lines.slice(LINES_MAX).flatMap(([, parties]) => parties).length;
  return (
    of.length > 0 && (
      <ul aria-label="Affected">
        {lines.slice(0, LINES_MAX).map(([effect, parties]) => (
          <li key={effect}>{[formatNames(parties.map(affectedName), NAMES_MAX), effect].filter(Boolean).join(': ')}</li>
        ))}
        {restCount > 0 && <li>and {restCount} more</li>}
      </ul>
    )
  );
}
