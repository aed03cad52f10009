/** Faults in a random fleet, and the notifications that a receiver got about them. The same seed is the same run. */
import { SeededRandom } from '../seeded-random.js';
import { type Fault, FAULT_KINDS, FAULTS } from './faults.js';
import { Fleet, refused, targetOf } from './fleet.js';
import { Leader } from './leader.js';

export interface IncidentOutcome {
  readonly kinds: readonly string[];
  /** The first message names a cause. */
  readonly isNamed: boolean;
  /** Some message, also during the recovery, names a wrong cause. */
  readonly isWrong: boolean;
  /** Each fault had a problem of its own while it lasted. */
  readonly isEachReported: boolean;
  readonly openedCount: number;
  readonly firstAfterSeconds: number | undefined;
  /** The faults, and then each notification. */
  readonly trace: readonly string[];
}

const SECONDS = { before: 12, half: 16, after: 26 };

export function simulateIncident(seed: number, faultCount: 1 | 2): IncidentOutcome {
  const random = new SeededRandom(seed);
  const fleet = new Fleet(random, 5 + random.nextInt(46));
  const leader = new Leader(fleet);
  const faults = drawFaults(fleet, faultCount);
  leader.run(SECONDS.before);
  for (const { set } of faults) set(true);
  leader.run(SECONDS.half);
  if (random.chance(0.3)) leader.handOver();
  leader.run(SECONDS.half);
  const during = leader.messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem.key));
  for (const { set } of faults) set(false);
  leader.run(SECONDS.after);
  const all = leader.messages.flatMap(({ second, notifications }) =>
    notifications.map((one) => ({ second: second - SECONDS.before, ...one })),
  );
  const named = all.filter(({ problem }) => problem.cause?.kind !== 'unknown');
  return {
    kinds: faults.map(({ kind }) => kind),
    isNamed: named.some(({ second }) => second === all[0]?.second),
    isWrong: named.some(({ problem }) => !faults.some(({ isCause }) => isCause(problem))),
    isEachReported: faults.every(({ keys }) => keys.some((key) => during.includes(key))),
    openedCount: all.filter(({ change }) => change === 'opened').length,
    firstAfterSeconds: all[0]?.second,
    trace: [
      ...faults.map(
        ({ kind, parts }) => `${kind}: ${parts.map((one) => ('url' in one ? one.url : one.name)).join(' ')}`,
      ),
      ...all.map(
        ({ second, change, problem }) =>
          `${second} s: ${change} ${problem.key} [${problem.cause?.kind}] ${problem.title}. ${problem.reason}`,
      ),
    ],
  };
}

/** Faults of different parts. */
export function drawFaults(fleet: Fleet, count: number): (Fault & { readonly kind: string })[] {
  for (;;) {
    const faults = Array.from({ length: count }, () => fleet.pick(FAULT_KINDS)).flatMap((kind) => {
      const fault = FAULTS[kind]?.(fleet);
      return fault ? { kind, ...fault } : [];
    });
    const parts = faults.flatMap((fault) => fault.parts);
    if (faults.length === count && new Set(parts).size === parts.length) return faults;
  }
}

/** 500 services, in which three databases have stopped. */
export function largeIncident(): { readonly edgeCount: number; readonly evaluate: () => unknown } {
  const fleet = new Fleet(new SeededRandom(1), 500, 12);
  const leader = new Leader(fleet);
  leader.run(3);
  for (const database of fleet.databases.slice(0, 3)) database.fault = refused(database.url);
  leader.run(12);
  const edges = fleet.services
    .filter(({ agent }) => agent === 'new')
    .map(({ routes }) => new Set(routes.flatMap(({ calls }) => calls.map(targetOf))).size);
  return { edgeCount: edges.reduce((a, b) => a + b), evaluate: () => leader.evaluate() };
}
