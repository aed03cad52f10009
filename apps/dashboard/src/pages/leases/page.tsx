/** Who holds which lease, and why the last holder lost it. */
import type { ClusterLeases, LeaseView } from '@muster/contracts';
import { formatDuration, formatLeaseEnding } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { useMembers } from '../../data/hooks.js';
import { memberLink, serviceLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { Page, Section } from '../../parts/page.js';
import { type Column, Table } from '../../parts/table.js';
import { Ago } from '../../parts/time.js';
import styles from './page.module.css';
import { answerOf } from './texts.js';

const ROWS_MAX = 200;

export function LeasesPage(): ReactNode {
  const { value } = useRead<ClusterLeases>('/cluster/leases', { subject: 'the leases', everyMs: 2000 });
  return (
    <Page title="Leases" {...(value && answerOf(value))}>
      {value === undefined || value.leases.length === 0 ? null : (
        <Section title="Leases" isQuiet>
          <Leases leases={value.leases} />
        </Section>
      )}
    </Page>
  );
}

function Leases({ leases }: Pick<ClusterLeases, 'leases'>): ReactNode {
  const [filter, setFilter] = useState('');
  const members = useMembers();
  const known = {
    nodeIds: new Set(members.map(({ nodeId }) => nodeId)),
    services: new Set(members.map(({ service }) => service)),
  };
  const wanted = filter.trim().toLowerCase();
  const rows = leases.filter(({ name, service, holder }) =>
    `${name} ${service} ${holder?.nodeId ?? ''}`.toLowerCase().includes(wanted),
  );
  return (
    <>
      {leases.length <= ROWS_MAX / 10 && filter === '' ? null : (
        <input
          className={styles.filter}
          aria-label="Filter leases"
          placeholder="Name, service or holder"
          value={filter}
          onChange={({ target }) => setFilter(target.value)}
        />
      )}
      <Table
        rows={rows}
        columns={columnsOf(known)}
        keyOf={({ service, name }) => `${service}/${name}`}
        shownMax={ROWS_MAX}
      />
    </>
  );
}

/** Holders need not be members. Only the known members and services have pages. */
function columnsOf({ nodeIds, services }: Record<'nodeIds' | 'services', ReadonlySet<string>>): Column<LeaseView>[] {
  const linked = (nodeId: string, text: string): ReactNode =>
    nodeIds.has(nodeId) ? <Link href={memberLink(nodeId)}>{text}</Link> : text;
  return [
    {
      name: 'Lease',
      sortBy: ({ name }) => name,
      cell: ({ name, service }) => (
        <>
          <bdi className={styles.name} title={name}>
            {name}
          </bdi>
          <small>{services.has(service) ? <Link href={serviceLink(service)}>{service}</Link> : service}</small>
        </>
      ),
    },
    {
      name: 'Holder',
      kind: 'text',
      sortBy: ({ holder }) => holder?.nodeId,
      cell: ({ holder }) =>
        holder === null ? (
          'nobody'
        ) : (
          <>
            {linked(holder.nodeId, holder.nodeId)}
            {holder.state !== 'held' && <small>{formatLeaseEnding(holder)}</small>}
          </>
        ),
    },
    {
      name: 'Token',
      kind: 'text',
      cell: ({ holder }) => holder && <span className={styles.token}>{holder.token}</span>,
    },
    {
      name: 'Age',
      kind: 'text',
      sortBy: ({ holder }) => holder && -holder.sinceUnixMs,
      cell: ({ holder }) => holder && <Ago className={styles.token} unixMs={holder.sinceUnixMs} />,
    },
    {
      name: 'Last holder',
      kind: 'text',
      sortBy: ({ last }) => last?.endedAtUnixMs,
      cell: ({ last }) =>
        last && (
          <>
            {linked(last.nodeId, last.reason)}
            <small>
              <Ago unixMs={last.endedAtUnixMs} /> ago, after holding it for {formatDuration(last.heldMs)}
            </small>
          </>
        ),
    },
  ];
}
