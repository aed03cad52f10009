import type { VirtualClock } from '@muster/testing';
import type { SeededRandom } from '../seeded-random.js';
import type { LeaseSettings } from './lease-settings.js';

/** What all parts of a `LeaseWorld` share. They cannot import the world itself, because it imports them. */
export interface Environment {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly settings: LeaseSettings;
  readonly counts: { add(what: string): void };
  /** True once no more faults are injected. */
  readonly isCalm: boolean;
}
