/** The first screen of a problem, below its title: who is affected, what to do, and the details. */
import type { Affected, Problem } from '@muster/contracts';
import { affectedName, describeLostWork, splitAdvice, symptomTitles } from '@muster/explain';
import type { ReactNode } from 'react';
import { Command } from './command.js';
import styles from './summary.module.css';

/** The path further down names all of them. */
const NAMED_MAX = 6;

export function Summary({ problem }: { readonly problem: Problem }): ReactNode {
  const { impact, affected = [], advice, reason, earlier, closedAtUnixMs, lostWork, links = [] } = problem;
  const isOpen = closedAtUnixMs === undefined;
  const symptoms = symptomTitles(problem);
  return (
    <div className={styles.summary}>
      {lostWork && <Row title="Lost in total">{describeLostWork(lostWork).replace(/^a/, 'A')}.</Row>}
      {impact ? <Row title="Impact">{impact}</Row> : null}
      {affected.length > 0 && (
        <Row title="Affected">
          <AffectedList of={affected} />
        </Row>
      )}
      {isOpen && advice !== '' && (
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
      {links.length > 0 && (
        <Row title="Links">
          <p className={styles.links}>
            {links.map(({ name, url }) => (
              <a key={name} href={url} target="_blank" rel="noreferrer">
                {name}
              </a>
            ))}
          </p>
        </Row>
      )}
      {isOpen && earlier !== undefined && <Row title="Before">{earlier}.</Row>}
      {reason !== '' && <Row title="Details">{reason}</Row>}
      {symptoms.length > 0 && (
        <Row title="Symptoms">
          <ul>
            {symptoms.map((title) => (
              <li key={title}>{title}</li>
            ))}
          </ul>
        </Row>
      )}
    </div>
  );
}

const Row = ({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode => (
  <section>
    <h2>{title}</h2>
    <div className={styles.answer}>{children}</div>
  </section>
);

/** Those that are critical come first. */
function AffectedList({ of }: { readonly of: readonly Affected[] }): ReactNode {
  const rank = ({ severity }: Affected): number => Number(severity === 'critical');
  const sorted = of.toSorted((a, b) => rank(b) - rank(a));
  return (
    <ul>
      {sorted.slice(0, NAMED_MAX).map((party) => (
        <li key={party.key}>{[affectedName(party), party.effect || party.evidence].filter(Boolean).join(': ')}</li>
      ))}
      {sorted.length > NAMED_MAX && <li>and {sorted.length - NAMED_MAX} more</li>}
    </ul>
  );
}
