/** Links to log records, offered only where there are some: agents send none. */
import { findOwnService, takersOf } from '@muster/membership';
import type { ComponentProps, ReactNode } from 'react';
import { Link } from 'wouter';
import { nowUnixMs } from '../data/clock.js';
import { useEachSecond } from '../data/hooks.js';
import { logsLink, type LogsPlace } from '../data/links.js';
import { useRead } from '../data/reads.js';
import { store } from '../data/store.js';

const HOUR_MS = 3_600_000;

/** Bounded in time, so that a name without records costs no search of everything. Whole hours let links share a request. */
function pathOf({ nodeId, service, aroundUnixMs }: LogsPlace): string {
  const hour = Math.floor((aroundUnixMs ?? nowUnixMs()) / HOUR_MS);
  const at = (hours: number): string => new Date((hour + hours) * HOUR_MS).toISOString();
  const who: Record<string, string> =
    nodeId === undefined ? (service === undefined ? {} : { service }) : { source: nodeId };
  return `/api/logs?${new URLSearchParams({ ...who, from: at(aroundUnixMs === undefined ? -24 : -1), to: at(2), limit: '1' })}`;
}

/** False until records are found, and for null. */
export function useHasLogs(place: LogsPlace | null): boolean {
  const hasConsumer = useEachSecond(
    () => takersOf(store.members.filter((one) => findOwnService(one) === 'consumer')).length > 0,
  );
  const path = place !== null && hasConsumer ? pathOf(place) : null;
  // A user without permission still gets the link: the logs page explains the refusal.
  const { value, isAbsent } = useRead<{ items: unknown[] }>(path, { subject: null, absentAt: [401, 403] });
  return isAbsent || Boolean(value?.items.length);
}

interface LogsLinkProps extends Pick<ComponentProps<'a'>, 'aria-label' | 'children'> {
  readonly to: LogsPlace;
  /** The records that must exist, if not those of `to`. */
  readonly needs?: LogsPlace;
  readonly className?: string | undefined;
}

export const LogsLink = ({ to, needs = to, className = '', ...rest }: LogsLinkProps): ReactNode =>
  useHasLogs(needs) ? <Link href={logsLink(to)} className={className} {...rest} /> : null;
