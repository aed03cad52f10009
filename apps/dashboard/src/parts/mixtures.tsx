/** Warns of environments or programs that are judged as one. */
import { asSentence, capital, formatCount } from '@muster/explain';
import { distinctMixtures, formatMixture, mixturesOf } from '@muster/membership';
import { type ReactNode, useMemo } from 'react';
import { useMembers } from '../data/hooks.js';
import styles from './mixtures.module.css';
import { Section } from './page.js';

const SHOWN_MAX = 3;

export function Mixtures({ service }: { readonly service?: string }): ReactNode {
  const members = useMembers();
  const mixtures = useMemo(() => distinctMixtures(mixturesOf(members, service)), [members, service]);
  const groups = {
    'Environments are mixed': mixtures.filter(({ kind }) => kind !== 'program'),
    'Programs share a name': mixtures.filter(({ kind }) => kind === 'program'),
  };
  return Object.entries(groups).map(([title, own]) =>
    own[0] === undefined ? null : (
      <Section key={title} title={title}>
        <div className={styles.mixture}>
          {own.slice(0, SHOWN_MAX).map((one) => {
            const { text } = formatMixture(one);
            return <p key={text}>{one.service === undefined ? capital(text) : text}.</p>;
          })}
          {own.length > SHOWN_MAX ? (
            <p>
              <code>muster doctor</code> lists {formatCount(own.length - SHOWN_MAX, 'more case')}.
            </p>
          ) : null}
          <p className={styles.remedy}>{asSentence(formatMixture(own[0]).remedy)}</p>
        </div>
      </Section>
    ),
  );
}
