/** Which faults a seed makes, and in which order. Pure. */
import { SeededRandom } from '@muster/simulation';

export const FAULT_KINDS = ['kill', 'freeze', 'cut', 'loss'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Candidate {
  readonly name: string;
  /** Instances of one role stand in for each other, so only one of them is harmed at a time. */
  readonly role: string;
  readonly kinds: readonly FaultKind[];
}

/** `gateway` for `gateway-2`. */
export const roleOf = (name: string): string => name.replace(/-\d+$/, '');

export interface Fault {
  readonly target: string;
  readonly kind: FaultKind;
}

/** Faults that begin and end together. */
export interface Round {
  readonly faults: readonly Fault[];
  readonly holdMs: number;
  /** Time without faults, after all have recovered. */
  readonly restMs: number;
}

const HOLD_MS = { least: 2000, most: 40_000 };
const REST_MS = { least: 8000, most: 15_000 };
const FAULTS_MAX = 3;

/** Roles are dealt like cards, so that even a short run harms all of them. */
export function* roundsOf(seed: number, candidates: readonly Candidate[]): Generator<Round, never> {
  const random = new SeededRandom(seed);
  const oneOf = <T>(items: readonly T[]): T => items[random.nextInt(items.length)]!;
  const roles = [...new Set(candidates.map(({ role }) => role))];
  let deck: string[] = [];
  for (;;) {
    if (deck.length === 0) deck = random.sample(roles, roles.length);
    const faults = deck.splice(0, 1 + random.nextInt(FAULTS_MAX)).map((role): Fault => {
      const { name, kinds } = oneOf(candidates.filter((one) => one.role === role));
      return { target: name, kind: oneOf(kinds) };
    });
    const holdMs = Math.round(random.between(HOLD_MS.least, HOLD_MS.most));
    yield { faults, holdMs, restMs: Math.round(random.between(REST_MS.least, REST_MS.most)) };
  }
}
