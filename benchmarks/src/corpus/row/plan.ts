/** Which faults of an application can follow each other on one set-up, in which order, and with which pauses. */
import { SeededRandom } from '@muster/simulation';
import type { Application } from '../deploy/application.js';
import type { Pair } from '../pairs.js';
import type { Fault } from '../play/fault.js';

/** A closing is sent about 40 s after a repair, so the next fault begins before it in some cases and after it in others. */
export const PAUSE_SECONDS = { min: 10, max: 60 };

export interface Step {
  readonly pair: Pair;
  /** From the moment at which the application works again until the next fault. */
  readonly pauseSeconds: number;
}

export interface LeftOut {
  readonly name: string;
  readonly reason: string;
}

export interface RowPlan {
  readonly application: Application;
  readonly seed: number;
  readonly steps: readonly Step[];
  readonly leftOut: readonly LeftOut[];
}

/** Null if the fault can be played on the application's usual set-up. */
export function whyLeftOut(fault: Fault): string | null {
  if (fault.cause === null) return 'it is a harmless event';
  const demands = [
    ...Object.keys(fault.needs ?? {}),
    ...(['customers', 'programs', 'watchesKafka', 'warmUpSeconds'] as const).filter((name) => fault[name]),
  ];
  if (demands.length > 0) return `it needs another set-up (${demands.join(', ')})`;
  return fault.hasPeer ? 'it is a slowdown, which is played with Prometheus beside' : null;
}

/** One row for each application among the pairs. A row does not depend on which other applications are played. */
export function planRows(pairs: readonly Pair[], seed: number): RowPlan[] {
  return [...Map.groupBy(pairs, ({ application }) => application)].map(([application, own]) => {
    const random = new SeededRandom(seed).fork(application.name);
    const playable = own.filter(({ fault }) => whyLeftOut(fault) === null);
    const steps = random.sample(playable, playable.length).map((pair) => ({
      pair,
      pauseSeconds: PAUSE_SECONDS.min + random.nextInt(PAUSE_SECONDS.max - PAUSE_SECONDS.min + 1),
    }));
    const leftOut = own.flatMap(({ name, fault }) => {
      const reason = whyLeftOut(fault);
      return reason === null ? [] : [{ name, reason }];
    });
    return { application, seed, steps, leftOut };
  });
}
