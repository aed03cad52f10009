/** Trouble that passes through Kafka: to a group whose handlers fail, to the readers of a topic, and to those who await a reply. */
import type { ConsumerGroup } from '@muster/contracts';
import { stuckHandlerIn } from '@muster/explain';
import { type Calls, isDestination, isHandler, quotes } from '@muster/reports';
import { hasWaited } from '../find/errors.js';
import { type Facts, type Finding, freshReportOf, groupKey, serviceKey, type Watched } from '../find/facts.js';
import type { Explained } from './by-calls.js';
import { slowOf } from './edges.js';
import type { Link } from './graph.js';

/** NestJS answers a request on `orders.get` on `orders.get.reply`. */
const REPLY = '.reply';

/**
 * Links a stuck group to a cause only if that explains all its stuck consumers: a poison record is a separate fault.
 */
export function stuckLinks(facts: Facts, links: readonly Link[]): Link[] {
  return (facts.groups ?? []).flatMap((group) => {
    const causes = (group.state === 'stuck' ? (group.reasons ?? []) : []).map(({ nodeId, reason }) =>
      links.find((link) =>
        link.edge?.calls.some((calls) => calls.from.nodeId === nodeId && holdsUp(calls, link, reason, facts)),
      ),
    );
    const [first] = causes;
    return first === undefined || causes.includes(undefined)
      ? []
      : { ...first, from: groupKey(group), effect: 'fails', routes: [], damage: 'it is stuck' };
  });
}

function holdsUp(calls: Calls, link: Link, reason: string, facts: Facts): boolean {
  const { waiting = [], routes = [] } = freshReportOf(calls.from, facts) ?? {};
  const waits = waiting.filter(({ route, via }) => isHandler(route) && via !== undefined);
  if (waits.some(({ via }) => via === calls.to)) return true;
  const failing = routes.filter(({ route, failures }) => isHandler(route) && failures.via !== undefined);
  const isExplained = link.routes?.some(({ route }) => isHandler(route)) === true;
  if (waits.length + failing.length > 0) return isExplained || link.edge?.isBlocking === true;
  // The agent has not followed the calls of this handler.
  return stuckHandlerIn(reason) ? slowOf(calls) > 0 : isExplained || quotes(reason, calls.failures);
}

/** A service answers no messages while its group is stuck. */
export function consumerLinks(
  { groups, members }: Facts,
  found: ReadonlyMap<string, Finding>,
  links: readonly Link[],
): Link[] {
  const asked = new Set(links.flatMap(({ to, edge }) => (edge?.calls.some((one) => isDestination(one.to)) ? to : [])));
  return (groups ?? []).flatMap((group): Link | [] => {
    const to = groupKey(group);
    const member = found.has(to) ? members.find(({ nodeId }) => group.members.includes(nodeId)) : undefined;
    const from = serviceKey(member?.service ?? '');
    return asked.has(from)
      ? { from, to, effect: 'fails', evidence: 'is its consumer', damage: 'it does not answer' }
      : [];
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

/** Requests that time out in a service whose requests over Kafka nobody answers, where its agent has not linked them. */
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
        const own =
          freshReportOf(member, facts)?.routes.filter(({ failures }) => hasWaited(failures) && !failures.via) ?? [];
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
