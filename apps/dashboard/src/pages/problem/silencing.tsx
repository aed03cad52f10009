/** What an operator can do about an open problem, and what has been done. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { hasKey } from '@muster/explain';
import type { ReactNode } from 'react';
import { useSession } from '../../data/session.js';
import { Section } from '../../parts/page.js';
import { SilenceActions } from '../../parts/silences/actions.js';
import type { Action } from '../../parts/silences/form.js';
import { SilenceList } from '../../parts/silences/list.js';

interface SilencingProps {
  readonly problem: Problem;
  readonly all: ClusterProblems;
}

export function ProblemActions({ problem, all }: SilencingProps): ReactNode {
  const { key, service, acknowledged } = problem;
  const session = useSession();
  const subjectKey = /^(?:service|dependency)\//.test(key) || service === undefined ? key : `service/${service}`;
  // Without a sign-in, everybody has the same user name, so the page cannot tell who reads it.
  const isMine = Boolean(session?.csrfToken) && acknowledged?.by === session?.user;
  const actions: Action[] = [
    ...(isMine ? [] : [{ kind: 'acknowledged', label: acknowledged ? 'Take over' : 'Acknowledge', problem } as const]),
    { kind: 'expected', label: 'Expected', problem },
    { kind: 'maintenance', label: 'Maintenance', subjectKey },
    { kind: 'muted', label: 'Mute', problem },
  ];
  return <SilenceActions of={actions} all={all} />;
}

export function ProblemSilences({ problem, all }: SilencingProps): ReactNode {
  const own = (all.silences ?? []).filter(({ id, key = '' }) => hasKey(problem, key) || id === problem.silenced?.id);
  const mutes = all.mutes.filter(({ key }) => hasKey(problem, key));
  return own.length + mutes.length === 0 ? null : (
    <Section title="Silences">
      <SilenceList silences={own} mutes={mutes} problems={all.problems} />
    </Section>
  );
}
