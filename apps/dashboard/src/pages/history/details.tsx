/** The history of one service or member. */
import type { MemberChange, MemberHistory, ServiceHistory } from '@muster/contracts';
import { availabilityFacts, happened, formatNumber, formatOutage, stateOf } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'wouter';
import { Facts } from '../../parts/facts.js';
import { Columns, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { Moment } from '../../parts/time.js';
import { historyHref, iso } from './address.js';
import { Figures } from './figures.js';
import styles from './page.module.css';
import { Axis, Legend, Strip } from './strip.js';

export function Details({ history }: { readonly history: MemberHistory | ServiceHistory }): ReactNode {
  const [params] = useSearchParams();
  const { outages, changes } = history;
  const all = <Link href={historyHref(params, { service: '', member: '' })}>All services</Link>;
  return (
    <Columns
      aside={
        <Section title="In figures" more={all}>
          <Facts of={availabilityFacts(history)} />
        </Section>
      }
    >
      <Section title="Availability">
        <div className={styles.large}>
          <Strip of={history} period={history} />
          <Axis {...history} />
          <Legend />
        </div>
      </Section>
      {outages.length === 0 ? null : (
        <Section title="Outages" more={shownOf('latest', outages, history.outageCount)}>
          <ChangeList rows={outages.map((one) => ({ change: one.cause, note: formatOutage(one) }))} />
        </Section>
      )}
      {'members' in history && history.members.length > 0 ? (
        <Section title="Members" more={shownOf('least available', history.members, history.memberCount)}>
          <Figures kind="member" rows={history.members} period={history} />
        </Section>
      ) : null}
      {changes.length === 0 ? null : (
        <Section title="Changes" more={shownOf('latest', changes, history.changeCount)}>
          <ChangeList rows={changes.map((change) => ({ change }))} />
        </Section>
      )}
    </Columns>
  );
}

const shownOf = (which: string, shown: readonly unknown[], total: number): string | null =>
  total > shown.length ? `the ${shown.length} ${which} of ${formatNumber(total)}` : null;

/** Each row ends with its note, or else with the new state. */
export function ChangeList({ rows }: { readonly rows: readonly { change: MemberChange; note?: string }[] }): ReactNode {
  const [params] = useSearchParams();
  return (
    <ol className={styles.changes}>
      {rows.map(({ change, note }, at) => {
        const state = stateOf({ status: change.to, marks: change.marks });
        return (
          <li key={at}>
            <span className={styles.time}>
              <Link href={historyHref(params, { at: iso(change.atUnixMs) })}>
                <Moment unixMs={change.atUnixMs} />
              </Link>
            </span>
            <Shape state={state} label={state} />
            <Link href={historyHref(params, { member: change.nodeId, at: '' })}>{change.nodeId}</Link>
            <span className={styles.reason}>{happened(change)}</span>
            <small>{note ?? (change.failing === undefined ? state : 'failing')}</small>
          </li>
        );
      })}
    </ol>
  );
}
