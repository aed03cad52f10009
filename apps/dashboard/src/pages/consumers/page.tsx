/** Shows the progress of consumer groups, and why any are stuck. */
import type { ConsumerGroup, ConsumerGroups } from '@muster/contracts';
import { reasonsOf } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { groupLink, memberLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { Page, Section } from '../../parts/page.js';
import { type Column, Table } from '../../parts/table.js';
import { PROGRESS } from './columns.js';
import { leadOf, statusOf } from './texts.js';

const ROWS_MAX = 200;
const MEMBERS_MAX = 4;

export function ConsumersPage(): ReactNode {
  const { value } = useRead<ConsumerGroups>('/cluster/groups', { subject: 'the consumer groups', everyMs: 3000 });
  const { groups = [], kafkas = [] } = value ?? {};
  return (
    <Page
      title="Consumer groups"
      status={value && statusOf(value)}
      {...(value?.kafkas.length === 0 ? { about: leadOf(value) } : { lead: value && leadOf(value) })}
    >
      {groups.length > 0 && (
        <Section title="Groups" isQuiet>
          <Table
            rows={groups}
            columns={[nameColumnOf(kafkas.length > 1), ...PROGRESS, ...DETAILS]}
            keyOf={({ kafka, group }) => `${kafka}/${group}`}
            shownMax={ROWS_MAX}
          />
        </Section>
      )}
    </Page>
  );
}

const nameColumnOf = (namesKafka: boolean): Column<ConsumerGroup> => ({
  name: 'Group',
  sortBy: ({ group }) => group,
  cell: ({ kafka, group }) => (
    <Link href={groupLink(group, kafka)}>{namesKafka && kafka !== null ? `${group} (${kafka})` : group}</Link>
  ),
});

const DETAILS: readonly Column<ConsumerGroup>[] = [
  {
    name: 'Why',
    kind: 'text',
    cell: (group) => Array.from(new Set(reasonsOf(group)), (reason) => <small key={reason}>{reason}</small>),
  },
  {
    name: 'Members',
    kind: 'text',
    cell: ({ members }) => (
      <>
        {members.slice(0, MEMBERS_MAX).map((nodeId) => (
          <Link key={nodeId} href={memberLink(nodeId)}>
            {nodeId}
          </Link>
        ))}
        {members.length > MEMBERS_MAX ? `and ${members.length - MEMBERS_MAX} more` : null}
      </>
    ),
  },
];
