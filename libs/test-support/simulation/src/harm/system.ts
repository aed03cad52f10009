/** Generates the healthy system of a seed: its hops, their members, and the operations that pass through them. */
import { DIGEST_LENGTH } from '@muster/contracts';
import { drawServiceView, type ServiceView } from '../member/clients.js';
import type { SeededRandom } from '../seeded-random.js';
import { DAY } from '../week/calendar.js';

export interface Hop {
  readonly service: string;
  readonly memberCount: number;
  /** True if the service takes messages in handlers. Otherwise it takes HTTP requests in routes. */
  readonly hasHandlers: boolean;
}

/** One thing that users ask for. It is one series in each hop. */
export interface Operation {
  readonly name: string;
  readonly method: string;
  /** The rate at the middle of the daily rhythm, without bursts. */
  readonly perSecond: number;
  readonly ms: number;
  /** The share that the last hop always refuses, because users make mistakes. */
  readonly refusedShare: number;
  readonly refusedStatus: number;
}

export interface System {
  readonly seed: number;
  /** The entry comes first. Each hop calls the next one, and losses happen in the last. */
  readonly hops: readonly Hop[];
  /** In the order of their first calls. */
  readonly operations: readonly Operation[];
  /** True if the gateway answers 200, whatever the next hop has answered. */
  readonly isWrapping: boolean;
  /** How NestJS carries the messages to a hop with handlers. Absent: the agents do not tell. */
  readonly transport?: 'tcp' | 'kafka' | 'redis';
  readonly view: ServiceView;
  /** True if the hops pass the user's credentials on. Otherwise the clients of a hop are the members before it. */
  readonly forwardsCredentials: boolean;
  /** Healthy services that have nothing to do with the hops. */
  readonly bystanderCount: number;
  /** A burst multiplies the rate of one operation, or of all, by at most this factor. */
  readonly burstTimesMax: number;
  /** The time of day at second 0. */
  readonly secondOfDay: number;
}

const CHAINS = [['shop'], ['shop'], ['gateway', 'shop'], ['gateway', 'worker'], ['gateway', 'shop', 'worker']] as const;
const NAMES = ['orders', 'files', 'seats', 'carts', 'users', 'search'];
/** Each request is counted on its own and costs time, so only a few systems are large. */
const PER_SECOND = { least: 0.1, most: 30, mostIfLarge: 300 };
const LARGE_CHANCE = 0.05;

export const pick = <T>(random: SeededRandom, items: readonly T[]): T => items[random.nextInt(items.length)]!;

/** Every order of magnitude is equally likely. */
export const drawMagnitude = (random: SeededRandom, least: number, most: number): number =>
  Number((least * (most / least) ** random.next()).toPrecision(2));

export function generateOperation(random: SeededRandom, name: string, perSecond: number): Operation {
  return {
    name,
    method: pick(random, ['GET', 'GET', 'POST']),
    perSecond,
    ms: drawMagnitude(random, 5, 80),
    refusedShare: pick(random, [0, 0, 0, 0.01, 0.05, 0.2]),
    refusedStatus: pick(random, [400, 401, 404, 409]),
  };
}

/** The first operation has at least the given rate. Losses and harmless changes happen to that operation. */
export function generateSystem(seed: number, random: SeededRandom, perSecondMin = PER_SECOND.least): System {
  const hops = pick(random, CHAINS).map((service) => ({
    service,
    memberCount: pick(random, [1, 1, 2, 2, 3, 4]),
    hasHandlers: service === 'worker',
  }));
  const most = random.fork('size').chance(LARGE_CHANCE) ? PER_SECOND.mostIfLarge : PER_SECOND.most;
  const operations = random
    .sample(NAMES, 2 + random.nextInt(NAMES.length - 1))
    .map((name, at) =>
      generateOperation(random, name, drawMagnitude(random, at === 0 ? perSecondMin : PER_SECOND.least, most)),
    );
  const ofClients = random.fork('clients');
  return {
    seed,
    hops,
    operations,
    isWrapping: hops.length > 1 && random.chance(0.5),
    view: drawServiceView(ofClients),
    forwardsCredentials: ofClients.chance(0.5),
    bystanderCount: 0,
    burstTimesMax: pick(random, [1, 2, 4]),
    secondOfDay: random.nextInt(DAY),
  };
}

export const getLastHop = ({ hops }: System): Hop => hops.at(-1)!;

/** Returns the name of the operation's route or handler in that hop. */
export function nameSeries({ name, method }: Operation, { service, hasHandlers }: Hop): string {
  if (hasHandlers) return `handler Worker.${name}`;
  return `${method} ${service === 'gateway' ? '/api' : ''}/${name}`;
}

/** Stands for the digest of the operation's message pattern. */
export const nameDigest = ({ name }: Operation): string => name.padEnd(DIGEST_LENGTH, '0').slice(-DIGEST_LENGTH);

export function formatSystem(system: System): string[] {
  const { hops, operations, isWrapping, view, forwardsCredentials, bystanderCount, burstTimesMax } = system;
  const chain = hops.map(({ service, memberCount }) => `${service} (${memberCount})`).join(' -> ');
  const traits = [
    isWrapping && 'the gateway always answers 200',
    view === 'proxy' && 'all requests have one client',
    view === 'mixed' && 'some members tell no clients',
    hops.length > 1 && forwardsCredentials && 'credentials are passed on',
    burstTimesMax > 1 && `bursts of up to ${burstTimesMax} times`,
    bystanderCount > 0 && `${bystanderCount} other services`,
  ];
  const shown = operations.slice(-NAMES.length).map((operation) => {
    const { perSecond, refusedShare, refusedStatus } = operation;
    const refusals = refusedShare > 0 ? `, usually ${100 * refusedShare}% get ${refusedStatus}` : '';
    return `  ${nameSeries(operation, hops.at(-1)!)}: ${perSecond} a second${refusals}`;
  });
  const others = operations.length > shown.length ? [`  and ${operations.length - shown.length} more`] : [];
  return [[chain, ...traits].filter(Boolean).join('; '), ...shown, ...others];
}
