/** One consumer group: why it is stuck, and its partitions. */
import type { ConsumerGroup, ConsumerGroups, GroupPartition } from '@muster/contracts';
import { kafkaProblems, plain, formatNumber } from '@muster/explain';
import { type ReactNode, useMemo } from 'react';
import { Link, Redirect, useSearchParams } from 'wouter';
import { nowUnixMs } from '../../data/clock.js';
import { useMember } from '../../data/hooks.js';
import { memberLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';

import { LogsLink } from '../../parts/logs-link.js';
import { Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { type Column, Table } from '../../parts/table.js';
import { GroupTrends } from '../../parts/trends.js';
import { PROGRESS } from '../consumers/columns.js';
import { groupIn, partitionsOf, type Standstill, standstillsOf, headingOf } from './findings.js';
import styles from './page.module.css';

/** Number of partitions shown until the user expands the list. */
const ROWS_FIRST = 50;

export function GroupPage(): ReactNode {
  const [params] = useSearchParams();
  const name = params.get('name') ?? '';
  const path = name === '' ? null : `/cluster/groups?group=${encodeURIComponent(name)}`;
  const { value } = useRead<ConsumerGroups>(path, { subject: 'the group', everyMs: 3000 });
  if (path === null) return <Redirect to="/groups" replace />;
  const group = value && groupIn(value.groups, params.get('kafka') || null);
  const title = `Group ${plain(name)}`;
  const absent = { headline: value && `No consumer group ${plain(name)} is known.` };
  return (
    <Page title={title} {...(group === undefined ? absent : headingOf(group))}>
      <div className={styles.body}>
        {value && kafkaProblems(value).map((problem) => <p key={problem}>{problem}.</p>)}
        {group === undefined ? (
          value && (
            <p>
              <Link href="/groups">All consumer groups</Link>
            </p>
          )
        ) : (
          <>
            {standstillsOf(group).map((one, at) => (
              <Stuck key={at} {...one} />
            ))}
            <GroupTrends group={group.group} kafka={group.kafka} />
            <Partitions group={group} />
          </>
        )}
      </div>
    </Page>
  );
}

function Stuck({ nodeId, reason, topic, partition, offset, error, stillMs }: Standstill): ReactNode {
  const service = useMember(nodeId ?? '')?.service;
  const facts = Object.entries({ Topic: topic, Partition: partition, Offset: offset, Error: error });
  const aroundUnixMs = stillMs === undefined ? undefined : nowUnixMs() - stillMs;
  return (
    <section className={styles.stuck}>
      <h2>
        <Shape state="down" />{' '}
        {nodeId === null ? 'A consumer that is not a member' : <Link href={memberLink(nodeId)}>{nodeId}</Link>} is stuck
      </h2>
      <dl>
        {facts.map(([name, fact]) =>
          fact === undefined ? null : (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{fact}</dd>
            </div>
          ),
        )}
      </dl>
      <p>{reason}</p>
      <LogsLink to={{ nodeId: nodeId ?? undefined, service, aroundUnixMs }}>
        {nodeId === null ? 'All logs' : 'Its logs'}
        {stillMs === undefined ? '' : ' around the time it stopped'}
      </LogsLink>
    </section>
  );
}

function Partitions({ group }: { readonly group: ConsumerGroup }): ReactNode {
  const all = useMemo(() => partitionsOf(group), [group]);

  if (all.length === 0)
    return (
      <Section title="Partitions">
        <p>
          {group.kafka === null
            ? 'Only its members report this group. For its partitions, set groups.kafka at the coordinators to the Kafka that it reads.'
            : 'The brokers report no partitions for this group.'}
        </p>
        <p className={styles.members}>
          {group.members.length === 0 ? null : 'Members: '}
          {group.members.map((nodeId) => (
            <Link key={nodeId} href={memberLink(nodeId)}>
              {nodeId}
            </Link>
          ))}
        </p>
      </Section>
    );
  return (
    <Section title="Partitions" more={`${formatNumber(all.length)} in Kafka "${group.kafka}"`}>
      <Table
        rows={all}
        columns={COLUMNS}
        keyOf={({ topic, partition }) => `${topic}/${partition}`}
        shownMax={ROWS_FIRST}
      />
    </Section>
  );
}

const COLUMNS: readonly Column<GroupPartition>[] = [
  {
    name: 'Partition',
    sortBy: ({ topic, partition }) => `${topic} ${partition}`,
    cell: ({ topic, partition }) => `${topic} · ${partition}`,
  },
  ...PROGRESS,
  { name: 'Offset', sortBy: ({ offset }) => offset, cell: ({ offset }) => offset ?? '–' },
  { name: 'Why', kind: 'text', cell: ({ detail }) => detail && <small>{plain(detail)}</small> },
  { name: 'Owner', kind: 'text', sortBy: ({ owner }) => owner?.nodeId ?? owner?.clientId, cell: ownerOf },
];

function ownerOf({ owner }: GroupPartition): ReactNode {
  if (owner === null) return 'nobody';
  if (owner.nodeId === null) return plain(`${owner.clientId} at ${owner.host.replace(/^\//, '')}`);
  return <Link href={memberLink(owner.nodeId)}>{owner.nodeId}</Link>;
}
