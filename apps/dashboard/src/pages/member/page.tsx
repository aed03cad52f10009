/** The page of one member: the reason for its status, what would change it, and what to do. */
import type { MemberStatusView, Why } from '@muster/contracts';
import { briefly, formatCount, stateOf, titleOf, whatToDo, whatWouldChange } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useEachSecond, useIsKnown, useMember, useMembers, useTakers } from '../../data/hooks.js';
import { nowUnixMs } from '../../data/clock.js';
import { useRead } from '../../data/reads.js';
import type { Member } from '../../live/brief-message.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { formatMoment } from '../../parts/time.js';
import { plotsOf } from '../../parts/trend-plots.js';
import { TrendSection, useTrends } from '../../parts/trends.js';
import { Details } from './details.js';
import { History } from './history.js';
import { Known } from './known.js';
import { withStateLabels } from './state-labels.js';
import { leadOf } from './lead.js';
import { actionsFor } from './actions-of.js';
import { useActions } from './actions.js';
import styles from './page.module.css';
import { Score } from './score.js';
import { Suspicion } from './suspicion.js';
import { Where } from './where.js';

const EVIDENCE = { subject: 'the evidence', everyMs: 2000 };

export function MemberPage({ nodeId }: { readonly nodeId: string }): ReactNode {
  const member = useMember(nodeId);
  const isKnown = useIsKnown();
  if (member !== undefined) return <Found member={member} />;
  if (!isKnown) return <Page title={nodeId} headline={nodeId} />;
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
  const actions = useActions([member], actionsFor(member));
  const rest = useEachSecond((now) => briefly({ ...member, marked: why?.marked }, now));
  const isGone = member.status === 'DOWN' || member.status === 'LEFT';
  const trends = useTrends({ member: member.nodeId });
  const plots = trends && plotsOf(trends, 'member');
  const lead = leadOf(member, plots ?? []);
  const others = plots?.filter((plot) => plot !== lead);
  const silence = why === undefined ? null : <Suspicion why={why} />;
  return (
    <Page
      title={`${member.nodeId} ${stateOf(member)}`}
      headline={`${titleOf(member)}.`}
      rest={rest}
      lead={<Others member={member} />}
      actions={actions.buttons}
    >
      {actions.below}
      <Columns
        aside={
          <>
            <Where member={member} groups={trends?.groups ?? []} />
            <History member={member} />
          </>
        }
      >
        {lead === 'silence' ? silence : null}
        {lead === 'silence' || lead === null ? null : (
          <TrendSection title="The problem over time" trends={trends} plots={[lead]} isLead />
        )}
        {why === undefined ? null : (
          <>
            <Advice why={why} />
            <Known why={why} />
          </>
        )}
        {others?.length === 0 && plots?.length === 1 ? null : <TrendSection trends={trends} plots={others} />}
        <div className={styles.pair}>
          {full === undefined || full.healthTerms.length === 0 || isGone ? null : (
            <Score member={full} healthGate={member.healthGate} />
          )}
          {lead === null ? silence : null}
        </div>
        {why === undefined ? null : <Details why={why} path={path} />}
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

/** Says how many other members of the service take requests. */
function Others({ member }: { readonly member: Member }): ReactNode {
  const members = useMembers();
  const takers = useTakers();
  const { service, nodeId } = member;
  const own = members.filter((one) => one.service === service && one.nodeId !== nodeId);
  const others = own.filter((one) => takers.has(one.nodeId)).length;
  if (takers.has(nodeId) && !isInRotation(member))
    return `It still takes requests, because no member of ${service} is in a better state.`;
  if (takers.has(nodeId) && others > 0)
    return `${formatCount(others, 'other member')} of ${service} ${takes(others)} requests, too.`;
  if (takers.has(nodeId)) return `It is the only member of ${service} that takes requests.`;
  return others === 0
    ? `No other member of ${service} takes requests.`
    : `${formatCount(others, 'other member')} of ${service} ${takes(others)} requests meanwhile.`;
}

const takes = (count: number): string => (count === 1 ? 'takes' : 'take');

function Advice({ why }: { readonly why: Why }): ReactNode {
  const changes = useEachSecond((now) =>
    whatWouldChange(why, { nowUnixMs: now, clock: formatMoment }).map(withStateLabels).join('\n'),
  );
  const todo = whatToDo(why, { nowUnixMs: nowUnixMs(), clock: formatMoment });
  return (
    <div className={styles.pair}>
      {todo.length === 0 ? null : <Lines title="What to do" lines={todo} />}
      {changes === '' ? null : <Lines title="What would change it" lines={changes.split('\n')} />}
    </div>
  );
}

const Lines = ({ title, lines }: { readonly title: string; readonly lines: readonly string[] }): ReactNode => (
  <Section title={title}>
    <ul className={styles.lines}>
      {lines.map((line) => (
        <li key={line.replace(/\d.*/, '')}>{line}</li>
      ))}
    </ul>
  </Section>
);
