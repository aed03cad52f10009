/** For the person on call: what is open, what is silenced, what has happened, and what sends the most messages. */
import type { ClusterProblems } from '@muster/contracts';
import type { ReactNode } from 'react';
import { useProblems } from '../../data/sources.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { ClosedProblems, ProblemList } from '../../parts/problems.js';
import rows from '../../parts/problems.module.css';
import { SilenceActions } from '../../parts/silences/actions.js';
import type { Action } from '../../parts/silences/form.js';
import { SilenceList } from '../../parts/silences/list.js';
import { Noisiest, PastProblems } from './history.js';
import { headlineOf } from './texts.js';

const ACTIONS: readonly Action[] = [
  { kind: 'maintenance', label: 'Plan maintenance' },
  { kind: 'expected', label: 'Expect failing hosts' },
];

export function ProblemsPage(): ReactNode {
  const all = useProblems();
  if (all === undefined) return <Page title="Problems" headline="Problems" />;
  // A cluster without coordinators has neither silences nor a history.
  const hasHistory = all.silences !== undefined;
  return (
    <Page title="Problems" {...headlineOf(all)} below={<SilenceActions of={ACTIONS} all={all} />}>
      <Columns aside={hasHistory && <Noisiest />}>
        <ProblemList title="Open" of={all} />
        {all.receivers === null ? null : <Silences {...all} />}
        {hasHistory ? <PastProblems kept={all.closed} /> : <ClosedProblems title="Closed" of={all.closed} />}
      </Columns>
    </Page>
  );
}

const Silences = ({ silences = [], mutes, problems }: ClusterProblems): ReactNode => (
  <Section title="Silences">
    <SilenceList {...{ silences, mutes, problems }} />
    {silences.length + mutes.length === 0 && <p className={rows.quiet}>Nothing is silenced.</p>}
  </Section>
);
