/**
 * Decides under which further keys an incident is known, so that mutes and silences of those keys apply to it.
 *
 * An alias is another address of the blamed server. A dependency is any other server whose calls fail in the incident.
 */
import type { Problem } from '@muster/contracts';
import {
  type Calls,
  buildDependencyKey,
  preferUnreachedCalls,
  type Target,
  keepCallsToSameServers,
} from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import type { Cause } from '../links/cause.js';
import { hasTrait } from '../links/traits.js';
import { filterByKind } from '../symptoms/symptom.js';
import { ALIASES_MAX } from '../topology/identities.js';
import type { Context, Topology } from '../topology/topology.js';

export function listOtherKeys(
  { key, causes, symptoms }: Incident,
  { topology }: Context,
): Pick<Problem, 'aliases' | 'dependencies'> {
  const [leadingCause] = causes;
  if (leadingCause?.kind === 'recovery') {
    const { aliases } = leadingCause.problem;
    return aliases ? { aliases } : {};
  }
  const listKeysExcept = (calls: readonly Calls[], excluded: readonly string[]): string[] =>
    [...new Set(listDependencyKeys(calls.filter(({ to }) => topology.isListedAsDependency(to))))]
      .filter((dependencyKey) => !excluded.includes(dependencyKey))
      .sort()
      .slice(0, ALIASES_MAX);
  const callsByCause = causes.map((cause) => listCallsToSuspect(cause, topology));
  // Aliases are listed only if every cause of the incident blames a called address. Otherwise muting an address would
  // also hide a second fault that has nothing to do with that address.
  const aliases = callsByCause.every(({ length }) => length > 0) ? listKeysExcept(callsByCause.flat(), [key]) : [];
  const failingCalls = filterByKind('calls', symptoms).flatMap(({ target, calls }) => (target.isExternal ? [] : calls));
  const dependencies = listKeysExcept(failingCalls, [key, ...aliases]);
  return { ...(aliases.length > 0 && { aliases }), ...(dependencies.length > 0 && { dependencies }) };
}

export const listDependencyKeys = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ to }) => to))].flatMap((url) => buildDependencyKey(url) ?? []);

/**
 * Lists the calls whose addresses stand for the blamed party. A cause that a service reports itself has no such calls.
 */
function listCallsToSuspect(cause: Cause, topology: Topology): readonly Calls[] {
  if (hasTrait(cause, 'addressesFrom', 'servers'))
    return cause.servers.flatMap((server) => listCallsToSuspect(server, topology));
  if (hasTrait(cause, 'addressesFrom', 'failing-calls'))
    return cause.target.service === null ? [] : cause.target.failing;
  if (!hasTrait(cause, 'addressesFrom', 'from-evidence')) return [];
  switch (cause.kind) {
    case 'dependency':
      return listCallsToFailingServer(cause.target, topology);
    case 'slow':
      return listCallsToSingleServer(cause.breakdown.wait?.target, cause.key);
    case 'rise':
      return listCallsToSingleServer(cause.target, cause.key);
  }
}

function listCallsToFailingServer({ calls, failing }: Target, topology: Topology): readonly Calls[] {
  // With Redis Sentinel every address counts, because each one stands for whichever server is the primary.
  const isBehindSentinel = failing.some((report) => topology.findClusterId(report)?.includes('/'));
  return isBehindSentinel ? calls : keepCallsToSameServers(calls, preferUnreachedCalls(failing));
}

/**
 * Returns the calls to the blamed server. Returns none if the calls go to several nodes, because slowness and rising
 * failures do not show which node is at fault.
 */
function listCallsToSingleServer(target: Target | undefined, blamedKey: string): readonly Calls[] {
  if (target?.key !== blamedKey || target.service !== null) return [];
  return target.calls.every(({ server }) => server === target.calls[0]?.server) ? target.calls : [];
}
