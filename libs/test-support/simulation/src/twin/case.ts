/** Draws one case from a seed: a caller, two services, their requests, and one to three events. */
import { SeededRandom } from '../seeded-random.js';
import { EVENT_NAMES, type EventName, EVENTS } from './events.js';
import type { CallerKind, PlannedEvent, Request, ServicePlan } from './types.js';

export interface TwinCase {
  readonly seed: number;
  readonly caller: CallerKind;
  /** The first member of each service is alone in the caller's zone. */
  readonly isZoned: boolean;
  /** Events happen to the first service. The second is a bystander. */
  readonly services: readonly [ServicePlan, ServicePlan];
  readonly events: readonly PlannedEvent<EventName>[];
  /** In the order of time. */
  readonly requests: readonly Request[];
  /** No request arrives after this time. */
  readonly endMs: number;
}

const CALLERS: readonly CallerKind[] = [
  'gateway',
  'gateway',
  'gateway',
  'sticky',
  'split',
  'client',
  'client',
  'discovery',
];
const CALM_MS = 10_000;
const AFTERMATH_MS = 10_000;
const CLIENT_COUNT = 500;

const pick = <T>(random: SeededRandom, ...values: T[]): T => values[random.nextInt(values.length)]!;

export function drawCase(seed: number): TwinCase {
  const random = new SeededRandom(seed).fork('twin');
  const caller = pick(random, ...CALLERS);
  const services = [drawService('shop', caller, random), drawService('stock', caller, random)] as const;
  const events = drawEvents(random);
  const endMs = Math.max(...events.map(({ atMs, forMs }) => atMs + forMs)) + AFTERMATH_MS;
  const requests = services.flatMap((service) => drawRequests(service, endMs, random));
  const shaped = events.reduce((all, event) => EVENTS[event.kind].shape?.(all, event, random) ?? all, requests);
  const isZoned = random.chance(0.25);
  return { seed, caller, isZoned, services, events, endMs, requests: shaped.sort((a, b) => a.atMs - b.atMs) };
}

function drawService(name: string, caller: CallerKind, random: SeededRandom): ServicePlan {
  const memberCount = pick(random, 1, 2, 2, 3, 3, 4, 6);
  const perSecond = name === 'shop' ? pick(random, 2, 10, 10, 30, 30, 100, 400) : pick(random, 2, 10, 30);
  const quickMs = pick(random, 1, 5, 20, 200);
  const routes = [
    { name: 'GET /quick', ms: quickMs, perSecond: 0.7 * perSecond },
    { name: 'GET /slow', ms: pick(random, quickMs, 200, 1000, 5000), perSecond: 0.2 * perSecond },
    { name: 'POST /orders', ms: quickMs, perSecond: 0.1 * perSecond },
  ];
  const busyCount = routes.reduce((sum, route) => sum + (route.perSecond * route.ms) / 1000, 0) / memberCount;
  // An operator who splits or binds the traffic has chosen an uneven load, and gives the members room for it.
  const hasLimit = caller !== 'split' && caller !== 'sticky' && random.chance(0.4);
  const limit = hasLimit ? Math.max(4, Math.ceil(busyCount / random.between(0.3, 0.7))) : Infinity;
  return { name, memberCount, limit, routes, environment: pick(random, undefined, 'prod', 'production', 'eu-west') };
}

function drawEvents(random: SeededRandom): PlannedEvent<EventName>[] {
  const events: PlannedEvent<EventName>[] = [];
  let atMs = CALM_MS;
  for (const kind of random.sample(EVENT_NAMES, 1 + random.nextInt(3))) {
    const { seconds, excludesMoves = false, moves = false } = EVENTS[kind];
    for (const earlier of events) {
      const other = EVENTS[earlier.kind];
      if ((excludesMoves && other.moves) || (moves && other.excludesMoves))
        atMs = Math.max(atMs, earlier.atMs + earlier.forMs + 2000);
    }
    events.push({ kind, atMs, forMs: Math.round(1000 * random.between(...seconds)), variant: random.nextInt(60) });
    atMs += Math.round(random.between(0, 15_000));
  }
  return events;
}

/** Requests come at a fixed mean rate, and do not wait for answers. */
function drawRequests({ name: service, routes }: ServicePlan, endMs: number, random: SeededRandom): Request[] {
  const requests: Request[] = [];
  for (const { name: route, ms, perSecond } of routes)
    for (let atMs = random.exponential(1000 / perSecond); atMs < endMs; atMs += random.exponential(1000 / perSecond))
      requests.push({
        atMs: Math.ceil(atMs),
        service,
        route,
        client: `client-${random.nextInt(CLIENT_COUNT)}`,
        workMs: ms * random.between(0.5, 1.5),
        readMs: 0,
        deadlineMs: Math.max(10_000, 4 * ms),
        effect: null,
      });
  return requests;
}

export function formatCase({ caller, isZoned, services, events }: TwinCase): string[] {
  return [
    `caller: ${caller}${isZoned ? ', in the zone of the first member' : ''}`,
    ...services.map(({ name, memberCount, limit, environment = 'no environment', routes }) => {
      const traffic = routes.map((route) => `${route.name} ${route.perSecond.toFixed(1)}/s ${route.ms} ms`);
      return `${name}: ${memberCount} members in ${environment}, ${limit} requests at once each; ${traffic.join(', ')}`;
    }),
    ...events.map(({ kind, atMs, forMs, variant }) => `at ${atMs} ms for ${forMs} ms: ${kind} (variant ${variant})`),
  ];
}
