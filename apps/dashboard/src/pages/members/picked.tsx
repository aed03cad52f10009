/** The bar below the table, which names the picked members and acts on all of them. */
import { formatCount } from '@muster/explain';
import type { ReactNode } from 'react';
import { useMembers } from '../../data/hooks.js';
import { Button } from '../../parts/button.js';
import { ACTIONS, LIFTS } from '../member/actions-of.js';
import { useActions } from '../member/actions.js';
import styles from './picked.module.css';

interface PickedProps {
  readonly nodeIds: ReadonlySet<string>;
  readonly onClear: () => void;
}

/** Only reversible actions are offered in bulk. The others are on each member's page. */
const FOR_MANY = [ACTIONS.drain, ACTIONS.cordon, LIFTS.draining, LIFTS.cordoned];

export function Picked({ nodeIds, onClear }: PickedProps): ReactNode {
  const members = useMembers().filter(({ nodeId }) => nodeIds.has(nodeId));
  const { buttonOf, below } = useActions(members);
  if (members.length === 0) return null;
  return (
    <section className={styles.picked} aria-label="Picked members">
      {/* A filter may hide some of them. */}
      <p className={styles.names}>
        <b>{formatCount(members.length, 'member')} picked:</b> {members.map(({ nodeId }) => nodeId).join(', ')}{' '}
        <Button onClick={onClear}>Clear</Button>
      </p>
      {FOR_MANY.map(buttonOf)}
      {below}
    </section>
  );
}
