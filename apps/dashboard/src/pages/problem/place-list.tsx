/** A list of links to other pages. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import styles from './page.module.css';
import type { Place } from './places.js';

export const Places = ({
  of,
  children,
}: {
  readonly of: readonly Place[];
  readonly children?: ReactNode;
}): ReactNode => (
  <ul className={styles.places}>
    {of.map(([href, text]) => (
      <li key={href}>
        <Link href={href}>{text}</Link>
      </li>
    ))}
    {children}
  </ul>
);
