/** The filter for lists and the map, stored in the URL. Pure. */
import { stateOf, type State, STATES } from '@muster/explain';
import type { Member } from '../live/brief-message.js';

export interface Filter {
  /** Empty: all. */
  readonly states: readonly State[];
  readonly services: readonly string[];
  readonly zones: readonly string[];
  /** Part of a name, a service or a zone, in lower case. */
  readonly text: string;
}

const listIn = (value: string | null): string[] => (value ?? '').split(',').filter((part) => part !== '');

const slugOf = (state: State): string => state.replaceAll(' ', '-');
const stateIn = (word: string): State | undefined => {
  const plain = word.toLowerCase();
  // The API's word is understood too.
  return plain === 'suspect' ? 'suspected' : STATES.find((state) => slugOf(state) === plain);
};

export const readFilter = (params: URLSearchParams): Filter => ({
  states: listIn(params.get('status'))
    .map(stateIn)
    .filter((state) => state !== undefined),
  services: listIn(params.get('service')),
  zones: listIn(params.get('zone')),
  text: (params.get('q') ?? '').trim().toLowerCase(),
});

export const isFiltering = ({ states, services, zones, text }: Filter): boolean =>
  states.length + services.length + zones.length > 0 || text !== '';

export function matches({ states, services, zones, text }: Filter, member: Member): boolean {
  const { nodeId, service, zone } = member;
  return (
    (states.length === 0 || states.includes(stateOf(member))) &&
    (services.length === 0 || services.includes(service)) &&
    (zones.length === 0 || zones.includes(zone)) &&
    (text === '' || [nodeId, service, zone].some((part) => part.toLowerCase().includes(text)))
  );
}

/** The query with one parameter set anew; an empty one is left out. */
export function withParam(params: URLSearchParams, name: string, value: string): URLSearchParams {
  const result = new URLSearchParams(params);
  if (value === '') result.delete(name);
  else result.set(name, value);
  return result;
}

/** The query with `value` put into `key`, or taken out where it was. */
export function toggled(
  params: URLSearchParams,
  key: 'status' | 'service' | 'zone' | 'level',
  value: string,
): URLSearchParams {
  const word = key === 'status' ? slugOf(value as State) : value;
  const before = listIn(params.get(key));
  const after = before.includes(word) ? before.filter((one) => one !== word) : [...before, word];
  return withParam(params, key, after.join(','));
}

/** The query string that selects exactly this filter. */
export function queryFor(filter: {
  readonly states?: readonly State[];
  readonly service?: string;
  readonly zone?: string;
}): string {
  const params = new URLSearchParams();
  if (filter.states !== undefined) params.set('status', filter.states.map(slugOf).join(','));
  if (filter.service !== undefined) params.set('service', filter.service);
  if (filter.zone !== undefined) params.set('zone', filter.zone);
  // Commas need no escaping in a query, and are easier to read unescaped.
  return `?${params.toString().replaceAll('%2C', ',')}`;
}
