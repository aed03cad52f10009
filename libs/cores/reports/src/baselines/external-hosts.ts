/** Tells the many hosts that a service takes from its data, such as customers' webhooks, from the few that it depends on. */
import { addressIn, isPrivateIp, isPrivateName } from '../addresses.js';
import { sumOf } from '../failing.js';
import { ALONE_FROM, CLEAR_SHARE, EXTERNAL_HOSTS_MIN, LAST_FAILURE_MS } from '../policy.js';
import type { Series } from './series.js';

export type IsExternal = (url: string) => boolean;

function mayBeExternal(url: string): boolean {
  const address = url.startsWith('http') ? addressIn(url) : null;
  return address !== null && !isPrivateName(address);
}

/** Undefined for a service that calls only a few hosts. */
export function externalHostsOf(all: readonly Series[], nowMs: number): IsExternal | undefined {
  // The addresses of pods that are gone add up over the days.
  const isCalled = ({ name, usedAtMs }: Series): boolean =>
    nowMs - usedAtMs < LAST_FAILURE_MS.until || !isPrivateIp(name);
  const hosts = all.filter((one) => mayBeExternal(one.name) && isCalled(one));
  if (hosts.length < EXTERNAL_HOSTS_MIN) return undefined;
  const work = all.filter(({ usual }) => usual.uses !== undefined);
  // Where calls are not followed, or belong to no work, only its share of them shows a dependency.
  const leastCount = Math.max(ALONE_FROM, CLEAR_SHARE * sumOf(hosts, ({ usual }) => usual.n));
  const isOfWork = (url: string): boolean => work.some(({ usual }) => usual.uses?.some(({ to }) => to === url));
  const lone = new Set([
    ...work.flatMap(dependenciesOf),
    ...hosts.flatMap(({ name, usual }) => (usual.n >= leastCount && !isOfWork(name) ? name : [])),
  ]);
  const isExternal: IsExternal = (url) => !lone.has(url) && mayBeExternal(url);
  return hosts.filter(({ name }) => isExternal(name)).length < EXTERNAL_HOSTS_MIN ? undefined : isExternal;
}

/** Work depends on the hosts that most of its runs call. If it calls only a few, it depends on all of them. */
function dependenciesOf({ usual: { n, uses = [] } }: Series): string[] {
  if (n < ALONE_FROM) return [];
  return uses.filter((use) => uses.length < EXTERNAL_HOSTS_MIN || use.n > n / 2).map(({ to }) => to);
}
