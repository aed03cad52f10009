/** What may happen in a case. An event acts on the processes, on the requests, or on Muster itself. */
import type { SeededRandom } from '../seeded-random.js';
import { CALLER_ZONE, type Fleet } from './fleet.js';
import type { Process, ProcessPlan } from './process.js';
import type { PlannedEvent, Request } from './types.js';

/** What an event may do to Muster. The twin has none. */
export interface MusterControls {
  order(kind: 'drain' | 'uncordon' | 'adopt', process: Process): void;
  goAway(forMs: number, isRestart: boolean): void;
}

export interface EventKind {
  /** The range of its duration. */
  readonly seconds: readonly [number, number];
  readonly play?: (fleet: Fleet, event: PlannedEvent, muster: MusterControls | null) => void;
  readonly shape?: (requests: Request[], event: PlannedEvent, random: SeededRandom) => Request[];
  /** It starts processes at new addresses, or under new names. */
  readonly moves?: true;
  /** No event that moves processes happens at the same time. */
  readonly excludesMoves?: true;
  /** It troubles only the route `GET /slow`, or nothing. */
  readonly sparesQuickRoutes?: true;
  /** An operator has told Muster to refuse what the twin serves. */
  readonly isOrderedLoss?: true;
}

const STEP_MS = 3000;
const OVERLAP_MS = 2000;
const SWITCH_MS = 5000;
const RENAMED = 'shop-next';

const choose = <T>({ variant }: PlannedEvent, ...values: T[]): T => values[variant % values.length]!;
const placeOf = ({ subject }: Fleet, { variant }: PlannedEvent): number => (variant >> 2) % subject.places.length;
const victimOf = (fleet: Fleet, event: PlannedEvent): Process | null =>
  fleet.subject.places[placeOf(fleet, event)] ?? null;
const runningOf = ({ subject }: Fleet): Process[] => subject.places.filter((process) => process !== null);

const isHit = ({ service, atMs }: Request, event: PlannedEvent): boolean =>
  service.startsWith('shop') && atMs >= event.atMs && atMs < event.atMs + event.forMs;
const changing =
  (change: (request: Request, event: PlannedEvent) => Partial<Request> | false): NonNullable<EventKind['shape']> =>
  (requests, event) =>
    requests.map((request) => (isHit(request, event) ? { ...request, ...change(request, event) } : request));
const adding =
  (count: number, change: Partial<Request>): NonNullable<EventKind['shape']> =>
  (requests, event, random) => [
    ...requests,
    ...requests
      .filter((request) => isHit(request, event))
      .flatMap((request) =>
        Array.from({ length: count }, () => ({ ...request, atMs: request.atMs + random.nextInt(1000), ...change })),
      ),
  ];
const addingOne =
  (effect: Request['effect']): NonNullable<EventKind['shape']> =>
  (requests, { atMs, forMs }) => {
    const { service } = requests.findLast((request) => request.service.startsWith('shop') && request.atMs <= atMs) ?? {
      service: 'shop',
    };
    return [
      ...requests,
      { atMs, service, route: 'GET /report', client: 'analyst', workMs: forMs, readMs: 0, deadlineMs: 60_000, effect },
    ];
  };

/** Replaces one process after the other. `isRecreated` stops each before its successor starts. */
function rollOut(fleet: Fleet, isRecreated: boolean, differences: Partial<ProcessPlan> = {}): void {
  const { clock, subject } = fleet;
  for (const place of subject.places.keys())
    clock.after(place * STEP_MS, () => {
      if (isRecreated) subject.places[place]?.stop();
      clock.after(isRecreated ? OVERLAP_MS : 0, () => {
        if (subject.places[place] === null) return;
        const before = fleet.fill(subject, place, differences);
        clock.after(OVERLAP_MS, () => before?.stop());
      });
    });
}

function renameEnvironment(fleet: Fleet, event: PlannedEvent): void {
  fleet.subject.template = { ...fleet.subject.template, environment: choose(event, 'prod-eu', 'live', 'blue') };
  rollOut(fleet, event.variant >= 45);
}

const KINDS = {
  'a member joins': {
    seconds: [1, 1],
    moves: true,
    sparesQuickRoutes: true,
    play: (fleet) => void fleet.fill(fleet.subject, fleet.subject.places.length),
  },
  'members are redeployed': {
    seconds: [25, 25],
    moves: true,
    play: (fleet, event) => rollOut(fleet, choose(event, false, false, true)),
  },
  'a member is killed': { seconds: [5, 5], play: (fleet, event) => victimOf(fleet, event)?.kill() },
  'a member is frozen': {
    seconds: [3, 40],
    play: (fleet, event) => victimOf(fleet, event)?.pauseFor('frozen', event.forMs),
  },
  'the service is scaled to zero and back': {
    seconds: [3, 20],
    moves: true,
    play(fleet, { forMs }) {
      const { subject } = fleet;
      for (const process of runningOf(fleet)) process.stop();
      subject.places.fill(null);
      fleet.clock.after(forMs, () => {
        for (const place of subject.places.keys()) if (subject.places[place] === null) fleet.fill(subject, place);
      });
    },
  },
  'a member on another host announces the address of another service': {
    seconds: [50, 50],
    moves: true,
    play(fleet, event) {
      const address = fleet.bystander.places[0]!.plan.address;
      fleet.fill(fleet.subject, placeOf(fleet, event), { address, isUnreachable: true })?.stop();
    },
  },
  "another service gets a dead member's address": {
    seconds: [10, 10],
    moves: true,
    play(fleet, event) {
      const { subject, bystander, clock } = fleet;
      const [place, victim] = [placeOf(fleet, event), victimOf(fleet, event)];
      if (victim === null || victim.plan.isUnreachable === true) return;
      subject.places[place] = null;
      victim.kill();
      clock.after(1000, () => fleet.fill(bystander, bystander.places.length, { address: victim.plan.address }));
      clock.after(5000, () => subject.places[place] ?? fleet.fill(subject, place));
    },
  },
  'the environment is renamed': { seconds: [25, 25], moves: true, play: renameEnvironment },
  'the environment is renamed after an operator has chosen it': {
    seconds: [70, 70],
    moves: true,
    isOrderedLoss: true,
    play(fleet, event, muster) {
      for (const process of runningOf(fleet).slice(0, 1)) muster?.order('adopt', process);
      renameEnvironment(fleet, event);
    },
  },
  'a copy runs in a test environment': {
    seconds: [5, 30],
    moves: true,
    sparesQuickRoutes: true,
    play: (fleet, event) => runCopy(fleet, event, choose(event, 'staging', 'dev', 'pr-17')),
  },
  // If all members leave beside such a copy, that is a rename, as far as anybody can tell.
  'a copy runs under a name like that of production': {
    seconds: [5, 30],
    moves: true,
    excludesMoves: true,
    sparesQuickRoutes: true,
    // A service whose members name no environment takes the first name that is not a test system's.
    play: (fleet, event) =>
      runCopy(fleet, event, fleet.subject.template.environment === undefined ? 'qa' : 'prod-copy'),
  },
  'the service is renamed': {
    seconds: [10, 10],
    moves: true,
    play(fleet) {
      fleet.subject.template = { ...fleet.subject.template, service: RENAMED };
      const before = [...fleet.subject.places.keys()].map((place) => fleet.fill(fleet.subject, place));
      fleet.clock.after(SWITCH_MS + OVERLAP_MS, () => before.forEach((process) => process?.stop()));
    },
    shape: (requests, { atMs }) =>
      requests.map((request) =>
        request.service === 'shop' && request.atMs >= atMs + SWITCH_MS ? { ...request, service: RENAMED } : request,
      ),
  },
  'one request blocks whoever serves it': { seconds: [3, 45], shape: addingOne('blocks') },
  'one request crashes whoever serves it': { seconds: [8, 8], shape: addingOne('crashes') },
  // A member that joined meanwhile would get all requests, by the operator's order.
  'all members are drained': {
    seconds: [5, 30],
    excludesMoves: true,
    play(fleet, { forMs }, muster) {
      const drained = runningOf(fleet);
      for (const process of drained) muster?.order('drain', process);
      fleet.clock.after(forMs, () => drained.forEach((process) => muster?.order('uncordon', process)));
    },
  },
  'one member refuses what its peers serve': {
    seconds: [10, 40],
    play: (fleet, event) => fixStatus(fleet, event, choose(event, 401, 404, 429, 500, 403)),
  },
  'one member accepts callers whom its peers refuse': {
    seconds: [10, 30],
    play: (fleet, event) => fixStatus(fleet, event, 200),
    shape: adding(1, { effect: 'unauthorised' }),
  },
  'a scanner comes': {
    seconds: [5, 20],
    sparesQuickRoutes: true,
    shape: adding(2, { effect: 'unauthorised', client: 'scanner' }),
  },
  'the traffic triples': { seconds: [5, 20], shape: adding(2, {}) },
  'a dependency slows all members': {
    seconds: [10, 30],
    shape: changing(({ workMs }, event) => ({ workMs: workMs + choose(event, 200, 1000, 3000) })),
  },
  'the service hangs': { seconds: [10, 40], shape: changing(() => ({ workMs: 60_000 })) },
  'one route hangs': {
    seconds: [10, 40],
    sparesQuickRoutes: true,
    shape: changing(({ route }) => route === 'GET /slow' && { workMs: 60_000 }),
  },
  'readers stall': {
    seconds: [10, 30],
    sparesQuickRoutes: true,
    shape: changing(({ route }) => route === 'GET /slow' && { readMs: 30_000 }),
  },
  // Callers cannot learn of a new process while Muster is away.
  'Muster is restarted': {
    seconds: [2, 10],
    excludesMoves: true,
    sparesQuickRoutes: true,
    play: (_, { forMs }, muster) => muster?.goAway(forMs, true),
  },
  'Muster is unreachable': {
    seconds: [10, 50],
    excludesMoves: true,
    sparesQuickRoutes: true,
    play: (_, { forMs }, muster) => muster?.goAway(forMs, false),
  },
} satisfies Record<string, EventKind>;

function runCopy(fleet: Fleet, event: PlannedEvent, environment: string): void {
  const copy = fleet.start({ ...fleet.subject.template, environment, isCopy: true, zone: CALLER_ZONE, version: '0' });
  fleet.clock.after(event.forMs, () => (event.variant < 30 ? copy.stop() : copy.kill()));
}

function fixStatus(fleet: Fleet, event: PlannedEvent, status: number): void {
  const victim = victimOf(fleet, event);
  if (victim === null) return;
  victim.fixedStatus = status;
  fleet.clock.after(event.forMs, () => (victim.fixedStatus = null));
}

export type EventName = keyof typeof KINDS;
export const EVENTS: Readonly<Record<EventName, EventKind>> = KINDS;
export const EVENT_NAMES = Object.keys(KINDS) as EventName[];
