/** Trouble that passes through Kafka: to a group whose handlers fail, to the readers of a topic, and to those who await a reply. */
import type { ConsumerGroup } from '@muster/contracts';
import { quotes } from '@muster/reports';
import { hasWaited } from '../find/errors.js';
import { type Facts, type Finding, freshReportOf, groupKey, serviceKey, type Watched } from '../find/facts.js';
import { isHandler } from '../find/of-routes.js';
import type { Explained } from './by-calls.js';
import { slowOf } from './edges.js';
import type { Link } from './graph.js';

/** NestJS answers a request on `orders.get` on `orders.get.reply`. */
const REPLY = '.reply';

/**
 * Links a stuck group to a cause only if that explains all its stuck consumers: a poison record is a separate fault.
 */
export function stuckLinks(groups: readonly ConsumerGroup[], links: readonly Link[]): Link[] {
  return groups.flatMap((group) => {
    const causes = (group.state === 'stuck' ? (group.reasons ?? []) : []).map(({ nodeId, reason }) =>
      links.find(({ edge, routes }) => {
        const calls = edge?.calls.find(({ from }) => from.nodeId === nodeId);
        if (calls === undefined) return false;
        if (/its handler (?:hangs|outlasts)/.test(reason)) return slowOf(calls) > 0;
        return quotes(reason, calls.failures) || routes?.some(({ route }) => isHandler(route));
      }),
    );
    const [first] = causes;
    return first === undefined || causes.includes(undefined)
      ? []
      : { ...first, from: groupKey(group), effect: 'fails', routes: [], damage: 'it is stuck' };
  });
}

export const readerLinks = (groups: readonly ConsumerGroup[], links: readonly Link[]): Link[] =>
  links.flatMap(({ edge, to }) => {
    const topic = edge?.isFailing ? edge.calls.find(({ failures }) => failures?.topic)?.failures?.topic : undefined;
    if (topic === undefined) return [];
    const readers = groups.filter(({ topics }) => topics?.includes(topic));
    return readers.map((group): Link => ({
      from: groupKey(group),
      to,
      effect: 'none',
      evidence: `reads the topic ${topic}`,
      damage: 'it misses records',
    }));
  });

/** The service behind each group. A group whose consumers have died no longer names them, so `before` is kept. */
export function servicesOfGroups({ groups, members }: Facts, before: ReadonlyMap<string, string>): Map<string, string> {
  if (!groups?.some(({ topics }) => topics?.some((topic) => topic.endsWith(REPLY)))) return new Map();
  const services = new Map(members.map(({ nodeId, service }) => [nodeId, service]));
  return new Map(
    groups.flatMap(({ group, members: [nodeId = ''] }) => {
      const service = services.get(nodeId) ?? before.get(group);
      return service === undefined ? [] : [[group, service] as const];
    }),
  );
}

/** Requests that time out in a service whose requests over Kafka nobody answers. */
export function explainByReplies(
  facts: Facts,
  services: ReadonlyMap<string, string>,
  found: ReadonlyMap<string, Finding>,
): Explained {
  const groups = facts.groups?.filter(({ group }) => services.has(group)) ?? [];
  const keyOfService = ({ group }: ConsumerGroup): string => serviceKey(services.get(group) ?? '');
  const links: Link[] = [];
  const routes = new Map<string, Set<string>>();
  for (const silent of groups) {
    const to = found.get(keyOfService(silent))?.kind === 'down' ? keyOfService(silent) : groupKey(silent);
    for (const asking of found.has(to) ? groups : []) {
      const topic = silent.topics?.find((one) => asking.topics?.includes(one + REPLY));
      const members: Watched[] =
        topic === undefined ? [] : facts.members.filter(({ service }) => service === services.get(asking.group));
      const waited = members.flatMap((member) => {
        const own = freshReportOf(member, facts)?.routes.filter(({ failures }) => hasWaited(failures)) ?? [];
        if (own.length > 0) routes.set(member.nodeId, new Set(own.map(({ route }) => route)));
        return own;
      });
      if (waited.length > 0)
        links.push({
          from: keyOfService(asking),
          to,
          effect: 'fails',
          evidence: `no replies to ${topic}`,
          routes: waited,
        });
    }
  }
  return { links, routes };
}
