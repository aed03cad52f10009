/** The overview page: overall health, the most urgent problems, their age, and the zones and services affected. */
import type { CoordinatorsView, Problem } from '@muster/contracts';
import { type ReactNode, useMemo, useState } from 'react';
import { useSearchParams } from 'wouter';
import { isFiltering, readFilter } from '../../data/filter.js';
import { useAnswer, useBrakes, useHasQuorum, useIsKnown, useLink, useMembers, useNow } from '../../data/hooks.js';
import { useProblems } from '../../data/problems.js';
import { store } from '../../data/store.js';
import { Counts } from '../../parts/counts.js';
import { Mixtures } from '../../parts/mixtures.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { ClosedProblems } from '../../parts/problems.js';
import { foldedOf } from '../service/status.js';
import { Coordinators } from './coordinators.js';
import { FirstSteps } from './first-steps.js';
import { hasNoService, headlineOf } from './headline.js';
import { LastHour } from './last-hour.js';
import { MemberMap } from './map.js';
import styles from './page.module.css';
import { Incidents } from './incidents.js';
import { Services } from './services.js';
import { WhatHappened } from './what-happened.js';

const COORDINATORS_EVERY_MS = 5000;

export function OverviewPage(): ReactNode {
  const isKnown = useIsKnown();
  const members = useMembers();
  return isKnown ? members.length === 0 ? <Empty /> : <Known /> : <Waiting />;
}

/** The loading state, which usually ends before it can be read. */
const Waiting = (): ReactNode => {
  const link = useLink();
  // The sign-in dialog covers the page.
  if (link.state === 'signed-out') return <Page title="" headline="Overview" />;
  return (
    <Page
      title=""
      headline="Overview"
      lead={<span className={styles.late}>{link.state === 'lost' && link.why !== null ? link.why : 'Loading…'}</span>}
    />
  );
};

const Empty = (): ReactNode => (
  <Page {...useHeadline(undefined, useProblems().value?.problems)}>
    <FirstSteps />
  </Page>
);

function Known(): ReactNode {
  const [params] = useSearchParams();
  const filter = useMemo(() => readFilter(params), [params]);
  const members = useMembers();
  const isNew = hasNoService(members);
  const hasQuorum = useHasQuorum();
  const answer = useProblems().value;
  const problems = answer?.problems;
  // Without a quorum no coordinator can be declared DOWN, so nothing may be called well.
  const folded = useMemo(() => (hasQuorum ? foldedOf(members, problems) : []), [members, problems, hasQuorum]);
  const [isUnfolded, setIsUnfolded] = useState(false);
  const coordinators = useAnswer<CoordinatorsView>('/cluster/coordinators', COORDINATORS_EVERY_MS).value;
  return (
    <Page {...useHeadline(coordinators, problems)} below={<Counts filter={filter} />} picture={<LastHour />}>
      <Columns
        aside={
          <>
            <ClosedProblems title="Past problems" of={answer?.closed ?? []} />
            <WhatHappened />
            <Coordinators of={coordinators} />
          </>
        }
      >
        <Incidents answer={answer} coordinators={coordinators} />
        <Mixtures />
        <Services problems={problems} folded={folded} isUnfolded={isUnfolded} onUnfold={setIsUnfolded} />
        <Section title="Members by service and zone" isQuiet id="map">
          <MemberMap
            filter={isFiltering(filter) ? filter : null}
            hidden={isUnfolded || isFiltering(filter) ? null : folded}
          />
        </Section>
        {isNew ? <FirstSteps /> : null}
      </Columns>
    </Page>
  );
}

function useHeadline(
  group: CoordinatorsView | undefined,
  problems: readonly Problem[] | undefined,
): {
  title: string;
  headline: string;
  rest: string;
  lead: string;
} {
  const [members, brakes, hasQuorum, link, nowUnixMs] = [
    useMembers(),
    useBrakes(),
    useHasQuorum(),
    useLink(),
    useNow(),
  ];
  const texts = headlineOf({
    problems,
    members,
    brakes,
    hasQuorum,
    hasCoordinators: group?.coordinators.length !== 0,
    source: store.view.source,
    gossipNodes: store.view.gossipNodes,
    link,
    ageMs: store.ageMs(),
    nowUnixMs,
  });
  const bad = members.filter(({ status }) => status === 'DOWN' || status === 'SUSPECT').length;
  return { title: bad === 0 ? '' : `(${bad}) Overview`, ...texts };
}
