/** The frame around every page: navigation, live indicator and current user. */
import type { ClusterLeases, ConsumerGroups } from '@muster/contracts';
import { type ReactNode, useEffect, useRef } from 'react';
import { Link, useLocation } from 'wouter';
import { useClusterName, useIsKnown, useLacksQuorum, useLink } from '../data/hooks.js';
import { Reads, useRead } from '../data/reads.js';
import { useVisit } from '../data/session.js';
import { useHasStorage } from '../parts/storage.js';
import { ZONE } from '../parts/time.js';
import { Finder } from './finder.js';
import styles from './frame.module.css';
import { TabIcon } from './icons.js';
import { Keys } from './keys.js';
import { LiveBadge } from './live-badge.js';
import { SignedOut, SigningOut, SignInOver } from './sign-in.js';
import { tabOf, TABS } from './tabs.js';
import { switchTheme } from './theme.js';
import { Who } from './who.js';

const USE = { subject: null, everyMs: 30_000 };

/** Each coordinator reads the heartbeats in a group of its own. */
const isOfCoordinator = ({ group, members }: ConsumerGroups['groups'][number]): boolean =>
  group === `coordinator-${members[0]}`;

/** The paths of features that this cluster does not use. Their addresses and keys still work. */
function useUnusedTabs(): string[] {
  const mayAsk = [useIsKnown(), !useLacksQuorum()].every(Boolean);
  const groups = useRead<ConsumerGroups>(mayAsk ? '/cluster/groups' : null, USE).value;
  const leases = useRead<ClusterLeases>(mayAsk ? '/cluster/leases?limit=1' : null, USE).value;
  return [
    ...(useHasStorage() ? [] : ['/logs', '/history']),
    ...(groups?.groups.every(isOfCoordinator) && groups.kafkas.length === 0 ? ['/groups'] : []),
    ...(leases?.leases.length === 0 ? ['/leases'] : []),
  ];
}

/** A change of user mounts everything anew, so that nothing that was read or typed stays, and all is read again. */
export function Frame({ children }: { readonly children: ReactNode }): ReactNode {
  const { number, signingOut } = useVisit();
  const isClosed = useLink().state === 'signed-out';
  if (signingOut !== null) return <SigningOut hindrance={signingOut} />;
  return (
    <>
      <Reads key={`${number} ${isClosed}`}>
        <div className={styles.shell}>
          <Header />
          {isClosed ? <SignedOut /> : children}
        </div>
      </Reads>
      <SignInOver />
      <Keys />
    </>
  );
}

function Header(): ReactNode {
  const [location] = useLocation();
  const here = tabOf(location);
  const unused = useUnusedTabs();
  const tabs = TABS.filter(({ path }) => path === here || !unused.includes(path));
  const nav = useRef<HTMLElement>(null);
  // On a phone, the tab of this page may lie beyond the edge. `scrollIntoView` would move the start of the Tab key too.
  useEffect(() => {
    const { offsetLeft = 0, offsetWidth = 0 } = nav.current?.querySelector<HTMLElement>('[aria-current]') ?? {};
    nav.current?.scrollTo({ left: offsetLeft - (nav.current.clientWidth - offsetWidth) / 2 });
  }, [here, tabs.length]);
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
        <Finder />
        <nav ref={nav} className={styles.nav} aria-label="Pages">
          {tabs.map(({ path, name }) => (
            <Link key={path} href={path} aria-current={path === here ? 'page' : undefined}>
              <TabIcon path={path} />
              {name}
            </Link>
          ))}
        </nav>
        <div className={styles.tools}>
          <LiveBadge />
          <abbr className={styles.zone} title={`Times are in ${ZONE.name}. Messages give them in UTC.`}>
            {ZONE.short}
          </abbr>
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
