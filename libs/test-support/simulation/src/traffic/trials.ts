/**
 * Puts one loss, or one harmless twin of a loss, into five minutes of a log. Clients do not react: they send what the
 * log says.
 */
import type { SeededRandom } from '../seeded-random.js';
import type { LoggedRequest, Seconds } from './access-log.js';

export const TRIAL_SECONDS = 300;
/** A trial begins only after Muster has had this long to learn. */
const LEARNING_SECONDS = 1500;
/** A client that was served within this time before the onset has a session. */
const SESSION_SECONDS = 600;
const SHARES = [0.05, 0.1, 0.2, 0.5];
/** Made-up clients and resources are numbered from here on, beyond those of any log. */
const MADE_UP = 1e9;

export interface Trial {
  readonly kind: string;
  readonly isLoss: boolean;
  /** True if a new release starts at the onset. */
  readonly isRelease: boolean;
  readonly seconds: Seconds;
}

/** Holds what a trial is made from. `good` and `ofBusiest` are requests of the trial's time that ended well. */
interface Material {
  readonly before: readonly LoggedRequest[];
  readonly good: readonly LoggedRequest[];
  readonly ofBusiest: readonly LoggedRequest[];
  readonly random: SeededRandom;
}

type Hit = readonly [requests: readonly LoggedRequest[], status: number];
type Extra = readonly [second: number, request: LoggedRequest];

const LOSSES: Readonly<Record<string, (share: number, material: Material) => Hit>> = {
  'resources are gone (404)': (share, { ofBusiest, random }) => [
    takeGroups(ofBusiest, 'resource', share * ofBusiest.length, random),
    404,
  ],
  'sessions are voided (401)': (share, material) => [
    takeGroups(listInSession(material), 'client', share * material.good.length, material.random),
    401,
  ],
  'a release refuses some clients (400)': (share, { ofBusiest, random }) => [
    takeGroups(ofBusiest, 'client', share * ofBusiest.length, random),
    400,
  ],
  'requests fail at random (500)': (share, { ofBusiest, random }) => [
    ofBusiest.filter(() => random.chance(share)),
    500,
  ],
  'a route is broken': (share, { good, random }) => {
    const distance = ({ length }: readonly unknown[]): number => Math.abs(Math.log(length / good.length / share));
    const [nearest = []] = groupBy(good, 'route').sort((a, b) => distance(a) - distance(b));
    return [nearest, pick([500, 404, 403], random)];
  },
};

const TWINS: Readonly<Record<string, (material: Material) => readonly Extra[]>> = {
  'one client retries a 500': (material) => retry(material, 500),
  'one client retries a 401': (material) => retry(material, 401),
  'a scanner': ({ ofBusiest, random }) =>
    Array.from({ length: 1200 }, (_, at) => {
      const route = random.chance(0.2) ? ofBusiest[0]?.route : undefined;
      return [Math.floor(at / 10), { client: MADE_UP, route, resource: MADE_UP + at, status: 404 }];
    }),
  'a crawler': (material) => crawl(material, 1),
  'a crawler with fifty addresses': (material) => crawl(material, 50),
  'a harmless release': () => [],
};

const isServed = ({ route, status }: LoggedRequest): boolean =>
  (status < 300 || status === 304) && route !== undefined && !route.endsWith(' /*');

/** Each onset is the time of a random request that was served, so that losses happen when somebody is there. */
export function drawOnsets(log: Seconds, count: number, random: SeededRandom): number[] {
  const isUsable = (second: number): boolean => second >= LEARNING_SECONDS && second + TRIAL_SECONDS <= log.length;
  const times = log.flatMap((requests, second) =>
    isUsable(second) ? requests.filter(isServed).map(() => second) : [],
  );
  const onsets = new Set<number>();
  const wanted = Math.min(count, new Set(times).size);
  while (onsets.size < wanted) onsets.add(pick(times, random));
  return [...onsets].sort((a, b) => a - b);
}

export function* buildTrials(log: Seconds, onset: number, random: SeededRandom): Generator<Trial> {
  const untouched = log.slice(onset, onset + TRIAL_SECONDS);
  const good = untouched.flat().filter(isServed);
  const [ofBusiest = []] = groupBy(good, 'route').sort((a, b) => b.length - a.length);
  const before = log
    .slice(onset - SESSION_SECONDS, onset)
    .flat()
    .filter(isServed);
  const material = { before, good, ofBusiest, random };
  for (const [kind, hit] of Object.entries(LOSSES))
    for (const share of SHARES) {
      const [requests, status] = hit(share, material);
      const lost = new Set(requests);
      const seconds = untouched.map((all) =>
        all.map((request) => (lost.has(request) ? { ...request, status } : request)),
      );
      yield { kind, isLoss: true, isRelease: kind.includes('release'), seconds };
    }
  for (const [kind, listExtras] of Object.entries(TWINS)) {
    const seconds = untouched.map((requests) => [...requests]);
    for (const [second, request] of listExtras(material)) {
      const requests = seconds[second]!;
      requests.splice(random.nextInt(requests.length + 1), 0, request);
    }
    yield { kind, isLoss: false, isRelease: kind.includes('release'), seconds };
  }
}

/** Takes all requests of random clients or resources, as long as each brings their number nearer to `goal`. */
function takeGroups(
  requests: readonly LoggedRequest[],
  by: 'client' | 'resource',
  goal: number,
  random: SeededRandom,
): LoggedRequest[] {
  const groups = groupBy(requests, by);
  const taken: LoggedRequest[][] = [];
  let count = 0;
  for (const group of random.sample(groups, groups.length)) {
    if (count + group.length / 2 >= goal || count + group.length > 1.2 * goal + 1) continue;
    taken.push(group);
    count += group.length;
  }
  return taken.flat();
}

/** A client has a session from its first success on. */
function listInSession({ before, good }: Material): LoggedRequest[] {
  const known = new Set(before.map(({ client }) => client));
  return good.filter(({ client }) => {
    const hasSession = known.has(client);
    known.add(client);
    return hasSession;
  });
}

/** The last client of the busiest route repeats its request once a second, for 50 s. */
function retry({ before, ofBusiest }: Material, status: number): Extra[] {
  const request = before.findLast(({ route }) => route === ofBusiest[0]?.route) ?? ofBusiest[0]!;
  return Array.from({ length: 50 }, (_, second) => [second, { ...request, status }]);
}

/** Asks the busiest route for dead links, at 30% of its rate or one in two seconds. A fifth of all links work. */
function crawl({ ofBusiest, random }: Material, addressCount: number): Extra[] {
  const deadCount = Math.max(TRIAL_SECONDS / 2, 0.3 * ofBusiest.length);
  return Array.from({ length: Math.round(deadCount / 0.8) }, (_, at) => {
    const live = { ...pick(ofBusiest, random), client: MADE_UP + random.nextInt(addressCount) };
    return [
      random.nextInt(TRIAL_SECONDS),
      random.chance(0.2) ? live : { ...live, resource: MADE_UP + at, status: 404 },
    ];
  });
}

const pick = <T>(items: readonly T[], random: SeededRandom): T => items[random.nextInt(items.length)]!;

const groupBy = (requests: readonly LoggedRequest[], field: keyof LoggedRequest): LoggedRequest[][] => [
  ...Map.groupBy(requests, (request) => request[field]).values(),
];
