/** The page of one member: the reason for its status, what would change it, and what to do. */
import type { MemberStatusView, Why } from '@muster/contracts';
import { stateOf, stateWord, whatWouldChange } from '@muster/explain';

import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useEachSecond, useIsKnown, useMember } from '../../data/hooks.js';

import { useRead } from '../../data/reads.js';
import type { Member } from '../../live/brief-message.js';
import { Columns, Disclosure, Page } from '../../parts/page.js';
import { formatMoment } from '../../parts/time.js';
import { plotsOf } from '../../parts/trend-plots.js';
import { TrendSection, useTrends } from '../../parts/trends.js';
import { Details } from './details.js';
import { History } from './history.js';
import { isCalm, Known } from './known.js';
import { withStateLabels } from './state-labels.js';
import { leadOf } from './lead.js';
import { actionsFor } from './actions-of.js';
import { useActions } from './actions.js';
import styles from './page.module.css';
import { Reasons } from './reasons.js';
import { Score } from './score.js';
import { Suspicion } from './suspicion.js';
import { Vitals } from './vitals.js';
import { Where } from './where.js';

const EVIDENCE = { subject: 'the evidence', everyMs: 2000 };

export function MemberPage({ nodeId }: { readonly nodeId: string }): ReactNode {
  const member = useMember(nodeId);
  const isKnown = useIsKnown();
  if (member !== undefined) return <Found member={member} />;
  if (!isKnown) return <Page title={nodeId} />;
  return (
    <Page
      title={nodeId}
      headline={`No member is named ${nodeId}.`}
      lead="It may have been removed after it shut down, or the name may be misspelled."
    >
      <p className={styles.back}>
        <Link href="/members">All members</Link> ·{' '}
        <Link href={`/history?member=${encodeURIComponent(nodeId)}`}>Look it up in the history</Link>
      </p>
    </Page>
  );
}

function Found({ member }: { readonly member: Member }): ReactNode {
  const path = `/cluster/members/${encodeURIComponent(member.nodeId)}`;
  const why = useWhy(path);
  const full = useRead<MemberStatusView>(path, EVIDENCE).value;
  const { buttonOf, below } = useActions([member]);
  const isGone = member.status === 'DOWN' || member.status === 'LEFT';
  const trends = useTrends({ member: member.nodeId });
  const plots = trends && plotsOf(trends, 'member');
  const lead = leadOf(member, plots ?? []);
  const others = plots?.filter((plot) => plot !== lead);
  const silence = why === undefined ? null : <Suspicion why={why} />;
  return (
    <Page
      title={member.nodeId}
      tab={`${member.nodeId} ${stateOf(member)}`}
      status={[stateOf(member), stateWord(member)]}
      actions={actionsFor(member).map(buttonOf)}
    >
      {below}
      <Vitals member={member} vitals={isGone ? null : full?.vitals} marked={why?.marked} />
      <Reasons member={member} why={why} buttonOf={buttonOf} />
      {lead === 'silence' ? silence : null}
      {lead === 'silence' || lead === null ? null : (
        <TrendSection title="The problem over time" trends={trends} plots={[lead]} isLead />
      )}
      {(others?.length === 0 && plots?.length === 1) || <TrendSection trends={trends} plots={others} />}
      <Columns
        aside={
          <>
            <Where member={member} groups={trends?.groups ?? []} />
            <History member={member} />
          </>
        }
      >
        {why && <Known why={why} />}
        {why && <Outlook why={why} />}
        {full === undefined || full.healthTerms.length === 0 || isGone ? null : (
          <Score member={full} healthGate={member.healthGate} />
        )}
        {lead === null ? silence : null}
        {why && <Details why={why} path={path} />}
      </Columns>
    </Page>
  );
}

/** Prefers the leader's evidence, on which verdicts rest. Without a leader, takes that of any coordinator. */
function useWhy(path: string): Why | undefined {
  const leading = useRead<Why>(`${path}/why?consistency=leader`, { ...EVIDENCE, absentAt: [503] });
  const any = useRead<Why>(leading.isAbsent ? `${path}/why` : null, EVIDENCE);
  const why = leading.value ?? any.value;
  // Silence is not measured for a member that has left. Its evidence says 0, as if a heartbeat had just arrived.
  return why?.status === 'LEFT' ? { ...why, now: null } : why;
}

function Outlook({ why }: { readonly why: Why }): ReactNode {
  const changes = useEachSecond((now) =>
    whatWouldChange(why, { nowUnixMs: now, clock: formatMoment }).map(withStateLabels).join('\n'),
  );
  return changes === '' ? null : (
    <Disclosure title="What would change it" isOpen={!isCalm(why)}>
      <ul className={styles.lines}>
        {changes.split('\n').map((line) => (
          <li key={line.replace(/\d.*/, '')}>{line}</li>
        ))}
      </ul>
    </Disclosure>
  );
}
