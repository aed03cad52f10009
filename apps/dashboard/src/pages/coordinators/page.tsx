/** Who leads, how many may still fail, and who lags. */
import type { CoordinatorsView } from '@muster/contracts';
import { formatNumber, formatShort } from '@muster/explain';
import type { ReactNode } from 'react';
import { useAnswer } from '../../data/hooks.js';
import { FaultLine } from '../../parts/fault.js';
import { Columns, Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import styles from './page.module.css';
import { answerOf, coordinatorStatusOf } from './texts.js';

const EVERY_MS = 2000;

export function CoordinatorsPage(): ReactNode {
  const { value, fault } = useAnswer<CoordinatorsView>('/cluster/coordinators', EVERY_MS);
  const says = value === undefined ? { headline: 'Coordinators' } : answerOf(value);
  return (
    <Page title="Coordinators" {...says}>
      <FaultLine fault={fault} what="The coordinators could not be asked" />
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
  <Section title="How they decide">
    <div className={styles.how}>
      <p>
        Every member sends its heartbeats to all coordinators. One of them leads and proposes what follows from that.
      </p>
      <p>A change holds once more than half of the coordinators have written it to disk.</p>
      <p>When the leader fails, another one leads within about a second. Requests go on meanwhile.</p>
      <p>
        This is term {term}. Each election begins a new one: a number that often grows means that they lose touch with
        each other.
      </p>
    </div>
  </Section>
);
