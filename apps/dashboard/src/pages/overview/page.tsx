/** The overview page: the open problems, every service with its figures, then the members and their recent past. */
import type { ClusterProblems, CoordinatorsView } from '@muster/contracts';
import { type ReactNode, useMemo, useState } from 'react';
import { useSearchParams } from 'wouter';
import { isFiltering, readFilter } from '../../data/filter.js';
import { useBrakes, useIsKnown, useLacksQuorum, useLink, useMembers, useNow } from '../../data/hooks.js';
import { useCoordinators, useProblems } from '../../data/sources.js';
import { store } from '../../data/store.js';
import { Counts } from '../../parts/counts.js';
import { Mixtures } from '../../parts/mixtures.js';
import { Columns, Page, type PageProps, Section } from '../../parts/page.js';
import { ClosedProblems } from '../../parts/problems.js';
import { foldedOf } from '../service/status.js';
import { Coordinators } from './coordinators.js';
import { FirstSteps } from './first-steps.js';
import { hasNoService, headlineOf, type Situation, statusOf } from './headline.js';

import { MemberMap } from './map.js';
import { Incidents } from './incidents.js';
import { Services } from './services.js';
import { Totals } from './totals.js';
import { WhatHappened } from './what-happened.js';

export function OverviewPage(): ReactNode {
  const isKnown = useIsKnown();
  const members = useMembers();
  if (!isKnown) return <Page title="Overview" tab="" />;
  return members.length === 0 ? <Empty /> : <Known />;
}

const Empty = (): ReactNode => (
  <Page {...useHeadline(undefined, useProblems())}>
    <FirstSteps />
  </Page>
);

function Known(): ReactNode {
  const [params] = useSearchParams();
  const filter = useMemo(() => readFilter(params), [params]);
  const members = useMembers();
  const isNew = hasNoService(members);
  const hasQuorum = !useLacksQuorum();
  const answer = useProblems();
  const problems = answer?.problems;
  // Without a quorum no coordinator can be declared DOWN, so nothing may be called well.
  const folded = useMemo(
    () => (hasQuorum && problems ? foldedOf(members, problems) : []),
    [members, problems, hasQuorum],
  );
  const [isUnfolded, setIsUnfolded] = useState(false);
  const coordinators = useCoordinators();
  return (
    <Page {...useHeadline(coordinators, answer)}>
      <Incidents answer={answer} coordinators={coordinators} />
      <Mixtures />
      {isNew ? <FirstSteps /> : null}
      <Totals problems={problems} />
      {problems && <Services problems={problems} folded={folded} isUnfolded={isUnfolded} onUnfold={setIsUnfolded} />}
      <Section title="Members" id="map" more={<Counts filter={filter} />}>
        <MemberMap
          filter={isFiltering(filter) ? filter : null}
          hidden={isUnfolded || isFiltering(filter) ? null : folded}
        />
      </Section>
      <Columns
        aside={
          <>
            <ClosedProblems title="Past problems" of={answer?.closed ?? []} />
            <Coordinators of={coordinators} />
          </>
        }
      >
        <WhatHappened />
      </Columns>
    </Page>
  );
}

function useHeadline(group: CoordinatorsView | undefined, answer: ClusterProblems | undefined): PageProps {
  const [members, brakes, hasQuorum, link, nowUnixMs] = [
    useMembers(),
    useBrakes(),
    !useLacksQuorum(),
    useLink(),
    useNow(),
  ];
  const situation: Situation = {
    problems: answer?.problems,

    members,
    brakes,
    hasQuorum,
    hasCoordinators: group?.coordinators.length !== 0,
    source: store.view.source,
    gossipNodes: store.view.gossipNodes,
    link,
    ageMs: store.ageMs(),
    nowUnixMs,
  };
  const bad = members.filter(({ status }) => status === 'DOWN' || status === 'SUSPECT').length;
  const tab = bad === 0 ? '' : `(${bad}) Overview`;
  return { title: 'Overview', tab, status: statusOf(situation), ...headlineOf(situation) };
}
