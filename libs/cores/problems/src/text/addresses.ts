/** What a problem says of the other addresses that are involved. */
import { formatNames } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import { type Calls, dependencyKeyOf, hostIn, leadingOf, type Target, TOGETHER_MS, witnessesOf } from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import { earliest, nameIn } from '../input/facts.js';
import type { Cause } from '../links/cause.js';
import { only } from '../symptoms/symptom.js';
import { isLoopback } from '../topology/hosts.js';
import { ALIASES_MAX } from '../topology/identities.js';
import type { Context, Topology } from '../topology/topology.js';
import type { Finding } from './description.js';

const keysIn = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ to }) => to))].flatMap((url) => dependencyKeyOf(url) ?? []);

/** The calls to what is blamed. A service that reports its own trouble has always had its own key for that. */
function callsTo(cause: Cause, topology: Topology): readonly Calls[] {
  if (cause.kind === 'brokers' || cause.kind === 'virtual-hosts')
    return cause.servers.flatMap((one) => callsTo(one, topology));
  if (cause.kind === 'dependency') {
    const { calls, failing } = cause.target;
    // The address of a Sentinel stands for whichever server is the primary.
    return failing.some((one) => topology.clusterOf(one)?.includes('/'))
      ? calls
      : witnessesOf(calls, leadingOf(failing));
  }
  if (cause.kind === 'callers' || cause.kind === 'connection' || cause.kind === 'unanswered')
    return cause.target.service === null ? [] : cause.target.failing;
  const target =
    cause.kind === 'slow' ? cause.breakdown.wait?.target : cause.kind === 'rise' ? cause.target : undefined;
  const calls = target?.key === cause.key && target.service === null ? target.calls : [];
  // Of several nodes, the figures do not say which one it is.
  return calls.every(({ server }) => server === calls[0]?.server) ? calls : [];
}

export function otherKeysOf(
  { key, causes, symptoms }: Incident,
  { topology }: Context,
): Pick<Finding, 'aliases' | 'dependencies'> {
  const [lead] = causes;
  if (lead?.kind === 'recovery') return lead.problem.aliases ? { aliases: lead.problem.aliases } : {};
  const listed = (calls: readonly Calls[], except: readonly string[]): string[] =>
    [...new Set(keysIn(calls.filter(({ to }) => topology.isListedAsDependency(to))))]
      .filter((one) => !except.includes(one))
      .sort()
      .slice(0, ALIASES_MAX);
  // Muting an address must not hide a second fault under the same key.
  const each = causes.map((one) => callsTo(one, topology));
  const aliases = listed(each.every(({ length }) => length > 0) ? each.flat() : [], [key]);
  const failing = only('calls', symptoms).flatMap(({ target, calls }) => (target.isExternal ? [] : calls));
  const dependencies = listed(failing, [key, ...aliases]);
  return { ...(aliases.length > 0 && { aliases }), ...(dependencies.length > 0 && { dependencies }) };
}

/** Which of several servers it is, and what else it is called. */
export function serverSentences({ scheme, place, calls, failing }: Target, { topology }: Context): string {
  // The addresses of a Kafka are only those of the brokers that its clients reached first.
  if (scheme === 'kafka') return '';
  const leading = leadingOf(failing);
  const placesIn = (some: readonly Calls[]): string[] =>
    [...new Set(keysIn(some))].map(nameIn).filter((one) => one !== place);
  const same = witnessesOf(
    calls,
    leading.filter((one) => placesIn([one]).length === 0),
  );
  const [names, [first]] = [placesIn(same), leading];
  const others = placesIn(leading).filter((one) => !names.includes(one));
  const serverCount = new Set(calls.map(({ server }) => server)).size;
  const callers = [...new Set(leading.map(({ from }) => from.nodeId))];
  const namespaces = [...new Set(leading.flatMap(({ from }) => namespaceIn(from.tags) || []))];
  const which =
    first && topology.clusterOf(first) !== undefined
      ? 'It is one node of a cluster.'
      : isLoopback(hostIn(place))
        ? `Each host or pod has its own ${place}: it fails for ${formatNames(callers)}.`
        : namespaces.length > 0 &&
          placesIn(calls).length === 0 &&
          `It is the one in the namespace ${formatNames(namespaces)}.`;
  return [
    serverCount > 1 && which,
    names.length > 0 && `It is also called as ${formatNames(names)}.`,
    others.length > 0 && `${formatNames(others)} ${others.length === 1 ? 'fails' : 'fail'} too.`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** The servers without an agent that pass its failures on, or may. */
export function passedOnSentences(incident: Incident, all: readonly Incident[]): string {
  const placesOf = (targets: readonly Target[]): string => formatNames([...new Set(targets.map(({ place }) => place))]);
  const sinceOf = ({ symptoms }: Incident): number => earliest([Infinity, ...symptoms.map((one) => one.sinceUnixMs)]);
  const tied = incident.passedOn.map(({ target }) => target);
  const doubted = (incident.causes[0]?.isUnknown ? [] : all).flatMap((other) => {
    const [cause] = other.causes;
    return cause?.kind === 'dependency' &&
      cause.isUnknown &&
      Math.abs(sinceOf(other) - sinceOf(incident)) <= TOGETHER_MS
      ? cause.target
      : [];
  });
  return [
    tied.length > 0 && `Inferred, because they fail together: the errors of ${placesOf(tied)} only pass this on.`,
    doubted.length > 0 && `Calls to ${placesOf(doubted)} fail too, which may or may not follow from this.`,
  ]
    .filter(Boolean)
    .join(' ');
}
