/** For the person on call: what is open, what is silenced, what has happened, and what sends the most messages. */
import type { ClusterProblems, ProblemHistory } from '@muster/contracts';
import { type ReactNode, useEffect } from 'react';
import { useAnswer, useHasQuorum } from '../../data/hooks.js';
import { useProblems } from '../../data/problems.js';
import { FaultLine } from '../../parts/fault.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { ClosedProblems, ProblemList } from '../../parts/problems.js';
import rows from '../../parts/problems.module.css';
import { SilenceActions } from '../../parts/silences/actions.js';
import type { Action } from '../../parts/silences/form.js';
import { SilenceList } from '../../parts/silences/list.js';
import { HISTORY, HISTORY_EVERY_MS, Noisiest, PastProblems } from './history.js';
import { headlineOf } from './texts.js';

const ACTIONS: readonly Action[] = [
  { kind: 'maintenance', label: 'Plan maintenance' },
  { kind: 'expected', label: 'Expect failing hosts' },
];

export function ProblemsPage(): ReactNode {
  const { value, fault, again } = useProblems();
  const hasQuorum = useHasQuorum();
  // A cluster without coordinators has neither silences nor a history.
  const hasHistory = value?.silences !== undefined;
  const history = useAnswer<ProblemHistory>(hasHistory ? HISTORY : null, HISTORY_EVERY_MS);
  // A problem that leaves the open ones shows up among the closed ones at once.
  const [readHistory, openCount] = [history.again, value?.problems.length];
  useEffect(() => readHistory(), [readHistory, openCount]);
  const faultLine = <FaultLine fault={fault} what="The problems could not be read" />;
  if (value === undefined)
    return (
      <Page title="Problems" headline="Problems">
        {faultLine}
      </Page>
    );
  return (
    <Page
      title="Problems"
      {...headlineOf(value)}
      lead={
        hasQuorum ? '' : 'The coordinators have no quorum, so this list may be incomplete, and silences cannot change.'
      }
      below={<SilenceActions of={ACTIONS} all={value} onChange={again} />}
    >
      <Columns aside={<Noisiest of={history.value?.noisiest ?? []} />}>
        {faultLine}
        <ProblemList title="Open" of={value} />
        {value.receivers === null ? null : <Silences all={value} onChange={again} />}
        {hasHistory ? (
          <PastProblems all={history} kept={value.closed} />
        ) : (
          <ClosedProblems title="Closed" of={value.closed} />
        )}
      </Columns>
    </Page>
  );
}

const Silences = ({
  all: { silences = [], mutes, problems },
  onChange,
}: {
  readonly all: ClusterProblems;
  readonly onChange: () => void;
}): ReactNode => (
  <Section title="Silences">
    <SilenceList {...{ silences, mutes, problems, onChange }} />
    {silences.length + mutes.length === 0 && <p className={rows.quiet}>Nothing is silenced.</p>}
  </Section>
);
