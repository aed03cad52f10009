/** An inline error message for a failed request. */
import { withStop } from '@muster/explain';
import type { ReactNode } from 'react';
import type { Fault } from '../data/requests.js';
import styles from './fault.module.css';

export const FaultLine = ({ fault, what }: { readonly fault: Fault | null; readonly what: string }): ReactNode =>
  fault === null ? null : (
    <p className={styles.fault} role="alert">
      {what}: {withStop(fault.message)}
    </p>
  );
