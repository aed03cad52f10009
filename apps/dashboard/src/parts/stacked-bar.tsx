/** The parts of a whole, as one bar. */
import type { ReactNode } from 'react';
import styles from './stacked-bar.module.css';

export interface Part {
  readonly text: string;
  /** Its share of the whole. 0..1. */
  readonly value: number;
  /** Chooses the colour. 0 to 3, as for the layers of a plot. */
  readonly layer: number;
}

/** `length`: the share of its room that the bar fills. 0..1. */
export const StackedBar = ({
  parts,
  length = 1,
}: {
  readonly parts: readonly Part[];
  readonly length?: number;
}): ReactNode =>
  parts.length === 0 ? null : (
    <span
      className={styles.bar}
      style={{ width: `${100 * length}%` }}
      role="img"
      aria-label={parts.map(({ text }) => text).join(', ')}
    >
      {parts.map(({ text, value, layer }) => (
        <i key={text} title={text} data-layer={layer} style={{ width: `${100 * value}%` }} />
      ))}
    </span>
  );

export const BarLegend = ({ parts }: { readonly parts: readonly Omit<Part, 'value'>[] }): ReactNode => (
  <ul className={styles.legend}>
    {parts.map(({ text, layer }) => (
      <li key={text}>
        <i data-layer={layer} /> {text}
      </li>
    ))}
  </ul>
);
