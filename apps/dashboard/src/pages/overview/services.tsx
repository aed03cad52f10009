/** Services that are down or impaired, worst first, each with the members and the cause. */
import { spellCount, spellNames } from '@muster/explain';
import { servicesOf } from '@muster/membership';
import { memo, type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { queryFor } from '../../data/filter.js';
import { useMembers } from '../../data/hooks.js';
import { Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import styles from './incidents.module.css';

const ROWS_MAX = 6;

export const Services = memo(function Services(): ReactNode {
  const members = useMembers();
  const troubled = useMemo(() => servicesOf(members).filter(({ faultyCount }) => faultyCount > 0), [members]);
  if (troubled.length === 0) return null;
  const hidden = troubled.slice(ROWS_MAX).map(({ name }) => name);
  return (
    <Section title="Services in trouble">
      <ul className={styles.rows}>
        {troubled.slice(0, ROWS_MAX).map(({ name, state, reason, servingCount, expectedCount }) => (
          <li key={name}>
            <Link href={`/members${queryFor({ service: name })}`}>
              <Shape state={state === 'down' ? 'down' : 'degraded'} />
              <b>{name}</b>
              <span className={styles.why}>
                {state === 'down' ? 'Down' : 'Impaired'}: {reason}
              </span>
              <span className={styles.age}>
                {servingCount} of {expectedCount} serving
              </span>
            </Link>
          </li>
        ))}
      </ul>
      {hidden.length === 0 ? null : (
        <p className={styles.more}>
          and {spellCount(hidden.length, 'more service')}: {spellNames(hidden)}
        </p>
      )}
    </Section>
  );
});
