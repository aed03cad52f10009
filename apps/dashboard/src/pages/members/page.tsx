/** The list of members, with filters and sorting. Several can be selected for one operator action. */
import { formatCount, formatNumber } from '@muster/explain';
import { type ReactNode, useCallback, useMemo, useState } from 'react';
import { useSearchParams } from 'wouter';
import { isFiltering, matches, readFilter } from '../../data/filter.js';
import { useIsKnown, useMembers, useScoredMembers, useTakers } from '../../data/hooks.js';
import { useSession } from '../../data/session.js';
import { Button } from '../../parts/button.js';
import { ServiceAndZone } from '../../parts/choice.js';
import { Counts } from '../../parts/counts.js';
import { Page, Section } from '../../parts/page.js';
import { FirstSteps } from '../overview/first-steps.js';
import { readSort, sorted } from './order.js';
import { Picked } from './picked.js';
import styles from './page.module.css';
import { MemberTable } from './table.js';
import { useMarkedSince } from './use-since.js';
import { useSteady } from './use-steady.js';

export function MembersPage(): ReactNode {
  const isKnown = useIsKnown();
  const members = useMembers();
  const takers = useTakers();
  const [params, setParams] = useSearchParams();
  const filter = useMemo(() => readFilter(params), [params]);
  const isFiltered = isFiltering(filter);
  const found = useMemo(() => members.filter((one) => matches(filter, one)), [members, filter]);
  const total = formatCount(members.length, 'member');
  if (!isKnown) return <Page title="Members" />;
  if (members.length === 0)
    return (
      <Page title="Members" headline="No service has joined yet.">
        <FirstSteps />
      </Page>
    );
  return (
    <Page
      title="Members"
      headline={isFiltered ? `${formatNumber(found.length)} of ${total}.` : `${total}.`}
      rest={found.length > 0 ? describeTakers(found.filter(({ nodeId }) => takers.has(nodeId)).length) : ''}
    >
      <div className={styles.tools}>
        <Counts filter={filter} />
        <div className={styles.choices}>
          {isFiltered ? (
            <Button onClick={() => setParams((before) => withoutFilter(before), { replace: true })}>Show all</Button>
          ) : null}
          <ServiceAndZone />
        </div>
      </div>
      <Rows params={params} />
      {found.length === 0 ? (
        <p className={styles.none}>No member matches. The search covers names, services and zones.</p>
      ) : null}
    </Page>
  );
}

const describeTakers = (count: number): string => `${formatNumber(count)} ${count === 1 ? 'takes' : 'take'} requests.`;

function withoutFilter(params: URLSearchParams): URLSearchParams {
  const sort = params.get('sort');
  return new URLSearchParams(sort === null ? {} : { sort });
}

function Rows({ params }: { readonly params: URLSearchParams }): ReactNode {
  const members = useScoredMembers();
  const session = useSession();
  const sort = useMemo(() => readSort(params.get('sort')), [params]);
  const marked = useMarkedSince(useMembers());
  const wanted = useMemo(() => {
    const filter = readFilter(params);
    return sorted(
      members.filter((one) => matches(filter, one)),
      sort,
      marked,
    ).map(({ nodeId }) => nodeId);
  }, [members, params, sort, marked]);
  const [isHeld, setIsHeld] = useState(false);
  const steady = useSteady(wanted, params.toString(), isHeld);
  const [picked, setPicked] = useState<ReadonlySet<string>>(new Set());
  const pick = useCallback((nodeIds: readonly string[], isPicked: boolean) => {
    setPicked((before) => {
      const after = new Set(before);
      for (const nodeId of nodeIds)
        if (isPicked) after.add(nodeId);
        else after.delete(nodeId);
      return after;
    });
  }, []);
  return (
    <>
      {steady.isBehind ? (
        <p className={styles.behind}>
          <Button onClick={steady.catchUp}>Sort again</Button>
        </p>
      ) : null}
      <Section title="Members" isQuiet>
        <MemberTable
          nodeIds={steady.nodeIds}
          sort={sort}
          marked={marked}
          picked={session?.role === 'operator' ? picked : null}
          onPick={pick}
          onHold={setIsHeld}
        />
      </Section>
      {picked.size > 0 && <Picked nodeIds={picked} onClear={() => setPicked(new Set())} />}
    </>
  );
}
