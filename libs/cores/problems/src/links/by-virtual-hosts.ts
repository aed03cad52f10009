/**
 * Merges host names of one HTTP server into one cause, if they fail at the same time with the same error. Examples are
 * the buckets of an object store, and the hosts behind one ingress.
 */
import { stripPort, isPrivateName, TOGETHER_MS, findCommonestFailure } from '@muster/reports';
import { extractPort, hasVirtualHosts, isIp } from '../topology/hosts.js';
import type { Context } from '../topology/topology.js';
import { findOutbound } from '../topology/upstreams.js';
import { findStartOfTrouble } from './by-brokers.js';
import type { DependencyCause, ServerCause } from './cause.js';
import type { Graph } from './graph.js';

/**
 * Captures the parent domain of a host, such as `s3.example.com` for `logs.s3.example.com`. The parent needs at least
 * three labels, because unrelated owners share shorter domains such as `co.uk`.
 */
const PARENT_DOMAIN = /^[^.]+\.((?:[^.]+\.){2,}[^.]+)$/;

/**
 * Blames each set of candidates that are names of one server as one cause, and returns the candidates that were merged.
 */
export function blameVirtualHosts(candidates: readonly ServerCause[], graph: Graph, context: Context): ServerCause[] {
  const httpServers = candidates.filter(
    (server): server is DependencyCause => server.kind === 'dependency' && hasVirtualHosts(server.target.scheme),
  );
  const byFailure = Map.groupBy(httpServers, (server) => identifyServerAndError(server, context));
  return [...byFailure.values()].flatMap((sameFailure) => blameTogether(sameFailure, graph, context));
}

function blameTogether(hosts: readonly DependencyCause[], graph: Graph, { past }: Context): readonly ServerCause[] {
  // A host that already has an open problem comes first, so that the merged cause keeps the key of that problem.
  const isOpen = ({ key }: DependencyCause): boolean => past.open.has(key);
  const [first, ...others] = [...hosts.filter(isOpen), ...hosts.filter((host) => !isOpen(host))];
  if (first === undefined) return [];
  const { key, weight, isUnknown } = first;
  const openProblem = past.problems.find((problem) => problem.key === key);
  const beganUnixMs = openProblem?.openedAtUnixMs ?? findStartOfTrouble(first);
  const belongsToFirst = (host: DependencyCause): boolean =>
    openProblem?.aliases?.includes(host.key) === true ||
    Math.abs(findStartOfTrouble(host) - beganUnixMs) <= TOGETHER_MS;
  const servers = [first, ...others.filter(belongsToFirst)] as const;
  if (servers.length === 1) return [];
  const symptoms = servers.flatMap((server) => server.symptoms);
  graph.blame({ kind: 'virtual-hosts', key, symptoms, servers, weight, isUnknown }, 'call');
  return servers;
}

/**
 * Returns an id that is equal for host names that fail at the same server with the same error. A public server is
 * identified by its parent domain, because agents report only private IP addresses.
 */
function identifyServerAndError({ target }: DependencyCause, { facts }: Context): string {
  const { place, failing } = target;
  const host = stripPort(place);
  const outbound = failing.flatMap((calls) => findOutbound(calls, facts) ?? []);
  const ips = new Set(outbound.flatMap((connection) => (connection.proxy ? [] : (connection.ips ?? []))));
  const parentDomain = isPrivateName(target) || isIp(host) ? undefined : PARENT_DOMAIN.exec(host)?.[1];
  const server = [...ips].sort().join() || (parentDomain ?? place);
  return [server, extractPort(place), findCommonestFailure(failing)?.code].join();
}
