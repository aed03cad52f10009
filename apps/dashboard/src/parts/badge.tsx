/** A state in a word, with its colour and its shape. */
import type { State } from '@muster/explain';
import type { ReactNode } from 'react';
import styles from './badge.module.css';
import { Shape } from './shape.js';

export type Status = readonly [shape: State, label: string];

const TONES: Readonly<Partial<Record<State, string | undefined>>> = {
  down: styles.out,
  suspected: styles.doubt,
  degraded: styles.doubt,
  healthy: styles.well,
  joining: styles.well,
};

export const Badge = ({ of: [shape, label] }: { readonly of: Status }): ReactNode => (
  <span className={`${styles.badge} ${TONES[shape] ?? ''}`}>
    <Shape state={shape} />
    {label}
  </span>
);
