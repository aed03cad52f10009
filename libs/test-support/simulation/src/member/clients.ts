/**
 * Says who sends the work. A visitor sends several requests within a short time, to any route, and never comes back.
 * Visits follow from the time alone, so all members meet the same visitors.
 */
import { deriveClientKey } from '@muster/counting';
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';

/** Draws the key of the client who sends a piece of work at that time. */
export type Clients = (random: SeededRandom, second: number) => number;

/** A member sees each client, or only a proxy that names no clients. With `none` it tells no clients, as an agent of 1.5. */
export type View = 'each' | 'proxy' | 'none';
/** In a `mixed` service, every second member tells no clients, beginning with the first. */
export type ServiceView = 'each' | 'proxy' | 'mixed';

const SERVICE_VIEWS: readonly ServiceView[] = ['each', 'each', 'each', 'proxy', 'proxy', 'mixed'];
const VISIT = { seconds: 20, perSecond: 0.4 };
/** A few clients never leave, and send this share of the requests to a route that always has visitors. */
const HEAVY = { count: 3, share: 0.15 };
/** The multiples of this number lie evenly between whole numbers, so visits do not begin together. */
const GOLDEN_RATIO = 0.618_034;

export const PROXY_KEY = deriveClientKey('proxy');
/** The rates of a route that is idle most of the time, and of the scanners that any public service has. */
export const IDLE_PER_SECOND = 0.02;
export const STRAYS = { perSecond: 0.05, redirectedShare: 0.2 };

export const drawServiceView = (random: SeededRandom): ServiceView =>
  SERVICE_VIEWS[random.nextInt(SERVICE_VIEWS.length)]!;

export const findView = (view: ServiceView, memberNumber: number): View =>
  view === 'mixed' ? (memberNumber % 2 === 0 ? 'none' : 'each') : view;

/** Mixes two whole numbers into a key. `deriveClientKey` would cost a text for each request. */
function mix(first: number, second: number): number {
  let hash = Math.imul(first, 0x9e_37_79_b1) ^ second;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85_eb_ca_6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2_b2_ae_35);
  return hash ^ (hash >>> 16);
}

/** Returns a group of clients that stay, such as the addresses of a crawler or the members of a calling service. */
export function createGroup(name: string, count: number): Clients {
  const key = deriveClientKey(name);
  return (random) => mix(key, random.nextInt(count));
}

/** Returns the visitors of a route with that rate. All routes of one `crowd` share their visitors. */
export function createVisitors(crowd: string, perSecond: number): Clients {
  const key = deriveClientKey(crowd);
  const places = Math.max(1, Math.round(perSecond / VISIT.perSecond));
  const heavyShare = places > 1 ? HEAVY.share : 0;
  return (random, second) => {
    if (random.chance(heavyShare)) return mix(key, -1 - random.nextInt(HEAVY.count));
    const place = random.nextInt(places);
    return mix(mix(key, place), Math.floor(second / VISIT.seconds + place * GOLDEN_RATIO));
  };
}

/**
 * Returns the mean number of requests that visitors send to a route in the period. The number of visitors is whole at
 * any time, so a route with little traffic is idle between visits. The same `name` has the same visits.
 */
export function computeVisitedMean(name: string, perSecond: number, { from, until }: Period): number {
  const key = deriveClientKey(name);
  let mean = 0;
  for (let turn = Math.floor(from / VISIT.seconds); turn * VISIT.seconds < until; turn++) {
    const visitors = Math.floor(perSecond / VISIT.perSecond + (mix(key, turn) >>> 0) / 2 ** 32);
    const seconds = Math.min(until, (turn + 1) * VISIT.seconds) - Math.max(from, turn * VISIT.seconds);
    mean += visitors * VISIT.perSecond * seconds;
  }
  return mean;
}
