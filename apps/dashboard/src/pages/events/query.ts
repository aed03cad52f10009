/** Reads the event filter from the URL, and applies it to events and live changes. Pure. */
import type { ClusterEvent } from '@muster/contracts';
import { type State, stateOf } from '@muster/explain';
import type { PastFilter } from '../../data/past.js';
import type { LiveChange } from '../../data/store.js';

const PLACES = ['service', 'zone', 'nodeId'] as const;

/** The states that rows are labelled with, and the statuses that such a member can have. */
export const STATES: ReadonlyArray<readonly [State, string]> = [
  ['down', 'DOWN'],
  ['suspected', 'SUSPECT'],
  ['degraded', 'DEGRADED'],
  ['joining', 'JOINING'],
  ['healthy', 'HEALTHY'],
  ['out of rotation', 'HEALTHY,DEGRADED,JOINING'],
  ['leaving', 'LEAVING'],
  ['left', 'LEFT'],
];

export interface EventFilter extends PastFilter {
  /** The API knows only statuses, and calls a drained member HEALTHY. So the page applies the label itself. */
  readonly state?: State | undefined;
}

export function filterIn(params: URLSearchParams): EventFilter {
  const word = params.get('status')?.toLowerCase() ?? '';
  const [state, status = ''] = STATES.find(([name, value]) => name === word || value.toLowerCase() === word) ?? [];
  const [service = '', zone = '', nodeId = ''] = PLACES.map((name) => params.get(name)?.trim());
  return { state, status, service, zone, nodeId };
}

export const withState = (events: readonly ClusterEvent[], state: State | undefined): ClusterEvent[] =>
  events.filter(({ data }) => state === undefined || ('member' in data && stateOf(data.member) === state));

/** The service of each member that the events name. A member may be forgotten by now. */
export const servicesIn = (events: readonly ClusterEvent[]): Map<string, string> =>
  new Map(events.flatMap(({ data }) => ('member' in data ? [[data.member.nodeId, data.member.service]] : [])));

/** How many entries came after `index` that the filter would show. */
export function countNew(changes: readonly LiveChange[], filter: EventFilter, index: number): number {
  const places = PLACES.filter((name) => filter[name]);
  const isMeant = (change: LiveChange): boolean =>
    change.kind === 'member'
      ? places.every((name) => change.member[name] === filter[name]) &&
        (filter.state === undefined || stateOf(change.member) === filter.state)
      : places.length === 0 && filter.state === undefined;
  return new Set(changes.filter((change) => change.index > index && isMeant(change)).map((change) => change.index))
    .size;
}
