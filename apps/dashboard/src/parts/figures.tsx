/** A row of large figures. */
import type { ReactNode } from 'react';
import styles from './figures.module.css';

/** `out`: something fails. `doubt`: something is worse than usual. */
export type Tone = 'out' | 'doubt' | undefined;

export const Figures = ({ children }: { readonly children: ReactNode }): ReactNode => (
  <dl className={styles.figures}>{children}</dl>
);

interface FigureProps {
  readonly name: string;
  readonly value?: ReactNode;
  readonly tone?: Tone;
  /** Follows the value in small type. */
  readonly note?: ReactNode;
  /** A picture below the value. */
  readonly children?: ReactNode;
}

export const Figure = ({ name, value, tone, note, children }: FigureProps): ReactNode => (
  <div className={value === undefined ? styles.wide : undefined}>
    <dt>{name}</dt>
    <dd>
      <b className={tone && styles[tone]}>{value}</b> {note ? <small>{note}</small> : null}
      {children}
    </dd>
  </div>
);
