/** Draws a change of traffic that loses no good work. It begins at second 0, and concerns the first operation. */
import type { SeededRandom } from '../seeded-random.js';
import { drawMagnitude, getLastHop, type Operation, pick, type System } from './system.js';

/** Requests beside the usual ones. Without an operation, they ask for paths that do not exist. */
export interface Extra {
  readonly operation?: Operation;
  readonly status: number;
  readonly perSecond: number;
}

export interface TrafficChange {
  readonly text: string;
  /** The change is over, or complete, after this time. */
  readonly seconds: number;
  /** Multiplies the usual rate of an operation. */
  readonly factor?: (operation: Operation, second: number) => number;
  /** `perSecond` is the rate that the first operation would have at that time without the change. */
  readonly extras?: (second: number, perSecond: number) => readonly Extra[];
  /** The number of clients that send the extra requests. Without it, visitors send them. */
  readonly clientCount?: number;
}

type Draw = (random: SeededRandom, first: Operation, system: System) => TrafficChange;

const lastFor = (
  text: string,
  seconds: number,
  clientCount: number | undefined,
  extras: (perSecond: number) => Extra[],
): TrafficChange => ({
  text: `${text}, for ${seconds} s`,
  seconds,
  ...(clientCount && { clientCount }),
  extras: (second, perSecond) => (second < seconds ? extras(perSecond) : []),
});

/** An operation that is added to the system, and has no usual traffic. */
export const createSuccessor = (first: Operation): Operation => ({ ...first, name: `${first.name}V2`, perSecond: 0 });

function move(first: Operation, { operations }: System, seconds: number, redirect?: number): TrafficChange {
  const successor = operations.at(-1)!;
  const computeMoved = (second: number): number => Math.min(1, (second + 1) / seconds);
  return {
    text: `clients move from ${first.name} to ${successor.name} within ${seconds} s${redirect ? `, by ${redirect}` : ''}`,
    seconds,
    factor: (operation, second) => (operation === first ? 1 - computeMoved(second) : 1),
    extras(second, usualPerSecond) {
      const perSecond = computeMoved(second) * usualPerSecond;
      return [
        { operation: successor, status: 200, perSecond: perSecond * (1 - first.refusedShare) },
        { operation: successor, status: first.refusedStatus, perSecond: perSecond * first.refusedShare },
        ...(redirect ? [{ operation: first, status: redirect, perSecond }] : []),
      ];
    },
  };
}

const CHANGES: Readonly<Record<string, Draw>> = {
  nothing: () => ({ text: 'nothing changes', seconds: 300 }),
  scanner(random) {
    const perSecond = drawMagnitude(random, 1, 300);
    const text = `a scanner asks for ${perSecond} unknown paths a second`;
    return lastFor(text, pick(random, [30, 120, 300]), 1, () => [{ status: 404, perSecond }]);
  },
  scraper(random, operation) {
    const [perSecond, status] = [drawMagnitude(random, 1, 300), pick(random, [400, 401, 403, 404, 429])];
    const [seconds, addresses] = [pick(random, [30, 120, 300]), pick(random, [1, 50])];
    const text = `a scraper with ${addresses === 1 ? 'one address' : `${addresses} addresses`} gets ${status} from ${operation.name} ${perSecond} times a second`;
    return lastFor(text, seconds, addresses, () => [{ operation, status, perSecond }]);
  },
  mistakes: (_, operation) =>
    lastFor(`a user is refused by ${operation.name} every 4 s`, 24, 1, () => [
      { operation, status: 409, perSecond: 0.25 },
    ]),
  evening(random) {
    const [left, seconds] = [pick(random, [0.05, 0.2, 0.5]), pick(random, [300, 600])];
    const text = `in the evening, all traffic falls to ${100 * left}% within ${seconds} s`;
    return { text, seconds, factor: (_, second) => left ** Math.min(1, second / seconds) };
  },
  campaign(random, first) {
    const [times, seconds] = [pick(random, [3, 10, 30]), pick(random, [120, 600])];
    const text = `a campaign multiplies ${first.name} by ${times} for ${seconds} s, and ends at once`;
    return { text, seconds, factor: (operation, second) => (operation === first && second < seconds ? times : 1) };
  },
  ci(random, first, { operations }) {
    const perSecond = drawMagnitude(random, 5, 100);
    const text = `a CI run sends ${perSecond} requests a second each to ${first.name} and to an unused operation, and a third get 404`;
    return lastFor(text, pick(random, [30, 120]), 1, () =>
      [first, operations.at(-1)!].flatMap((operation) => [
        { operation, status: 200, perSecond: (2 * perSecond) / 3 },
        { operation, status: 404, perSecond: perSecond / 3 },
      ]),
    );
  },
  mix(random, _, { operations }) {
    const factors = new Map(operations.map((operation) => [operation, drawMagnitude(random, 1 / 3, 3)]));
    const text = `another mix multiplies the operations by ${[...factors.values()].slice(0, -1).join(', ')}`;
    return { text, seconds: 120, factor: (operation) => factors.get(operation) ?? 1 };
  },
  move: (random, first, system) => move(first, system, pick(random, [1, 120, 400])),
  redirect: (random, first, system) =>
    move(first, system, 1, getLastHop(system).hasHandlers ? undefined : pick(random, [301, 302, 308])),
  sale(random, operation) {
    const times = pick(random, [2, 5, 20]);
    const text = `in a sale, ${operation.name} refuses ${times} times its usual requests with 409, and as many as ever succeed`;
    return lastFor(text, pick(random, [60, 300]), undefined, (usual) => [
      { operation, status: 409, perSecond: times * usual },
    ]);
  },
};

/** The last operation of the system must be the successor of its first. */
export const drawTrafficChange = (random: SeededRandom, system: System): TrafficChange =>
  pick(random, Object.values(CHANGES))(random, system.operations[0]!, system);
