/** The page of one problem, where the link in a message leads: what is broken, who is affected, and what to do. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import {
  affectedIn,
  asSentence,
  briefly,
  faultDetailOf,
  formatCount,
  formatReturns,
  hasKey,
  hasOldFigures,
  isAccepted,
  measurePeriod,
  stateOf,
  stateWord,
} from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'wouter';
import { useEachSecond, useIsKnown, useMember } from '../../data/hooks.js';
import { memberLink, problemLink } from '../../data/links.js';

import { useProblems } from '../../data/sources.js';
import { Facts } from '../../parts/facts.js';
import { useHasLogs } from '../../parts/logs-link.js';
import { Columns, Disclosure, Page, Section } from '../../parts/page.js';
import { ProblemCharts, useProblemPerformance } from '../../parts/performance/charts.js';
import { ClosedProblems, FigureAge } from '../../parts/problems.js';
import rows from '../../parts/problems.module.css';
import { Shape } from '../../parts/shape.js';
import { noteOf } from '../../parts/silences/texts.js';
import { Ago, formatDayAndClock, formatZonedMoment } from '../../parts/time.js';
import { GroupTrends, ServiceTrends } from '../../parts/trends.js';
import { PAGE } from '../../paths.js';

import styles from './page.module.css';
import { Path } from './path.js';
import { Places } from './place-list.js';
import { logsOf, placesOf } from './places.js';
import { CopyMarkdown, Timeline } from './post-mortem.js';
import { headingOf } from './heading.js';
import { helpSectionOf } from './help.js';
import { MissingProblem } from './missing.js';
import { scopeOf } from './receiver-scope.js';
import { ProblemActions, ProblemSilences } from './silencing.js';
import { Outcome, Summary } from './summary.js';
import { useProblem } from './use-problem.js';

export function ProblemPage(): ReactNode {
  const [params] = useSearchParams();
  const [key, opened] = [params.get('key') ?? '', params.get('opened')];
  const value = useProblems();
  const problem = useProblem(key, opened, value);
  if (typeof problem === 'string') return <MissingProblem requestedKey={key} absence={problem} all={value} />;
  if (value === undefined || problem === undefined) return <Page title="Problem" />;
  return (
    <Found key={`${problem.key} ${problem.openedAtUnixMs}`} problem={problem} all={value} requestedKey={key}>
      <Related problem={problem} all={value} requestedKey={key} />
    </Found>
  );
}

interface FoundProps {
  /** The key in the address: that of the problem, or of one of those affected. */
  readonly requestedKey: string;
  readonly problem: Problem;
  readonly all: ClusterProblems;
  readonly children: ReactNode;
}

function Found({ problem, all, requestedKey, children }: FoundProps): ReactNode {
  const { closedAtUnixMs } = problem;
  const isOpen = closedAtUnixMs === undefined;
  const performance = useProblemPerformance(problem);
  const isMuted = all.mutes.some((one) => hasKey(problem, one.key));
  return (
    <Page {...headingOf(problem)} lead={isOpen ? <StatusLine problem={problem} isMuted={isMuted} /> : endOf(problem)}>
      {isOpen && <ProblemActions problem={problem} all={all} />}
      {children}
      {isOpen ? <Summary problem={problem} /> : <Outcome problem={problem} />}
      {isOpen && <ProblemSilences problem={problem} all={all} />}
      {performance && <ProblemCharts of={performance} problem={problem} />}
      <Columns aside={<Aside problem={problem} all={all} />}>
        <Path problem={problem} open={all.problems} requestedKey={requestedKey} />
        <Timeline problem={problem} />
        {isOpen && <Present problem={problem} hasCharts={performance !== undefined} />}
      </Columns>
    </Page>
  );
}

function endOf(problem: Problem): string {
  const reported = `It was reported as “${problem.title}”.`;
  if (problem.partOf !== undefined) return `${reported} It became part of a larger problem.`;
  return isAccepted(problem) ? `${reported} It had not recovered, and became the new baseline.` : reported;
}

/** Members and trends are those of today, so a closed problem has none. */
function Present({ problem, hasCharts }: Pick<FoundProps, 'problem'> & { readonly hasCharts: boolean }): ReactNode {
  const { key, service, group, kafka } = problem;
  if (key.startsWith('dependency/')) return null;
  return (
    <>
      <Members problem={problem} />
      {service === undefined || hasCharts ? null : <ServiceTrends name={service} isBrief={false} />}
      {group === undefined ? null : <GroupTrends group={group} kafka={kafka ?? null} />}
    </>
  );
}

function Links({ problem, all }: Pick<FoundProps, 'problem' | 'all'>): ReactNode {
  const { partOf } = problem;
  const [first = null, second = null] = logsOf(problem);
  const [hasFirst, hasSecond] = [useHasLogs(first), useHasLogs(second)];
  return (
    <Section title="Related pages">
      <Places
        of={[
          ...(partOf === undefined
            ? []
            : [[problemLink(partOf, largerOf(problem, all)?.openedAtUnixMs), 'The larger problem'] as const]),
          ...placesOf(problem, hasFirst ? first : hasSecond ? second : null),
        ]}
      >
        <li>
          <a href={`${PAGE}/help#${helpSectionOf(problem)}`}>Help with this message</a>
        </li>
      </Places>
    </Section>
  );
}

/** Says why the address led here, and what else is open for its key: "resolved" must not read as an all-clear. */
function Related({ problem, all, requestedKey }: Omit<FoundProps, 'children'>): ReactNode {
  const isOpen = problem.closedAtUnixMs === undefined;
  const others = all.problems.filter(
    (one) => one !== problem && (one.key === requestedKey || affectedIn(one, requestedKey)),
  );
  if (hasKey(problem, requestedKey) && others.length === 0) return null;
  return (
    <div className={styles.places}>
      {hasKey(problem, requestedKey) ? null : (
        <p>
          <b>{affectedIn(problem, requestedKey)?.name ?? requestedKey.replace('dependency/', '')}</b>{' '}
          {isOpen ? 'is' : 'was'} affected by this problem.
        </p>
      )}
      {others.map(({ key, title, openedAtUnixMs }) => (
        <p key={key}>
          <b>{isOpen ? 'Also affected by' : 'Open now'}:</b>{' '}
          <Link href={problemLink(key, openedAtUnixMs)}>{title}</Link>
        </p>
      ))}
    </div>
  );
}

/** The closed problem into which this one was merged. Keys recur, so it is the first that closed after the merge. */
const largerOf = (
  { partOf, closedAtUnixMs: mergedAtUnixMs = 0 }: Problem,
  { closed }: ClusterProblems,
): Problem | undefined =>
  closed.findLast(({ key, closedAtUnixMs = 0 }) => key === partOf && closedAtUnixMs >= mergedAtUnixMs);

function StatusLine({ problem, isMuted }: { readonly problem: Problem; readonly isMuted: boolean }): ReactNode {
  return (
    <>
      Open for <Ago unixMs={problem.openedAtUnixMs} />
      {isMuted ? ', muted' : ''}
      {problem.acknowledged && `, acknowledged by ${problem.acknowledged.by}`}
      {problem.silenced && ', silenced'}. <FigureAge problem={problem} />
    </>
  );
}

function Aside({ problem, all }: Omit<FoundProps, 'children' | 'requestedKey'>): ReactNode {
  const { key, openedAtUnixMs, closedAtUnixMs, partOf, returns, acknowledged, silenced } = problem;
  const period = closedAtUnixMs === undefined ? undefined : measurePeriod(problem);
  const receivers = all.receivers?.filter(({ name }) => name !== 'alive');
  return (
    <>
      <Links problem={problem} all={all} />
      <Section title="This problem">
        <Facts
          of={[
            ['Started', formatZonedMoment(period?.startedAtUnixMs ?? openedAtUnixMs)],
            ...(period && partOf === undefined ? [['Ended', formatZonedMoment(period.endedAtUnixMs)] as const] : []),
            ...(period && partOf !== undefined ? [['Merged', formatZonedMoment(closedAtUnixMs ?? 0)] as const] : []),
            ...(returns === undefined ? [] : [['Recurred', formatReturns(returns)] as const]),
            ...(period && acknowledged ? [['On call', noteOf(acknowledged)] as const] : []),
            ...(period && silenced ? [['Not sent', noteOf(silenced)] as const] : []),
            ['Key', key],
          ]}
        />
        <CopyMarkdown problem={problem} />
      </Section>
      {receivers === undefined || period ? null : (
        <Disclosure title="Notifications" isOpen={receivers.some(({ fault }) => fault !== '')}>
          {receivers.length === 0 ? (
            <p className={styles.quiet}>
              No notifications are sent. Configure a receiver on the coordinators, such as notify.slackUrl or
              notify.emailTo.
            </p>
          ) : (
            <Facts
              of={receivers.map(({ name, fault, route }) => [
                name,
                fault === '' ? [...scopeOf(route, receivers), 'no delivery has failed'].join('; ') : asSentence(fault),
              ])}
            />
          )}
        </Disclosure>
      )}
      <ClosedProblems
        title="Past problems"
        of={all.closed.filter((one) => one.key === key && one.openedAtUnixMs !== openedAtUnixMs)}
      />
    </>
  );
}

function Members({ problem }: { readonly problem: Problem }): ReactNode {
  const { nodeIds, memberCount, kind } = problem;
  const isExplained = memberCount === 1 && (kind === 'stuck' || kind === 'failing');
  if (!useIsKnown() || nodeIds.length === 0) return null;
  return (
    <Section title="Members">
      <ul className={rows.rows}>
        {nodeIds.toSorted().map((nodeId) => (
          <MemberRow key={nodeId} nodeId={nodeId} isExplained={isExplained} />
        ))}
      </ul>
      {memberCount > nodeIds.length ? (
        <p className={rows.note}>And {formatCount(memberCount - nodeIds.length, 'more member')}.</p>
      ) : null}
    </Section>
  );
}

/** `isExplained`: the details above already say why it fails. */
function MemberRow({ nodeId, isExplained }: { readonly nodeId: string; readonly isExplained: boolean }): ReactNode {
  const member = useMember(nodeId);
  const sentence = useEachSecond((now) => (member === undefined ? 'It is no longer listed.' : briefly(member, now)));
  const state = member === undefined ? 'left' : stateOf(member);
  const failing = state === 'degraded' ? member?.failing : undefined;
  // The problem has the current figures, and those of the mark would contradict them.
  const isBrief = failing !== undefined && (isExplained || hasOldFigures(faultDetailOf(failing)));
  return (
    <li>
      <Link href={memberLink(nodeId)}>
        <Shape state={state} />
        <b>{nodeId}</b>
        <span className={rows.quiet}>{member === undefined ? '' : stateWord(member)}</span>
        <span className={rows.reason}>{isBrief ? `Since ${formatDayAndClock(failing.sinceUnixMs)}.` : sentence}</span>
      </Link>
    </li>
  );
}
