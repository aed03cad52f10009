/** The layout of every page: a headline, an explanation, then the content. */
import { type ReactNode, useEffect } from 'react';
import { Notices } from './notices.js';
import styles from './page.module.css';

export interface PageProps {
  /** Title of the browser tab, before `· Muster`. */
  readonly title: string;
  /** The page's main finding. */
  readonly headline: ReactNode;
  /** Continues the headline in a muted style. */
  readonly rest?: string;
  /** A sentence or two below. */
  readonly lead?: ReactNode;
  /** Below that: counts, filters. */
  readonly below?: ReactNode;
  /** Buttons, at the right of the headline. */
  readonly actions?: ReactNode;
  /** A picture above the narrow column. */
  readonly picture?: ReactNode;
  readonly children?: ReactNode;
}

/** A longer `rest` is set smaller, below the headline. Characters. */
const REST_LENGTH_MAX = 50;

export function Page({ title, headline, rest = '', lead, below, actions, picture, children }: PageProps): ReactNode {
  useEffect(() => {
    document.title = title === '' ? 'Muster' : `${title} · Muster`;
  }, [title]);
  return (
    <main className={styles.page} id="main" tabIndex={-1}>
      <Notices />
      <header className={styles.top}>
        <div className={styles.says}>
          <h1 className={styles.headline}>
            <span>{headline}</span>{' '}
            {rest === '' ? null : (
              <span className={rest.length > REST_LENGTH_MAX ? styles.long : styles.rest}>{rest}</span>
            )}
          </h1>
          {lead === undefined || lead === '' ? null : <p className={styles.lead}>{lead}</p>}
          {below === undefined ? null : <div className={styles.below}>{below}</div>}
        </div>
        {actions === undefined ? null : <div className={styles.actions}>{actions}</div>}
        {picture === undefined ? null : <div className={styles.picture}>{picture}</div>}
      </header>
      {children}
    </main>
  );
}

/** Main content beside a narrower column; on narrow screens one below the other. */
export function Columns({ children, aside }: { readonly children: ReactNode; readonly aside: ReactNode }): ReactNode {
  return (
    <div className={styles.columns}>
      <div className={styles.main}>{children}</div>
      <aside className={styles.aside}>{aside}</aside>
    </div>
  );
}

export interface SectionProps {
  readonly title: string;
  /** The heading is for screen readers only. */
  readonly isQuiet?: boolean;
  /** In the narrow column. Where there is only one column, it comes before the main one. */
  readonly isFirst?: boolean;
  /** A link or a button at the right of the heading. */
  readonly more?: ReactNode;
  readonly id?: string;
  readonly children: ReactNode;
}

export function Section({ title, isQuiet = false, isFirst = false, more, id, children }: SectionProps): ReactNode {
  return (
    <section className={isFirst ? styles.first : styles.section} id={id}>
      <div className={isQuiet ? styles.hidden : styles.sectionHead}>
        <h2>{title}</h2>
        {more}
      </div>
      {children}
    </section>
  );
}

/** For screen readers. */
export const Hidden = ({ children }: { readonly children: ReactNode }): ReactNode => (
  <span className={styles.hidden}>{children}</span>
);
