/** Names of one HTTP server that fail together and alike, as the buckets of an object store or the hosts of an ingress do. */
import { hostIn, isPrivateName, TOGETHER_MS, worstOf } from '@muster/reports';
import { earliest } from '../input/facts.js';
import { hasVirtualHosts, isIp, portIn } from '../topology/hosts.js';
import type { Context } from '../topology/topology.js';
import { outboundOf } from '../topology/upstreams.js';
import type { DependencyCause, ServerCause } from './cause.js';
import type { Graph } from './graph.js';

/** `s3.example.com` of `logs.s3.example.com`. Anybody can get a name below a shorter one, such as `co.uk`. */
const PARENT_DOMAIN = /^[^.]+\.((?:[^.]+\.){2,}[^.]+)$/;

/** Returns those that it has blamed. */
export function blameVirtualHosts(all: readonly ServerCause[], graph: Graph, context: Context): ServerCause[] {
  const { problems, open } = context.past;
  const candidates = all.filter(
    (one): one is DependencyCause => one.kind === 'dependency' && hasVirtualHosts(one.target.scheme),
  );
  return [...Map.groupBy(candidates, (one) => failureAt(one, context)).values()].flatMap((own) => {
    const [first, ...others] = own.toSorted((a, b) => Number(open.has(b.key)) - Number(open.has(a.key)));
    if (first === undefined) return [];
    const earlier = problems.find(({ key }) => key === first.key);
    const sinceOf = ({ symptoms }: ServerCause): number => earliest(symptoms.map((one) => one.sinceUnixMs));
    const isTogether = (one: ServerCause): boolean =>
      earlier?.aliases?.includes(one.key) === true ||
      Math.abs(sinceOf(one) - (earlier?.openedAtUnixMs ?? sinceOf(first))) <= TOGETHER_MS;
    const servers = [first, ...others.filter(isTogether)] as const;
    if (servers.length === 1) return [];
    const { key, weight, isUnknown } = first;
    const symptoms = servers.flatMap((one) => one.symptoms);
    graph.blame({ kind: 'virtual-hosts', key, symptoms, servers, weight, isUnknown }, 'call');
    return servers;
  });
}

/** The server and its error. Agents report no public address, so the parent domain stands in for one. */
function failureAt({ target }: DependencyCause, { facts }: Context): string {
  const { place, failing } = target;
  const outbound = failing.flatMap((one) => outboundOf(one, facts) ?? []);
  const ips = [...new Set(outbound.flatMap((one) => (one.proxy ? [] : (one.ips ?? []))))].sort().join();
  const parent = isPrivateName(target) || isIp(hostIn(place)) ? undefined : PARENT_DOMAIN.exec(hostIn(place))?.[1];
  return [ips || (parent ?? place), portIn(place), worstOf(failing)?.code].join();
}
