/** Says that an action was refused, or that its outcome is unknown. */
import { withStop } from '@muster/explain';
import type { ReactNode } from 'react';
import type { Outcome } from '../data/actions.js';
import styles from './outcome.module.css';

interface OutcomeLineProps {
  readonly of: Outcome<unknown> | undefined;
  /** The members that it concerns. */
  readonly names?: string;
}

export function OutcomeLine({ of, names }: OutcomeLineProps): ReactNode {
  if (of === undefined || of.kind === 'done') return null;
  const to = names === undefined ? '' : ` to ${names}`;
  return (
    <p className={styles[of.kind]} role="alert">
      {of.kind === 'refused'
        ? withStop(of.message.startsWith(`${names} was not `) ? of.message : `Nothing was done${to}: ${of.message}`)
        : `No answer came, so it may have been done${to}. The page shows what is so as soon as it can read that.`}
    </p>
  );
}
