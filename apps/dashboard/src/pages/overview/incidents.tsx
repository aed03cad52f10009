/** The top of the overview: problems, then unhealthy members that no problem covers, such as suspects. */
import type { Brake, ClusterProblems, CoordinatorsView, Problem } from '@muster/contracts';
import { brakeSentences, type ListedMember, formatCount, incidentRows, type IncidentRow } from '@muster/explain';
import { memo, type ReactNode } from 'react';
import { Link } from 'wouter';
import { queryFor } from '../../data/filter.js';
import { useBrakes, useMembers, useNow } from '../../data/hooks.js';
import { isAbout } from '../../data/about.js';
import { Section } from '../../parts/page.js';
import { ProblemList } from '../../parts/problems.js';
import { Shape } from '../../parts/shape.js';
import { Ago, formatAge, formatMoment } from '../../parts/time.js';
import styles from './incidents.module.css';

const ROWS_MAX = 6;

interface IncidentsProps {
  /** Undefined: not known yet. */
  readonly coordinators: CoordinatorsView | undefined;
}

export const Incidents = memo(function Incidents({
  coordinators,
  answer,
}: IncidentsProps & { readonly answer: ClusterProblems | undefined }): ReactNode {
  return (
    <>
      <ProblemList of={answer} />
      <Unwell coordinators={coordinators} problems={answer?.problems} />
    </>
  );
});

/** These rows come from the live view, so they are there before the leader has made a problem of them. */
function Unwell({
  coordinators,
  problems,
}: IncidentsProps & { readonly problems: readonly Problem[] | undefined }): ReactNode {
  const [members, brakes, nowUnixMs] = [useMembers(), useBrakes(), useNow()];
  const away = awayOf(coordinators);
  const others = members.filter(({ nodeId }) => !away.some((one) => one.nodeId === nodeId));
  const isCovered = (row: IncidentRow): boolean =>
    row.members.every((member) => problems?.some((problem) => isAbout(problem, member)));
  const rows = incidentRows(others, brakes, nowUnixMs).filter((row) => !isCovered(row));
  if (rows.length + away.length === 0) return null;
  const hidden = rows.slice(ROWS_MAX);
  // Without the problems, nothing tells a cause from its victims.
  const title =
    problems === undefined ? 'Unhealthy members' : problems.length === 0 ? 'Check these first' : 'Also unhealthy';
  return (
    <Section title={title}>
      <ul className={styles.rows}>
        {away.map((one) => (
          <li key={`coordinator ${one.nodeId}`}>
            <Link href="/coordinators">
              <Shape state="down" label="unreachable" />
              <b>{one.nodeId}</b>
              <span className={styles.why}>It is unreachable. Restart it, or check the network.</span>
              <span className={styles.age}>{one.silentMs === null ? '' : formatAge(one.silentMs)}</span>
            </Link>
          </li>
        ))}
        {rows.slice(0, ROWS_MAX).map((row) => (
          <li key={row.key}>
            <Link href={linkOf(row)}>
              <Shape state={row.state} label={row.state} />
              <b>{row.name}</b>
              <span className={styles.why}>{sentenceOf(row, brakes, nowUnixMs)}</span>
              <Ago unixMs={row.sinceUnixMs} className={styles.age} />
            </Link>
          </li>
        ))}
      </ul>
      {hidden.length === 0 ? null : (
        <p className={styles.more}>
          <Link href={`/members${queryFor({ states: ['down', 'suspected', 'degraded'] })}`}>
            and {formatCount(hidden.flatMap((row) => row.members).length, 'more member')}
          </Link>
        </p>
      )}
    </Section>
  );
}

/** Unreachable coordinators while there is no quorum. They block all decisions, and so cannot be declared DOWN. */
const awayOf = (group: CoordinatorsView | undefined): CoordinatorsView['coordinators'] =>
  group === undefined || group.hasQuorum
    ? []
    : group.coordinators.filter(({ state }) => state === 'silent' || state === 'shutdown');

/** For a brake, shows how long it lasts, since the headline already explains it. */
function sentenceOf({ key, sentence }: IncidentRow, brakes: readonly Brake[], nowUnixMs: number): string {
  const brake = brakes.find(({ zone }) => key === `brake ${zone ?? ''}`);
  if (brake === undefined) return sentence;
  const [, , howLong = sentence] = brakeSentences(brake, { nowUnixMs, clock: formatMoment });
  return `${formatCount(brake.nodeIds.length, 'member')} protected. ${howLong}`;
}

function linkOf({ of, members, state }: IncidentRow): string {
  const [first] = members as readonly [ListedMember, ...ListedMember[]];
  if (of === 'member') return `/members/${encodeURIComponent(first.nodeId)}`;
  return `/members${queryFor(of === 'zone' ? { zone: first.zone, states: [state] } : { service: first.service, states: [state] })}`;
}
