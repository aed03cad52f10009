/** A small line without axes. Its scale begins at zero. */
import type { ReactNode } from 'react';
import styles from './sparkline.module.css';
import { outlineOf, type Values } from './trend-plots.js';

interface SparklineProps {
  readonly values: Values;
  /** What the line shows, for screen readers. */
  readonly label: string;
  /** The part of each value that has failed. 0..1. */
  readonly failedShares?: Values;
  /** The scale reaches at least this far, so that noise does not fill it. */
  readonly topMin?: number;
}

export function Sparkline({ values, label, failedShares = [], topMin = 0 }: SparklineProps): ReactNode {
  const top = Math.max(Number.MIN_VALUE, topMin, ...values.map(Number));
  const { line, area } = outlineOf(values, top);
  const failed = values.map((value, step) => (value && failedShares[step] ? value * failedShares[step] : null));
  return (
    <svg
      className={styles.sparkline}
      viewBox={`0 0 ${values.length} 100`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      <path className={styles.area} d={area} />
      <path className={styles.failed} d={outlineOf(failed, top).area} />
      <path className={styles.line} d={line} />
    </svg>
  );
}
