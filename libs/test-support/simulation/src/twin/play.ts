/** Plays one case through Muster, or through its twin. */
import type { MemberStatusView } from '@muster/contracts';
import { instancesOf } from '@muster/discovery';
import { FairPool, weightOf } from '@muster/routing';
import { VirtualClock } from '@muster/testing';
import { SeededRandom } from '../seeded-random.js';
import { unixMsOf } from '../week/calendar.js';
import type { TwinCase } from './case.js';
import { Coordinator } from './coordinator.js';
import { EVENTS, type MusterControls } from './events.js';
import { Fleet } from './fleet.js';
import { findDisagreement } from './one-answer.js';
import { RoundRobin, runningAddresses } from './round-robin.js';
import { RoutingCaller } from './routing-caller.js';
import type { Caller, Ending, Request } from './types.js';

export interface Played {
  /** For each request of the case. An answer that comes too late counts as failed. */
  readonly endings: readonly Ending[];
  readonly harmed: ReadonlyMap<Request, number>;
}

/** What the leader knew in one second. */
export interface Second {
  readonly members: readonly MemberStatusView[];
  readonly isAway: boolean;
  /** The services that have running members of their own, none of which may take requests. */
  readonly lockedOut: readonly string[];
  /** A running member that is no copy is excluded. */
  readonly hasExcludedMember: boolean;
  /** A member has stood still for so long that it is DOWN. */
  readonly hasHungMember: boolean;
}

export interface PlayedByMuster extends Played {
  readonly seconds: readonly Second[];
  readonly disagreement: string | null;
  readonly triesMax: number;
  /** What the cores still hold after the last request has ended. */
  readonly heldCount: number;
}

/** The places of a gateway with 512 MiB. */
const PLACES = 7000;
/** Longer than any deadline, and than any reader stalls. */
const SETTLE_MS = 61_000;
/** Members have joined when the first request comes. */
const START_MS = 200;
const FAILED: Ending = { kind: 'failed' };

/** The twin gets `isSentTwice`, because the design allows Muster to resend a request that has crashed a member. */
export function playTwin(played: TwinCase, isSentTwice: (request: Request) => boolean): Played {
  const fleet = new Fleet(new VirtualClock(), played.services, played.isZoned);
  const addressesOf = cachedUntil(
    (reset) => fleet.listen(reset),
    (service) => runningAddresses(fleet, service),
  );
  return play(played, fleet, new RoundRobin(fleet, addressesOf, isSentTwice), null);
}

export function playMuster(played: TwinCase): PlayedByMuster {
  const fleet = new Fleet(new VirtualClock(), played.services, played.isZoned);
  const { clock } = fleet;
  const onViews: (() => void)[] = [];
  const coordinator = new Coordinator(fleet, () => onViews.forEach((onView) => onView()));
  const random = new SeededRandom(played.seed).fork('router');
  const routing =
    played.caller === 'discovery'
      ? null
      : new RoutingCaller(played.caller, fleet, coordinator, new FairPool(PLACES), random);
  const passingOf = cachedUntil(
    (reset) => onViews.push(reset),
    (service) => passingAddresses(coordinator.members, service),
  );
  let disagreement: string | null = null;
  onViews.push(() => {
    routing?.update();
    if (clock.nowMs() > played.endMs) return;
    const found = findDisagreement(coordinator.members, coordinator.changes, unixMsOf(clock.nowMs() / 1000));
    disagreement ??= found === null ? null : `at ${clock.nowMs()} ms, ${found}`;
  });
  const seconds: Second[] = [];
  for (let atMs = 1000; atMs <= played.endMs; atMs += 1000)
    clock.at(atMs, () => {
      const { members, isAway } = coordinator;
      seconds.push({
        members,
        isAway,
        ...findExclusions(fleet, members),
        hasHungMember: hasHungMember(fleet, members),
      });
    });
  const result = play(played, fleet, routing ?? new RoundRobin(fleet, passingOf), coordinator);
  return { ...result, seconds, disagreement, triesMax: routing?.triesMax ?? 1, heldCount: routing?.heldCount ?? 0 };
}

function play(
  { requests, events, endMs }: TwinCase,
  fleet: Fleet,
  caller: Caller,
  muster: MusterControls | null,
): Played {
  const { clock } = fleet;
  for (const event of events) clock.at(event.atMs, () => EVENTS[event.kind].play?.(fleet, event, muster));
  const endings = requests.map((): Ending => FAILED);
  for (const [index, request] of requests.entries()) {
    const sentMs = Math.max(START_MS, request.atMs);
    clock.runUntil(sentMs);
    caller.send(request, (ending) => {
      if (clock.nowMs() - sentMs <= request.deadlineMs) endings[index] = ending;
    });
  }
  clock.runUntil(endMs + SETTLE_MS);
  return { endings, harmed: fleet.harmed };
}

const passingAddresses = (members: readonly MemberStatusView[], service: string): string[] =>
  instancesOf(members, [], weightOf)
    .filter(({ member, health }) => member.service === service && health === 'passing')
    .map(({ address }) => `${address?.host}:${address?.port}`);

function findExclusions(
  { processes }: Fleet,
  members: readonly MemberStatusView[],
): Pick<Second, 'lockedOut' | 'hasExcludedMember'> {
  const running = processes.filter(({ isAlive, plan }) => isAlive && plan.isCopy !== true);
  const isExcluded = (nodeId: string): boolean =>
    members.some((member) => member.nodeId === nodeId && member.excluded !== undefined);
  const lockedOut = [...Map.groupBy(running, ({ plan }) => plan.service)]
    .filter(([, own]) => own.every(({ plan }) => isExcluded(plan.nodeId)))
    .map(([service]) => service);
  return { lockedOut, hasExcludedMember: running.some(({ plan }) => isExcluded(plan.nodeId)) };
}

const hasHungMember = ({ processes }: Fleet, members: readonly MemberStatusView[]): boolean =>
  members.some(
    ({ status, incarnation }) =>
      status === 'DOWN' && processes.some((process) => process.incarnation === incarnation && process.isAlive),
  );

function cachedUntil(
  onReset: (reset: () => void) => void,
  compute: (service: string) => string[],
): (service: string) => string[] {
  const cache = new Map<string, string[]>();
  onReset(() => cache.clear());
  return (service) => {
    if (!cache.has(service)) cache.set(service, compute(service));
    return cache.get(service)!;
  };
}
