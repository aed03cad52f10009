/** For the person on call: what is open, what is silenced, what has happened, and what sends the most messages. */
import type { ClusterProblems } from '@muster/contracts';
import type { ReactNode } from 'react';
import { useProblems } from '../../data/sources.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { ClosedProblems, ProblemList } from '../../parts/problems.js';

import { SilenceActions } from '../../parts/silences/actions.js';
import type { Action } from '../../parts/silences/form.js';
import { SilenceList } from '../../parts/silences/list.js';
import { Noisiest, PastProblems } from './history.js';
import { headingOf } from './texts.js';

const ACTIONS: readonly Action[] = [
  { kind: 'maintenance', label: 'Plan maintenance' },
  { kind: 'expected', label: 'Expect failing hosts' },
];

export function ProblemsPage(): ReactNode {
  const all = useProblems();
  if (all === undefined) return <Page title="Problems" />;
  // A cluster without coordinators has neither silences nor a history.
  const hasHistory = all.silences !== undefined;
  return (
    <Page title="Problems" {...headingOf(all)}>
      <ProblemList of={all} />
      <Columns aside={hasHistory && <Noisiest />}>
        {all.receivers === null ? null : <Silences {...all} />}
        {hasHistory ? <PastProblems kept={all.closed} /> : <ClosedProblems title="Closed" of={all.closed} />}
      </Columns>
    </Page>
  );
}

function Silences(all: ClusterProblems): ReactNode {
  const { silences = [], mutes, problems } = all;
  return (
    <Section title="Silences" more={silences.length + mutes.length === 0 && 'Nothing is silenced.'}>
      <SilenceActions of={ACTIONS} all={all} />
      <SilenceList {...{ silences, mutes, problems }} />
    </Section>
  );
}
