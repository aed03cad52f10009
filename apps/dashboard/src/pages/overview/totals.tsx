/** The large figures of the whole cluster. */
import type { Problem } from '@muster/contracts';
import { formatNumber } from '@muster/explain';
import { isOwnMember } from '@muster/membership';
import { memo, type ReactNode, useMemo } from 'react';
import { useBrakes, useMembers, useTakers } from '../../data/hooks.js';
import { Figure, Figures } from '../../parts/figures.js';
import { serviceStatusOf, shownServicesOf } from '../service/status.js';
import { LastHour } from './last-hour.js';

export const Totals = memo(function Totals({
  problems,
}: {
  readonly problems: readonly Problem[] | undefined;
}): ReactNode {
  const [members, brakes, takers] = [useMembers(), useBrakes(), useTakers()];
  const present = members.filter(({ status }) => status !== 'LEFT');
  const shapes = useMemo(() => {
    const theirs = members.filter((member) => !isOwnMember(member));
    const all = shownServicesOf(theirs, problems, brakes).map((service) => serviceStatusOf(service)[0]);
    return all.filter((shape) => shape !== 'left');
  }, [members, problems, brakes]);
  const servingCount = shapes.filter((shape) => shape === 'healthy').length;
  return (
    <Figures>
      {problems && shapes.length > 0 && (
        <Figure name="Healthy services" value={formatNumber(servingCount)} note={`/ ${formatNumber(shapes.length)}`} />
      )}
      <Figure name="Members in use" value={formatNumber(takers.size)} note={`/ ${formatNumber(present.length)}`} />
      <Figure name="Unhealthy members, 1 h">
        <LastHour />
      </Figure>
    </Figures>
  );
});
