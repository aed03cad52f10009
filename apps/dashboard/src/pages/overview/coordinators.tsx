/** Who decides, and how many of them may still fail. */
import type { CoordinatorsView } from '@muster/contracts';
import { memo, type ReactNode } from 'react';
import { Link } from 'wouter';
import { useIsExposed } from '../../data/hooks.js';
import { Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { coordinatorStatusOf } from '../coordinators/texts.js';
import styles from './coordinators.module.css';

interface CoordinatorsProps {
  /** Undefined: not known yet. */
  readonly of: CoordinatorsView | undefined;
}

export const Coordinators = memo(function Coordinators({ of: value }: CoordinatorsProps): ReactNode {
  const isExposed = useIsExposed();
  // A cluster whose gateways share a backend has no coordinators.
  if (value === undefined || value.coordinators.length === 0) return null;
  return (
    <Section title="Coordinators" more={<Link href="/coordinators">More</Link>}>
      <ul className={styles.rows}>
        {value.coordinators.map((one) => {
          const { shape, label } = coordinatorStatusOf(one);
          return (
            <li key={one.nodeId}>
              <Shape state={shape} />
              <span className={styles.name}>{one.nodeId}</span>
              <span>{label}</span>
            </li>
          );
        })}
      </ul>
      {value.coordinators.length > 1 && <p className={styles.note}>{reserveOf(value)}</p>}
      {isExposed ? (
        <p className={styles.note}>Access is open: anyone who can reach one of them can change members.</p>
      ) : null}
    </Section>
  );
});

function reserveOf({ hasQuorum, mayFail }: CoordinatorsView): string {
  if (!hasQuorum) return 'Too few of them are reachable for a quorum.';
  if (mayFail === 0) return 'One failure would lose the quorum.';
  return `The cluster can lose ${mayFail === 1 ? 'one' : mayFail} of them.`;
}
