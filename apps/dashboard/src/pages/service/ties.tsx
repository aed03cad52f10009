/** Rows for the calls and consumer groups of a service, and what is not seen of them. */
import type { ServiceCall, ServiceRead, Topology } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { groupLink, serviceLink } from '../../data/links.js';
import { Shape } from '../../parts/shape.js';
import { GROUP_STATUSES } from '../consumers/texts.js';
import styles from './page.module.css';

const EVIDENCE: Readonly<Record<string, string>> = {
  token: 'caller known by token',
  address: 'caller known by address',
  tag: 'declared by a tag',
};

export const formatCall = ({ requestCount, evidence }: ServiceCall): string =>
  [
    ...(requestCount === 0 ? [] : [formatCount(requestCount, 'request')]),
    ...evidence.map((label) => EVIDENCE[label] ?? label),
  ].join(', ');

export const CallRow = ({ name, call }: { readonly name: string | null; readonly call: ServiceCall }): ReactNode => (
  <li>
    {name === null ? 'Unidentified callers' : <Link href={serviceLink(name)}>{name}</Link>}
    <small>{formatCall(call)}</small>
  </li>
);

export function ReadRow({ read }: { readonly read: ServiceRead }): ReactNode {
  const { topics, group, kafka, state, lagRecords } = read;
  const [shape, label] = GROUP_STATUSES[state];
  return (
    <li>
      <Link href={groupLink(group, kafka)}>{topics.length === 0 ? `Group ${group}` : topics.join(', ')}</Link>
      <small>
        <Shape state={shape} /> {label}
        {lagRecords ? `, lag ${formatCount(lagRecords, 'record')}` : ''}
        {topics.length === 0 ? ', topics unknown' : `, in group ${group}`}
      </small>
    </li>
  );
}

export const CallsNote = ({ of }: { readonly of: Topology }): ReactNode => (
  <p className={styles.note}>
    Requests are those through {of.servedBy} in the last hour. Calls are counted by agents; any other program can
    declare its own with the tag <code>calls</code>.
  </p>
);

export const ReadsNote = ({ of }: { readonly of: Topology }): ReactNode =>
  of.readsProblem === '' ? null : <p className={styles.note}>Topics may be missing: {of.readsProblem}.</p>;
