/** Says which problems a receiver gets. Pure. */
import type { ReceiverStatus } from '@muster/contracts';
import { formatNames } from '@muster/explain';

/** Empty if it gets all. */
export function scopeOf(route: ReceiverStatus['route'], all: readonly ReceiverStatus[]): string[] {
  if (route === undefined)
    return all.some((one) => one.route?.teams.length) ? ['only problems that no team receives'] : [];
  const teams = route.teams.length > 0 ? ` of ${formatNames(route.teams)}` : '';
  if (route.minSeverity === 'critical') return [`only critical problems${teams}`];
  return teams === '' ? [] : [`only problems${teams}`];
}
