/** The boxes and lines of the topology, with their labels. Pure. */
import type { CallerFigures, CallTarget, Problem, ServiceRead, Topology } from '@muster/contracts';
import {
  affectedIn,
  formatTaking,
  type ShownService,
  type State,
  summaryOfHosts,
  targetStateOf,
} from '@muster/explain';
import { findOwnServiceNamed, nameOwnService } from '@muster/membership';
import { externalHostsOf, ownDependenciesOf } from '../../data/external-hosts.js';
import { groupLink, serviceLink, targetLink } from '../../data/links.js';
import { GROUP_STATUSES } from '../consumers/texts.js';
import { serviceStatusOf } from '../service/status.js';
import type { Edge } from './layout.js';

export interface Box {
  readonly kind: 'entry' | 'service' | 'dependency' | 'topic';
  readonly name: string;
  readonly href: string;
  readonly shape: State | null;
  readonly note: string;
}

export interface Line extends Edge {
  /** `possible`: a route without requests, or a call that is only declared. */
  readonly kind: 'call' | 'failing' | 'possible' | 'read';
}

export interface Graph {
  /** By id. A service has its name as id; the other ids hold a space, which no name does. */
  readonly boxes: ReadonlyMap<string, Box>;
  readonly lines: readonly Line[];
}

const ENTRY = 'the gateway';
/** From this share of failed or overdue calls on, a line is failing even if no problem names it. */
const FAILING_SHARE = 0.1;

function kindOf(
  target: CallTarget,
  { service, count, failed, overdue }: CallerFigures,
  problems: readonly Problem[],
): Line['kind'] {
  const isOnPath = problems.some(
    (one) => one.kind !== 'back' && affectedIn(one, `service/${service}`)?.through === target.key,
  );
  const badShare = (failed + overdue) / Math.max(1, count + overdue);
  return isOnPath || badShare >= FAILING_SHARE || (target.state === 'failing' && count === 0) ? 'failing' : 'call';
}

/** A `hidden` service appears only where a service that is shown calls it. */
export function graphOf(
  topology: Topology,
  services: readonly ShownService[],
  hidden: readonly string[],
  problems: readonly Problem[] = [],
  takenNames: ReadonlySet<string> = new Set(),
): Graph {
  const boxes = new Map<string, Box>();
  const lines = new Map<string, Line>();
  const isShown = (name: string): boolean => !hidden.includes(name);
  const addService = (name: string): void => {
    const service = services.find((one) => one.name === name);
    const [shape, state] = serviceStatusOf(service);
    const label = service?.isCause ? `cause: ${state}` : state;
    const note = service?.expectedCount ? `${label}, ${formatTaking(service)}` : label;
    boxes.set(name, { kind: 'service', name, href: serviceLink(name), shape, note });
  };
  const addCall = (from: string | null, to: string, kind: Line['kind']): void => {
    if (!isShown(from ?? to)) return;
    if (from === null)
      boxes.set(ENTRY, {
        kind: 'entry',
        name: 'Gateway',
        href: serviceLink(nameOwnService('gateway', takenNames)),
        shape: null,
        note: 'unidentified callers',
      });
    else addService(from);
    addService(to);
    lines.set(`${from ?? ENTRY}>${to}`, { from: from ?? ENTRY, to, kind });
  };
  for (const { name } of services) if (isShown(name)) addService(name);
  // Every gateway has routes to producers and consumers, whether the cluster has any or not.
  for (const { service } of topology.routes)
    if (findOwnServiceNamed(service, takenNames) === undefined || boxes.has(service))
      addCall(null, service, 'possible');
  for (const { from, to, requestCount } of topology.calls) addCall(from, to, requestCount > 0 ? 'call' : 'possible');
  for (const target of topology.observed?.services ?? [])
    for (const caller of target.callers) addCall(caller.service, target.name, kindOf(target, caller, problems));
  for (const [dependency, shown] of joined(ownDependenciesOf(topology)))
    for (const caller of dependency.callers.filter(({ service }) => isShown(service))) {
      const [from, to] = [caller.service, typeof shown === 'string' ? shown : shown.name];
      addService(from);
      if (typeof shown === 'string') addService(to);
      else boxes.set(to, dependencyBox(shown));
      if (lines.get(`${from}>${to}`)?.kind !== 'failing')
        lines.set(`${from}>${to}`, { from, to, kind: kindOf(dependency, caller, problems) });
    }
  for (const [from, hosts] of externalHostsOf(topology)) {
    if (!isShown(from)) continue;
    const [to, [name, note]] = [`hosts of ${from}`, summaryOfHosts(hosts)];
    addService(from);
    boxes.set(to, { kind: 'dependency', name, href: `${serviceLink(from)}?hosts=1`, shape: null, note });
    lines.set(`${from}>${to}`, { from, to, kind: 'call' });
  }
  // Groups come worst first, so a topic shows the worst of its groups.
  for (const read of topology.reads) {
    if (read.service === null || !isShown(read.service)) continue;
    addService(read.service);
    for (const topic of read.topics.length === 0 ? [null] : read.topics) {
      const id = topic === null ? `group ${read.group}` : `topic ${read.kafka} ${topic}`;
      if (!boxes.has(id)) boxes.set(id, topicBox(topic, read));
      lines.set(`${read.service}>${id}`, { from: read.service, to: id, kind: 'read' });
    }
  }
  // Sorted by id alone, so that a change of state moves nothing.
  const rank = ([key, { from }]: [string, Line]): string => (from === ENTRY ? ` ${key}` : key);
  return { boxes, lines: [...lines].toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1)).map(([, line]) => line) };
}

/** Each address with what is drawn for it: the name of its service, or the first of its aliases. Failing ones come first. */
const joined = (all: readonly CallTarget[]): [CallTarget, CallTarget | string][] =>
  all.map((one) => {
    const service = /^service\/(.+)/.exec(one.aliases?.[0] ?? '')?.[1];
    return [one, service ?? all.find(({ key }) => key === one.key || one.aliases?.includes(key)) ?? one];
  });

/** The address comes first, because it tells two servers apart, and a box has no room for the whole name. */
export function dependencyBox(dependency: CallTarget): Box {
  const [{ name }, state] = [dependency, targetStateOf(dependency)];
  const [product, address = name] = name.split(' at ');
  const shape = state === 'working' ? 'healthy' : state === 'failing' ? 'down' : null;
  return { kind: 'dependency', name: address, href: targetLink(dependency), shape, note: `${product}, ${state}` };
}

function topicBox(topic: string | null, { group, kafka, state }: ServiceRead): Box {
  const [shape, label] = GROUP_STATUSES[state];
  return {
    kind: 'topic',
    name: topic ?? group,
    href: groupLink(group, kafka),
    shape,
    note: topic === null ? `group, ${label}` : label,
  };
}
