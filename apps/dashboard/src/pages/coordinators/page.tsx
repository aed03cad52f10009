/** Who leads, how many may still fail, and who lags. */
import type { CoordinatorsView, CoordinatorView } from '@muster/contracts';
import { formatNumber } from '@muster/explain';
import type { ReactNode } from 'react';
import { useCoordinators } from '../../data/sources.js';
import { Badge } from '../../parts/badge.js';
import { Page, Section } from '../../parts/page.js';
import { type Column, Table } from '../../parts/table.js';
import { formatLatency } from '../../parts/trend-plots.js';
import { answerOf, coordinatorStatusOf, groupStatusOf } from './texts.js';

export function CoordinatorsPage(): ReactNode {
  const value = useCoordinators();
  if (value === undefined) return <Page title="Coordinators" />;
  const { lead, ...says } = answerOf(value);
  const status = groupStatusOf(value);
  const isWell = status?.[0] === 'healthy';
  return (
    <Page
      title="Coordinators"
      status={status}
      {...says}
      lead={isWell ? '' : lead}
      about={status && <HowTheyDecide term={value.term} lead={isWell ? lead : ''} />}
    >
      {value.coordinators.length > 0 && (
        <Section title="Coordinators" isQuiet>
          <Table rows={value.coordinators} columns={COLUMNS} keyOf={({ nodeId }) => nodeId} />
        </Section>
      )}
    </Page>
  );
}

const COLUMNS: readonly Column<CoordinatorView>[] = [
  {
    name: 'Name',
    sortBy: ({ nodeId }) => nodeId,
    cell: ({ nodeId }) => nodeId,
  },
  {
    name: 'State',
    kind: 'state',
    cell: (coordinator) => {
      const { shape, label } = coordinatorStatusOf(coordinator);
      return <Badge of={[shape, label]} />;
    },
  },
  {
    name: 'Entries behind',
    sortBy: ({ behind }) => behind,
    cell: ({ behind }) => (behind === null ? '–' : formatNumber(behind)),
  },
  {
    name: 'Round trip',
    sortBy: ({ rttMs }) => rttMs,
    cell: ({ rttMs }) => (rttMs === null ? '–' : formatLatency(rttMs)),
  },
  {
    name: 'Address',
    kind: 'text',
    cell: (coordinator) => (
      <>
        {coordinator.httpUrl.replace(/^http:\/\//, '')}
        <small>{coordinatorStatusOf(coordinator).hint}</small>
      </>
    ),
  },
];

const HowTheyDecide = ({ term, lead }: Pick<CoordinatorsView, 'term'> & { readonly lead: string }): ReactNode => (
  <>
    {lead && <p>{lead}</p>}
    <p>
      Every member sends its heartbeats to all coordinators. One of them is the leader, and proposes changes to the
      state of members.
    </p>
    <p>A change takes effect once more than half of the coordinators have written it to disk.</p>
    <p>When the leader fails, another is elected within about a second. Requests are still routed meanwhile.</p>
    <p>
      This is term {term}. Each election starts a new term, so a number that keeps growing means that the coordinators
      keep losing contact.
    </p>
  </>
);
