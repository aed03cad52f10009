/** Who holds which lease, and why the last holder lost it. */
import type { ClusterLeases, LeaseView } from '@muster/contracts';
import { formatCount, formatDuration, formatLeaseEnding } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import { useMembers } from '../../data/hooks.js';
import { memberLink, serviceLink } from '../../data/links.js';
import { useRead } from '../../data/reads.js';
import { Page } from '../../parts/page.js';
import { Ago } from '../../parts/time.js';
import styles from './page.module.css';
import { answerOf } from './texts.js';

const ROWS_MAX = 200;

export function LeasesPage(): ReactNode {
  const { value } = useRead<ClusterLeases>('/cluster/leases', { subject: 'the leases', everyMs: 2000 });
  return (
    <Page title="Leases" {...(value === undefined ? { headline: 'Leases' } : answerOf(value))}>
      {value === undefined || value.leases.length === 0 ? null : <Leases leases={value.leases} />}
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
      <table className={styles.leases}>
        <thead>
          <tr>
            {['Lease', 'Holder', 'Token', 'Age', 'Last holder'].map((title) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, ROWS_MAX).map((lease) => (
            <Row key={`${lease.service}/${lease.name}`} lease={lease} {...known} />
          ))}
        </tbody>
      </table>
      {rows.length <= ROWS_MAX ? null : (
        <p className={styles.more}>
          And {formatCount(rows.length - ROWS_MAX, 'more lease')}. Use the filter to find one.
        </p>
      )}
    </>
  );
}

interface RowProps {
  readonly lease: LeaseView;
  /** Holders need not be members. Only these have pages. */
  readonly nodeIds: ReadonlySet<string>;
  readonly services: ReadonlySet<string>;
}

function Row({ lease: { name, service, holder, last }, nodeIds, services }: RowProps): ReactNode {
  const linked = (nodeId: string, text: string): ReactNode =>
    nodeIds.has(nodeId) ? <Link href={memberLink(nodeId)}>{text}</Link> : text;
  return (
    <tr>
      <th scope="row">
        <bdi title={name}>{name}</bdi>
        <small>{services.has(service) ? <Link href={serviceLink(service)}>{service}</Link> : service}</small>
      </th>
      <td data-name="Holder">
        {holder === null ? <span className={styles.quiet}>nobody</span> : linked(holder.nodeId, holder.nodeId)}
        {holder === null || holder.state === 'held' ? null : <small>{formatLeaseEnding(holder)}</small>}
      </td>
      <td data-name="Token" className={styles.figure}>
        {holder?.token}
      </td>
      <td data-name="Age" className={styles.figure}>
        {holder === null ? null : <Ago unixMs={holder.sinceUnixMs} />}
      </td>
      <td data-name="Last">
        {last === null ? null : (
          <>
            {linked(last.nodeId, last.reason)}
            <small>
              <Ago unixMs={last.endedAtUnixMs} /> ago, after holding it for {formatDuration(last.heldMs)}
            </small>
          </>
        )}
      </td>
    </tr>
  );
}
