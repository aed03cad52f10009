/** The texts of `Mixtures`. */
import type { MemberRecord } from '@muster/contracts';
import { asSentence, capital, exclusionGroupsOf, formatCount, splitAdvice } from '@muster/explain';
import { formatMixture, type Mixture } from '@muster/membership';
import type { ReactNode } from 'react';
import styles from './mixtures.module.css';
import { Section } from './page.js';

export interface WarningsProps {
  readonly mixtures: readonly Mixture[];
  readonly excluded: readonly Pick<MemberRecord, 'nodeId' | 'status' | 'service' | 'excluded'>[];
  readonly service: string | undefined;
}

const SHOWN_MAX = 3;

export function MixtureWarnings({ mixtures, excluded, service }: WarningsProps): ReactNode {
  const exclusions = exclusionGroupsOf(excluded, service);
  const groups = {
    'Members of another environment': exclusions.filter(({ cause }) => cause === 'environment'),
    'Members without a token': exclusions.filter(({ cause }) => cause !== 'environment'),
    'Environments are mixed': mixtures.filter(({ kind }) => kind !== 'program').map(wordsOf),
    'Programs share a name': mixtures.filter(({ kind }) => kind === 'program').map(wordsOf),
  };
  return Object.entries(groups).map(([title, own]) =>
    own[0] === undefined ? null : (
      <Section key={title} title={title}>
        <div className={styles.mixture}>
          {own.slice(0, SHOWN_MAX).map(({ text }) => (
            <p key={text}>{text}.</p>
          ))}
          {own.length > SHOWN_MAX ? (
            <p>
              <code>muster doctor</code> lists {formatCount(own.length - SHOWN_MAX, 'more case')}.
            </p>
          ) : null}
          <p className={styles.remedy}>
            {splitAdvice(own[0].remedy).map((part) =>
              'command' in part ? <code key={part.command}>{part.command}</code> : `${part.text} `,
            )}
          </p>
        </div>
      </Section>
    ),
  );
}

function wordsOf(mixture: Mixture): Record<'text' | 'remedy', string> {
  const { text, remedy } = formatMixture(mixture);
  return { text: mixture.service === undefined ? capital(text) : text, remedy: asSentence(remedy) };
}
