/** The page of one problem, where the link in a message leads: the reason, what to do, and where to look next. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { asSentence, briefly, spellCount, stateOf, stateWord } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'wouter';
import { useEachSecond, useMember } from '../../data/hooks.js';
import { memberLink, problemLink } from '../../data/links.js';
import { shapeOf, useProblems } from '../../data/problems.js';
import { Facts } from '../../parts/facts.js';
import { FaultLine } from '../../parts/fault.js';
import { Columns, Page, Section } from '../../parts/page.js';
import rows from '../../parts/problems.module.css';
import { Shape } from '../../parts/shape.js';
import { Ago, Moment, spellDayAndMinute } from '../../parts/time.js';
import { GroupTrends, ServiceTrends } from '../../parts/trends.js';
import { Callers } from '../service/observed.js';
import { Muting } from './muting.js';
import styles from './page.module.css';
import { placesOf, placesOfKey, type Place } from './places.js';
import { wordsOf } from './words.js';

export function ProblemPage(): ReactNode {
  const key = useSearchParams()[0].get('key') ?? '';
  const { value, fault, again } = useProblems();
  const problem = [...(value?.problems ?? []), ...(value?.closed ?? [])].find((one) => one.key === key);
  const faultLine = <FaultLine fault={fault} what="The problems could not be read" />;
  if (value === undefined)
    return (
      <Page title="Problem" headline="Problem">
        {faultLine}
      </Page>
    );
  if (problem === undefined)
    return (
      <Page
        title="Problem"
        headline="This problem is not open."
        lead="If there was one, it has closed and is no longer kept."
      >
        <Section title="Where to look">
          <Places of={placesOfKey(key)} />
        </Section>
      </Page>
    );
  return (
    <Found problem={problem} all={value} onChange={again}>
      {faultLine}
    </Found>
  );
}

interface FoundProps {
  readonly problem: Problem;
  readonly all: ClusterProblems;
  readonly onChange: () => void;
  readonly children: ReactNode;
}

function Found({ problem, all, onChange, children }: FoundProps): ReactNode {
  const { key, advice, closedAtUnixMs, partOf, service, group, kafka } = problem;
  const isOpen = closedAtUnixMs === undefined;
  const isDependency = key.startsWith('dependency/');
  const isMuted = all.mutes.some((one) => one.key === key);
  return (
    <Page {...wordsOf(problem)} below={isOpen ? <Standing problem={problem} isMuted={isMuted} /> : undefined}>
      <Columns aside={<Aside problem={problem} all={all} onChange={onChange} />}>
        {children}
        <div className={styles.pair}>
          {isOpen ? (
            <Section title="What to do">
              <p className={styles.text}>{advice}</p>
            </Section>
          ) : null}
          <Section title="Where to look">
            <Places
              of={[
                ...(partOf === undefined ? [] : [[problemLink(partOf), 'The larger problem'] as const]),
                ...placesOf(problem),
              ]}
            />
          </Section>
        </div>
        {isDependency ? <Callers targetKey={key} /> : <Members problem={problem} />}
        {service === undefined || isDependency ? null : <ServiceTrends name={service} />}
        {group === undefined ? null : <GroupTrends group={group} kafka={kafka ?? null} />}
      </Columns>
    </Page>
  );
}

const Standing = ({ problem, isMuted }: { readonly problem: Problem; readonly isMuted: boolean }): ReactNode => (
  <p className={styles.standing}>
    <Shape state={shapeOf(problem)} />
    <span>
      <b>{problem.severity === 'critical' ? 'Critical' : 'Warning'}</b>, open for{' '}
      <Ago unixMs={problem.openedAtUnixMs} />
      {isMuted ? ', muted' : ''}
    </span>
  </p>
);

function Aside({ problem, all, onChange }: Omit<FoundProps, 'children'>): ReactNode {
  const { key, openedAtUnixMs, closedAtUnixMs } = problem;
  const receivers = all.receivers?.filter(({ name }) => name !== 'alive');
  return (
    <>
      <Section title="This problem">
        <Facts
          of={[
            ['Began', <Moment key="began" unixMs={openedAtUnixMs} />],
            ['Ended', closedAtUnixMs === undefined ? 'not yet' : <Moment key="ended" unixMs={closedAtUnixMs} />],
            ['Key', key],
          ]}
        />
      </Section>
      {receivers === undefined ? null : (
        <Section title="Notifications">
          {receivers.length === 0 ? (
            <p className={styles.quiet}>
              Nobody is told. Set notify.webhookUrl or notify.slackUrl at the coordinators.
            </p>
          ) : (
            <Facts
              of={receivers.map(({ name, fault }) => [
                name,
                fault === '' ? 'no attempt has failed' : asSentence(fault),
              ])}
            />
          )}
          <Muting problemKey={key} mute={all.mutes.find((one) => one.key === key)} onChange={onChange} />
        </Section>
      )}
    </>
  );
}

const Places = ({ of }: { readonly of: readonly Place[] }): ReactNode => (
  <ul className={styles.places}>
    {of.map(([href, text]) => (
      <li key={href}>
        <Link href={href}>{text}</Link>
      </li>
    ))}
  </ul>
);

function Members({ problem }: { readonly problem: Problem }): ReactNode {
  const { nodeIds, memberCount, closedAtUnixMs, kind } = problem;
  const isExplained = closedAtUnixMs === undefined && memberCount === 1 && (kind === 'stuck' || kind === 'failing');
  if (nodeIds.length === 0) return null;
  return (
    <Section title="Its members, as they are now">
      <ul className={rows.rows}>
        {nodeIds.toSorted().map((nodeId) => (
          <MemberRow key={nodeId} nodeId={nodeId} isExplained={isExplained} />
        ))}
      </ul>
      {memberCount > nodeIds.length ? (
        <p className={rows.note}>And {spellCount(memberCount - nodeIds.length, 'more member')}.</p>
      ) : null}
    </Section>
  );
}

/** `isExplained`: the lead says why it fails, with newer numbers than the verdict on the member has. */
function MemberRow({ nodeId, isExplained }: { readonly nodeId: string; readonly isExplained: boolean }): ReactNode {
  const member = useMember(nodeId);
  const sentence = useEachSecond((now) => (member === undefined ? 'It is no longer listed.' : briefly(member, now)));
  const state = member === undefined ? 'left' : stateOf(member);
  const failing = state === 'degraded' ? member?.failing : undefined;
  const found = failing === undefined ? '' : `Found on ${spellDayAndMinute(failing.sinceUnixMs)}: `;
  return (
    <li>
      <Link href={memberLink(nodeId)}>
        <Shape state={state} />
        <b>{nodeId}</b>
        <span className={rows.quiet}>{member === undefined ? '' : stateWord(member)}</span>
        {isExplained && failing !== undefined ? null : <span className={rows.reason}>{found + sentence}</span>}
      </Link>
    </li>
  );
}
