/** Shows the progress of consumer groups, and why any are stuck. */
import type { ConsumerGroup, ConsumerGroups } from '@muster/contracts';
import { reasonsOf, formatNumber } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { groupLink, memberLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { Page } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { LagCells, LagHeads } from './lag.js';
import styles from './page.module.css';
import { headlineOf, leadOf, GROUP_STATUSES } from './texts.js';

const ROWS_MAX = 200;
const MEMBERS_MAX = 4;

export function ConsumersPage(): ReactNode {
  const { value } = useRead<ConsumerGroups>('/cluster/groups', { subject: 'the consumer groups', everyMs: 3000 });
  const { groups = [], kafkas = [] } = value ?? {};
  return (
    <Page
      title="Consumer groups"
      headline={value === undefined ? 'Consumer groups' : headlineOf(value)}
      lead={value && leadOf(value)}
    >
      {groups.length === 0 ? null : (
        <table className={styles.groups}>
          <thead>
            <tr>
              <th scope="col">Group</th>
              <th scope="col">State</th>
              <LagHeads />
              <th scope="col">Members</th>
            </tr>
          </thead>
          <tbody>
            {groups.slice(0, ROWS_MAX).map((one) => (
              <Row key={`${one.kafka}/${one.group}`} one={one} namesKafka={kafkas.length > 1} />
            ))}
          </tbody>
        </table>
      )}
      {groups.length > ROWS_MAX ? (
        <p>
          These are the worst {ROWS_MAX} of {formatNumber(groups.length)} groups. <code>muster groups</code> lists all.
        </p>
      ) : null}
    </Page>
  );
}

function Row({ one, namesKafka }: { readonly one: ConsumerGroup; readonly namesKafka: boolean }): ReactNode {
  const { kafka, group, state, members } = one;
  const [shape, label] = GROUP_STATUSES[state] ?? GROUP_STATUSES.unknown;
  return (
    <tr>
      <th scope="row">
        <Shape state={shape} />
        <Link href={groupLink(group, kafka)}>{namesKafka && kafka !== null ? `${group} (${kafka})` : group}</Link>
      </th>
      <td className={styles.state}>
        {label}
        {[...new Set(reasonsOf(one))].map((reason) => (
          <small key={reason}>{reason}</small>
        ))}
      </td>
      <LagCells {...one} />
      <td className={styles.members}>
        {members.slice(0, MEMBERS_MAX).map((nodeId) => (
          <Link key={nodeId} href={memberLink(nodeId)}>
            {nodeId}
          </Link>
        ))}
        {members.length > MEMBERS_MAX ? `and ${members.length - MEMBERS_MAX} more` : null}
      </td>
    </tr>
  );
}
