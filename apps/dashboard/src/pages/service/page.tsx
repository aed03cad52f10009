/** One service: its state and the reason, performance, members, availability, callers and topics. */
import type { PerformanceRow, ServiceHistory } from '@muster/contracts';
import {
  asSentence,
  availabilitySentence,
  briefly,
  concerns,
  formatCount,
  formatNumber,
  stateOf,
  STATES,
  stateWord,
  unknownSentence,
} from '@muster/explain';
import { type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { queryFor } from '../../data/filter.js';
import { useIsKnown, useMembers, useNow } from '../../data/hooks.js';
import { memberLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { useProblems, useTopology } from '../../data/sources.js';
import type { Member } from '../../live/brief-message.js';
import { BUTTON_CLASS } from '../../parts/button.js';
import { Figure, Figures } from '../../parts/figures.js';
import { LogsLink } from '../../parts/logs-link.js';
import { Mixtures } from '../../parts/mixtures.js';
import { Columns, Page, type PageProps, Section } from '../../parts/page.js';
import {
  PerformanceNotes,
  PerformanceSections,
  RangeChoice,
  usePerformance,
} from '../../parts/performance/performance.js';
import { ClosedProblems, Problems } from '../../parts/problems.js';
import rows from '../../parts/problems.module.css';
import { Shape } from '../../parts/shape.js';
import { useHasStorage } from '../../parts/storage.js';
import { ServiceTrends } from '../../parts/trends.js';

import { calledByRows, callsRows } from './observed.js';
import styles from './page.module.css';
import { leadOf, serviceStatusOf, shownServicesOf, takingOf } from './status.js';
import { CallRow, CallsNote, ReadRow, ReadsNote } from './ties.js';

/** Members beyond these are listed only if they are not healthy, and at most `UNWELL_MAX` of those. */
const HEALTHY_MAX = 8;
const UNWELL_MAX = 50;
const HISTORY = { subject: 'the availability', everyMs: 30_000, absentAt: [400, 404] };

interface Named {
  readonly name: string;
}

export function ServicePage({ name }: Named): ReactNode {
  const [all, isKnown] = [useMembers(), useIsKnown()];
  const members = useMemo(() => all.filter(({ service }) => service === name), [all, name]);
  const answer = useProblems();
  const [service] = useMemo(() => shownServicesOf(members, answer?.problems), [members, answer]);
  const hasStorage = useHasStorage() && all.length > 0;
  const performance = usePerformance(`service/${name}`);
  const [open = [], closed = []] = [answer?.problems, answer?.closed].map((some) =>
    some?.filter((one) => concerns(one, name) && one.partOf === undefined),
  );
  if (!isKnown) return <Page title={name} />;
  const hasOnlyJobs = service === undefined && performance?.jobs !== undefined;
  const heading: Pick<PageProps, 'status' | 'lead'> = hasOnlyJobs
    ? { status: ['healthy', 'only jobs'] }
    : { status: serviceStatusOf(service), lead: leadOf(service, open) };
  const [takingCount, expectedCount] = service === undefined ? [0, 0] : takingOf(service);
  const taking = expectedCount > 0 && (
    <Figure name="Members" value={formatNumber(takingCount)} note={`/ ${formatNumber(expectedCount)}`} />
  );
  return (
    <Page
      title={name}
      // Members alone do not say whether a service is well, or whose fault it is.
      {...(answer && heading)}
      about={<About />}
      actions={performance && <RangeChoice />}
    >
      <Problems answer={answer} service={name} />
      <Mixtures service={name} />
      {performance === undefined ? (
        taking && <Figures>{taking}</Figures>
      ) : (
        <PerformanceSections of={performance} problems={[...open, ...closed]}>
          {taking}
        </PerformanceSections>
      )}
      <Columns
        aside={
          <>
            <PerformanceNotes of={performance}>
              <ClosedProblems title="Earlier problems" of={closed} />
            </PerformanceNotes>
            <Ties name={name} charted={performance?.calls} />
            {hasStorage ? <Availability name={name} /> : null}
          </>
        }
      >
        {service === undefined ? null : (
          <>
            <Members name={name} members={members} />
            <ServiceTrends name={name} isBrief={Boolean(performance?.rows.length || performance?.uncounted)} />
          </>
        )}
        <p className={styles.links}>
          <LogsLink className={BUTTON_CLASS} to={{ service: name }}>
            Logs
          </LogsLink>
          <Link className={BUTTON_CLASS} href={`/events${queryFor({ service: name })}`}>
            Events
          </Link>
          <Link className={BUTTON_CLASS} href="/topology">
            Topology
          </Link>
        </p>
      </Columns>
    </Page>
  );
}

const About = (): ReactNode => (
  <>
    <p>
      The routes include handlers and jobs. While a problem is open and no range is chosen, figures and tables cover
      only the time since it began. Members are those that take requests, of those that should.
    </p>
    <p>
      A bar is as long as the time that a route takes in all. It divides that into calls, waits for a pooled connection,
      the busy event loop, and the rest, which Muster does not observe. Choose a route to see its parts by name.
    </p>
  </>
);

function Members({ name, members }: Named & { readonly members: readonly Member[] }): ReactNode {
  const nowUnixMs = useNow();
  const shown = useMemo(() => {
    const unwell = members.filter((one) => !['healthy', 'left'].includes(stateOf(one))).length;
    const rank = (one: Member): number => (stateOf(one) === 'left' ? STATES.length : STATES.indexOf(stateOf(one)));
    return members.toSorted((a, b) => rank(a) - rank(b)).slice(0, Math.min(UNWELL_MAX, Math.max(unwell, HEALTHY_MAX)));
  }, [members]);
  const href = `/members${queryFor({ service: name })}`;
  return (
    <Section title="Members" more={<Link href={href}>As a table</Link>}>
      <ul className={rows.rows}>
        {shown.map((member) => {
          const state = stateOf(member);
          const label = stateWord(member);
          return (
            <li key={member.nodeId}>
              <Link href={memberLink(member.nodeId)}>
                <Shape state={state} label={label} />
                <b>{member.nodeId}</b>
                <span className={rows.quiet}>{member.zone === 'default' ? '' : member.zone}</span>
                {state !== 'healthy' && (
                  <span className={rows.reason}>{`${asSentence(label)} ${briefly(member, nowUnixMs)}`}</span>
                )}
              </Link>
            </li>
          );
        })}
      </ul>
      {shown.length === members.length ? null : (
        <p className={styles.note}>
          <Link href={href}>and {formatCount(members.length - shown.length, 'more member')}</Link>
        </p>
      )}
    </Section>
  );
}

function Ties({ name, charted }: Named & { readonly charted: readonly PerformanceRow[] | undefined }): ReactNode {
  const value = useTopology();
  if (value === undefined) return null;
  const calls = [
    ...callsRows(value, name, charted),
    ...value.calls
      .filter(({ from }) => from === name)
      .map((call) => <CallRow key={call.to} name={call.to} call={call} />),
  ];
  return (
    <>
      <List title="Routes at the gateway">
        {value.routes
          .filter(({ service }) => service === name)
          .map(({ prefix, methods, allow }, at) => (
            <li key={at}>
              <code>{prefix}</code>
              <small>
                {methods?.join(', ') ?? 'all methods'}, for {ALLOWED[allow] ?? `the role ${allow}`}
              </small>
            </li>
          ))}
      </List>
      <List title="Called by" note={value.calls.some(({ to }) => to === name) && <CallsNote of={value} />}>
        {[
          ...calledByRows(value, name),
          ...value.calls
            .filter(({ to }) => to === name)
            .map((call) => <CallRow key={call.from} name={call.from} call={call} />),
        ]}
      </List>
      <List title={charted?.length ? 'Other calls' : 'Calls'}>{calls}</List>
      <List title="Topics it reads">
        {value.reads
          .filter(({ service }) => service === name)
          .map((read, at) => (
            <ReadRow key={at} read={read} />
          ))}
      </List>
      <ReadsNote of={value} />
    </>
  );
}

const ALLOWED: Readonly<Record<string, string>> = { anyone: 'anyone', 'signed-in': 'callers who are signed in' };

const List = ({
  title,
  note,
  children,
}: {
  readonly title: string;
  readonly note?: ReactNode;
  readonly children: readonly ReactNode[];
}): ReactNode =>
  children.length === 0 ? null : (
    <Section title={title}>
      <ul className={styles.ties}>{children}</ul>
      {note}
    </Section>
  );

function Availability({ name }: Named): ReactNode {
  const path = `/cluster/history/services/${encodeURIComponent(name)}?from=24h&limit=0`;
  const { value, isAbsent } = useRead<ServiceHistory>(path, HISTORY);
  const unknown = value && unknownSentence([value]);
  return (
    <Section
      title="Availability, last 24 hours"
      more={<Link href={`/history${queryFor({ service: name })}`}>History</Link>}
    >
      {value === undefined ? null : (
        <p>
          {availabilitySentence(value)} {value.outageCount === 0 ? '' : `${formatCount(value.outageCount, 'outage')}.`}
        </p>
      )}
      {unknown ? <p className={styles.note}>{unknown}</p> : null}
      {isAbsent && <p className={styles.none}>Nothing is stored about it yet.</p>}
    </Section>
  );
}
