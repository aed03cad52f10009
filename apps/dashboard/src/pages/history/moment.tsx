/** Who was up at one moment: first those who were not, then everybody by service. */
import type { MembersAt } from '@muster/contracts';
import { membersAtSentence, stateOf } from '@muster/explain';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'wouter';
import { useRead } from '../../data/reads.js';
import { Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { formatFull } from '../../parts/time.js';
import { historyHref } from './address.js';
import { Controls } from './controls.js';
import { ChangeList } from './details.js';
import styles from './page.module.css';

const HOUR_MS = 3_600_000;

export function MomentPage({ at }: { readonly at: string }): ReactNode {
  const { value } = useRead<MembersAt>(`/cluster/history/at?time=${encodeURIComponent(at)}`, {
    subject: 'the history',
  });
  const members = value?.members ?? [];
  const notUp = members.flatMap(({ condition, change }) => (condition === 'up' || change === null ? [] : [{ change }]));
  return (
    <Page
      title="History"
      headline={value && membersAtSentence(value)}
      lead={value && `On ${formatFull(value.atUnixMs)}.`}
    >
      <Controls period={value && { fromUnixMs: value.atUnixMs - HOUR_MS, toUnixMs: value.atUnixMs }} />
      {notUp.length === 0 ? null : (
        <Section title="Not up">
          <ChangeList rows={notUp} />
        </Section>
      )}
      {members.length === 0 ? null : (
        <Section title="Members by service">
          <dl className={styles.services}>
            {[...Map.groupBy(members, ({ service }) => service)].map(([service, own]) => (
              <Service key={service} service={service} members={own} />
            ))}
          </dl>
        </Section>
      )}
    </Page>
  );
}

function Service({ service, members }: Pick<MembersAt, 'members'> & { readonly service: string }): ReactNode {
  const [params] = useSearchParams();
  return (
    <div>
      <dt>
        <b>{service}</b>
        <small>
          {members.filter(({ condition }) => condition === 'up').length} of {members.length} up
        </small>
      </dt>
      <dd>
        {members.map(({ nodeId, change }) => {
          const state = change && stateOf({ status: change.to, marks: change.marks });
          return (
            <Link key={nodeId} href={historyHref(params, { member: nodeId, at: '' })}>
              {state && <Shape state={state} label={state} />}
              {state === null ? `${nodeId} (unknown)` : nodeId}
            </Link>
          );
        })}
      </dd>
    </div>
  );
}
