/** What an operator can do about one problem, and what has been done. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import type { ReactNode } from 'react';
import { Section } from '../../parts/page.js';
import { SilenceActions } from '../../parts/silences/actions.js';
import type { Action } from '../../parts/silences/form.js';
import { SilenceList } from '../../parts/silences/list.js';

interface SilencingProps {
  readonly problem: Problem;
  readonly all: ClusterProblems;
}

export function ProblemActions({ problem, all }: SilencingProps): ReactNode {
  const { key, service, acknowledged, closedAtUnixMs } = problem;
  const subjectKey = /^(?:service|dependency)\//.test(key) || service === undefined ? key : `service/${service}`;
  const actions: Action[] = [
    { kind: 'expected', label: 'This is expected', problem },
    { kind: 'maintenance', label: 'Maintenance', subjectKey },
    { kind: 'muted', label: 'Mute', problem },
  ];
  if (closedAtUnixMs === undefined)
    actions.unshift({
      kind: 'acknowledged',
      label: acknowledged ? 'Take over' : 'Acknowledge',
      problem,
    });
  return <SilenceActions of={actions} all={all} />;
}

/** A closed problem has its own notes among its facts. An acknowledgement of its key is that of a later problem. */
export function ProblemSilences({ problem, all }: SilencingProps): ReactNode {
  const isOpen = problem.closedAtUnixMs === undefined;
  const own = (all.silences ?? []).filter(({ id, kind, key = '' }) =>
    isOpen ? hasKey(problem, key) || id === problem.silenced?.id : kind !== 'acknowledged' && hasKey(problem, key),
  );
  const mutes = all.mutes.filter(({ key }) => hasKey(problem, key));
  return own.length + mutes.length === 0 ? null : (
    <Section title={isOpen ? 'Silences' : 'Silences in force now'}>
      <SilenceList silences={own} mutes={mutes} problems={all.problems} />
    </Section>
  );
}
