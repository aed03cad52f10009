/** The frame around every page: navigation, live indicator and current user. */
import type { ClusterLeases, ConsumerGroups } from '@muster/contracts';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'wouter';
import { useAnswer, useClusterName, useHasQuorum, useIsKnown } from '../data/hooks.js';
import { useHasStorage } from '../parts/storage.js';
import { Finder } from './finder.js';
import styles from './frame.module.css';
import { Keys } from './keys.js';
import { LiveBadge } from './live-badge.js';
import { SignInOver } from './sign-in.js';
import { tabOf, TABS } from './tabs.js';
import { switchTheme } from './theme.js';
import { Who } from './who.js';

const USE_EVERY_MS = 30_000;

/** Each coordinator reads the heartbeats in a group of its own. */
const isOfCoordinator = ({ group, members }: ConsumerGroups['groups'][number]): boolean =>
  group === `coordinator-${members[0]}`;

/** The paths of features that this cluster does not use. Their addresses and keys still work. */
function useUnusedTabs(): string[] {
  const mayAsk = [useIsKnown(), useHasQuorum()].every(Boolean);
  const groups = useAnswer<ConsumerGroups>(mayAsk ? '/cluster/groups' : null, USE_EVERY_MS).value;
  const leases = useAnswer<ClusterLeases>(mayAsk ? '/cluster/leases?limit=1' : null, USE_EVERY_MS).value;
  return [
    ...(useHasStorage() ? [] : ['/logs', '/history']),
    ...(groups?.groups.every(isOfCoordinator) && groups.kafkas.length === 0 ? ['/groups'] : []),
    ...(leases?.leases.length === 0 ? ['/leases'] : []),
  ];
}

export function Frame({ children }: { readonly children: ReactNode }): ReactNode {
  const [location] = useLocation();
  const here = tabOf(location);
  const unused = useUnusedTabs();
  const tabs = TABS.filter(({ path }) => path === here || !unused.includes(path));
  return (
    <>
      <a className={styles.skip} href="#main">
        Skip to the content
      </a>
      {here === '/' ? (
        <a className={styles.skip} href="#map">
          Skip to the map
        </a>
      ) : null}
      <header className={styles.frame}>
        <Link className={styles.brand} href="/">
          <Logo />
          Muster
          <Cluster />
        </Link>
        <nav className={styles.nav} aria-label="Pages">
          {tabs.map(({ path, name }) => (
            <Link key={path} href={path} aria-current={path === here ? 'page' : undefined}>
              {name}
            </Link>
          ))}
        </nav>
        <div className={styles.tools}>
          <Finder />
          <LiveBadge />
          <button
            type="button"
            className={styles.icon}
            aria-label="Switch between light and dark"
            onClick={switchTheme}
          >
            <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
              <circle cx="8" cy="8" r="6.2" fill="none" stroke="currentColor" strokeWidth="1.5" />
              <path d="M8 1.8a6.2 6.2 0 0 1 0 12.4z" fill="currentColor" />
            </svg>
          </button>
          <Who />
        </div>
      </header>
      {children}
      <SignInOver />
      <Keys />
    </>
  );
}

/** Shows a custom cluster name, so that users with several clusters can tell them apart. */
function Cluster(): ReactNode {
  const name = useClusterName();
  return name === '' || name === 'muster' ? null : <span className={styles.cluster}>{name}</span>;
}

const Logo = (): ReactNode => (
  <svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true" fill="currentColor">
    <rect x="1" y="1" width="7" height="7" rx="2" />
    <rect x="10" y="1" width="7" height="7" rx="2" />
    <rect x="1" y="10" width="7" height="7" rx="2" />
    <rect x="10.9" y="10.9" width="5.2" height="5.2" rx="1.4" fill="none" stroke="currentColor" strokeWidth="1.8" />
  </svg>
);
