/** One row for each service, worst first. Muster's own share one line while they are well. */
import type { Problem } from '@muster/contracts';
import { capital, formatNames, formatTaking } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import { memo, type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { useBrakes, useLacksQuorum, useMembers } from '../../data/hooks.js';
import { serviceLink } from '../../data/links.js';
import { Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { serviceStatusOf, shownServicesOf } from '../service/status.js';
import styles from './services.module.css';

interface ServicesProps {
  readonly problems: readonly Problem[];
  /** Muster's own services that are well. */
  readonly folded: readonly string[];
  readonly isUnfolded: boolean;
  readonly onUnfold: (isUnfolded: boolean) => void;
}

export const Services = memo(function Services({ problems, folded, isUnfolded, onUnfold }: ServicesProps): ReactNode {
  const [members, brakes] = [useMembers(), useBrakes()];
  const title = useLacksQuorum() ? 'Services, as last known' : 'Services';
  const services = useMemo(() => shownServicesOf(members, problems, brakes), [members, problems, brakes]);
  const inRotation = new Set(members.filter(isInRotation).map(({ service }) => service));
  const rowsOf = (isFolded: boolean): ReactNode =>
    services
      .filter(({ name }) => folded.includes(name) === isFolded)
      .map((service) => {
        const { name, reason, servingCount, expectedCount } = service;
        const [shape, label] = serviceStatusOf(service);
        const isWell = shape === 'healthy' && servingCount === expectedCount && inRotation.has(name);
        return (
          <li key={name}>
            <Link href={serviceLink(name)} className={isWell ? styles.well : undefined}>
              <Shape state={shape} />
              <b>{name}</b>
              <span className={styles.why}>
                {capital(label)}
                {service.isCause && ', and the cause'}
                {isWell ? '' : `: ${reason.replace(`${name}: `, '')}`}
              </span>
              <span className={styles.count}>
                {expectedCount === 0 ? '' : `${formatTaking(service)} take requests`}
              </span>
            </Link>
          </li>
        );
      });
  return (
    <Section title={title} more={<Link href="/topology">Calls and topics</Link>}>
      <ul className={styles.rows}>
        {rowsOf(false)}
        {folded.length === 0 ? null : (
          <li>
            <button type="button" aria-expanded={isUnfolded} onClick={() => onUnfold(!isUnfolded)}>
              <Shape state="healthy" />
              <span>Muster’s own</span>
              <span className={styles.why}>
                {formatNames(folded, 4)} {folded.length === 1 ? 'is' : 'are'} healthy
              </span>
              <u className={styles.count}>{isUnfolded ? 'Hide' : 'Show'}</u>
            </button>
          </li>
        )}
        {isUnfolded ? rowsOf(true) : null}
      </ul>
    </Section>
  );
});
