/** Says what the page is loading, what it cannot read, and how old that makes what it shows. */
import { asSentence, capital, formatNames, withStop } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useLocation } from 'wouter';
import { useEachSecond, useIsKnown, useLacksQuorum, useLink } from '../data/hooks.js';
import { type Gap, useGaps } from '../data/reads.js';
import { store } from '../data/store.js';
import styles from './notices.module.css';
import { Ago, formatAge } from './time.js';

const namesOf = (gaps: readonly Gap[]): string => formatNames([...new Set(gaps.map(({ subject }) => subject))], 4);

export function Notices(): ReactNode {
  const [gaps, link, isKnown, lacksQuorum, [path]] = [
    useGaps(),
    useLink(),
    useIsKnown(),
    useLacksQuorum(),
    useLocation(),
  ];
  const isLost = link.state === 'lost';
  // A gateway that is away fails every read, which needs no line of its own.
  const failed = gaps.filter(({ fault }) => fault !== null && !(isLost && link.why === null && fault.statusCode === 0));
  const isLoading = gaps.some(({ fault }) => fault === null) || (!isKnown && !isLost);
  // The overview says both in its headline.
  const isOverview = path === '/' && isKnown;
  return (
    <>
      {isLoading && <p className={styles.loading}>Loading…</p>}
      <div className={styles.notices}>
        {isLost && !isOverview && <Lost why={link.why} isKnown={isKnown} />}
        {lacksQuorum && !isLost && !isOverview && path !== '/coordinators' && (
          <p role="alert">
            <b>The cluster has no quorum.</b> What you see may be out of date, and nothing can be changed.{' '}
            <Link href="/">The overview says why.</Link>
          </p>
        )}
        {Array.from(
          Map.groupBy(failed, ({ fault }) => fault?.message ?? ''),
          ([message, own]) => (
            <Failed key={message} message={message} gaps={own} />
          ),
        )}
      </div>
    </>
  );
}

function Lost({ why, isKnown }: { readonly why: string | null; readonly isKnown: boolean }): ReactNode {
  const age = useEachSecond(() => formatAge(store.ageMs()));
  return (
    <p>
      <span role="alert">
        <b>{isKnown ? 'This page has lost its connection to the gateway.' : 'The members could not be read.'}</b>{' '}
        {why === null ? 'The gateway is not responding.' : asSentence(why)}
      </span>{' '}
      {isKnown ? `What you see is ${age} old; the` : 'The'} page keeps retrying.
    </p>
  );
}

/** The age is outside the alert, so that a screen reader does not repeat it each second. */
function Failed({ message, gaps }: { readonly message: string; readonly gaps: readonly Gap[] }): ReactNode {
  // The API names its own parameters, which the reader has never typed.
  if (gaps.every(({ fault }) => fault?.statusCode === 400))
    return (
      <details>
        <summary>
          <span role="alert">
            <b>{capital(namesOf(gaps))} cannot be shown for this address.</b> Choose another period or filter.
          </span>
        </summary>
        {withStop(message)}
      </details>
    );
  const times = gaps.flatMap(({ readAtUnixMs }) => readAtUnixMs ?? []);
  return (
    <p>
      <span role="alert">
        <b>{capital(namesOf(gaps))} could not be read:</b> {withStop(message)}
      </span>
      {times.length > 0 && (
        <>
          {' '}
          What you see is <Ago unixMs={Math.min(...times)} /> old.
        </>
      )}
    </p>
  );
}
