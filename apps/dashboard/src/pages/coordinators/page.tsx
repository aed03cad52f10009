/** Who leads, how many may still fail, and who lags. */
import type { CoordinatorsView } from '@muster/contracts';
import { formatNumber, formatShort } from '@muster/explain';
import type { ReactNode } from 'react';
import { useCoordinators } from '../../data/sources.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import styles from './page.module.css';
import { answerOf, coordinatorStatusOf } from './texts.js';

export function CoordinatorsPage(): ReactNode {
  const value = useCoordinators();
  const says = value === undefined ? { headline: 'Coordinators' } : answerOf(value);
  return (
    <Page title="Coordinators" {...says}>
      {value === undefined || value.coordinators.length === 0 ? null : (
        <Columns aside={<HowTheyDecide term={value.term} />}>
          <Group coordinators={value.coordinators} />
        </Columns>
      )}
    </Page>
  );
}

const Group = ({ coordinators }: Pick<CoordinatorsView, 'coordinators'>): ReactNode => (
  <table className={styles.group}>
    <thead>
      <tr>
        <th scope="col">Name</th>
        <th scope="col">State</th>
        <th scope="col" className={styles.number}>
          Entries behind
        </th>
        <th scope="col" className={styles.number}>
          Round trip
        </th>
        <th scope="col">Address</th>
      </tr>
    </thead>
    <tbody>
      {coordinators.map((one) => {
        const { shape, label, hint } = coordinatorStatusOf(one);
        return (
          <tr key={one.nodeId}>
            <th scope="row">
              <Shape state={shape} />
              {one.nodeId}
            </th>
            <td>
              {label}
              {hint === '' ? null : <small>{hint}</small>}
            </td>
            <td className={styles.number} data-name="Behind">
              {one.behind === null ? '–' : formatNumber(one.behind)}
            </td>
            <td className={styles.number} data-name="Round trip">
              {one.rttMs === null ? '–' : one.rttMs < 10 ? `${one.rttMs.toFixed(1)} ms` : formatShort(one.rttMs)}
            </td>
            <td className={styles.address}>{one.httpUrl.replace(/^http:\/\//, '')}</td>
          </tr>
        );
      })}
    </tbody>
  </table>
);

const HowTheyDecide = ({ term }: Pick<CoordinatorsView, 'term'>): ReactNode => (
  <Section title="How coordinators work">
    <div className={styles.how}>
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
    </div>
  </Section>
);
