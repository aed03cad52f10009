/** The layout of every page: a title with a badge of state, at most a line of text, then panels. */
import { type ReactNode, useEffect, useState } from 'react';
import { Badge, type Status } from './badge.js';
import { Notices } from './notices.js';
import styles from './page.module.css';

export interface PageProps {
  /** Names the subject. It claims nothing, so it is there before any data. */
  readonly title: string;
  /** Title of the browser tab, before `· Muster`. Default: `title`. */
  readonly tab?: string;
  readonly status?: Status | undefined;
  /** A finding that the badge cannot hold. */
  readonly headline?: ReactNode;
  /** `rest` and `lead` continue the headline in a muted style. */
  readonly rest?: string;
  readonly lead?: ReactNode;
  /** How the page is to be read. It stays behind a button. */
  readonly about?: ReactNode;
  /** Buttons, at the right of the title. */
  readonly actions?: ReactNode;
  readonly children?: ReactNode;
}

export function Page(props: PageProps): ReactNode {
  const { title, tab = title, status, headline, rest, lead, about, actions, children } = props;
  const [isExplained, setIsExplained] = useState(false);
  useEffect(() => {
    document.title = tab === '' ? 'Muster' : `${tab} · Muster`;
  }, [tab]);
  return (
    <main className={styles.page} id="main" tabIndex={-1}>
      <Notices />
      <header className={styles.top}>
        <div className={styles.title}>
          <h1>
            <span>{title}</span> {status && <Badge of={status} />}
          </h1>
          {about ? (
            <button
              type="button"
              className={styles.info}
              aria-label="About this page"
              aria-expanded={isExplained}
              onClick={() => setIsExplained(!isExplained)}
            />
          ) : null}
        </div>
        {headline || rest || lead ? (
          <p className={styles.finding}>
            <span>{headline}</span> {rest} {lead}
          </p>
        ) : null}
        {actions ? <div className={styles.actions}>{actions}</div> : null}
      </header>
      {isExplained && about ? <div className={styles.about}>{about}</div> : null}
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
  /** A link or a button at the right of the heading. */
  readonly more?: ReactNode;
  readonly id?: string;
  readonly children: ReactNode;
}

/** A panel. */
export function Section({ title, isQuiet = false, more, id, children }: SectionProps): ReactNode {
  return (
    <section className={isQuiet ? styles.quiet : styles.section} id={id}>
      <div className={isQuiet ? styles.hidden : styles.sectionHead}>
        <h2>{title}</h2>
        {more}
      </div>
      {children}
    </section>
  );
}

/** A panel that is closed until it is wanted. */
export const Disclosure = ({
  title,
  isOpen = false,
  children,
}: Pick<SectionProps, 'title' | 'children'> & { readonly isOpen?: boolean }): ReactNode => (
  <details className={styles.disclosure} open={isOpen}>
    <summary>
      <h2>{title}</h2>
    </summary>
    {children}
  </details>
);

/** For screen readers. */
export const Hidden = ({ children }: { readonly children: ReactNode }): ReactNode => (
  <span className={styles.hidden}>{children}</span>
);
