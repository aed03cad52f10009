/** The input of an observer. It learns everything through these messages, each with its time. */
import type { CheckReading } from '@muster/checks';
import type { ProbeResult } from '@muster/contracts';
import type { Change, Outcome } from '@muster/membership';
import type { Survey } from './gossip-evidence.js';
import type { NewestBeat } from './newest-beats.js';

/** The time on both clocks: decisions use the monotonic one, people read the other. */
export interface Now {
  readonly ms: number;
  readonly unixMs: number;
}

/**
 * How heartbeats came: through the bus, by `POST /cluster/beats`, over a direct lane, or from our own agent in this
 * process.
 */
export type Lane = 'bus' | 'http' | 'direct' | 'local';

export type ObserverInput =
  /** The newest heartbeats of a batch, one per node. */
  | {
      readonly kind: 'beats';
      readonly beats: Iterable<NewestBeat>;
      readonly lane: Lane;
      /** Partition of the heartbeat topic; null unless they came through the bus. */
      readonly partition: number | null;
    }
  /** Every `TICK_MS`, as exactly as the loop can. A late tick shows that this process did not run. */
  | { readonly kind: 'tick' }
  /** The armed time has come. To be given after everything that arrived before it. */
  | { readonly kind: 'alarm' }
  /** The result of a `probe` effect. Each effect needs exactly one, even if the probe could not be sent. */
  | {
      readonly kind: 'probed';
      readonly nodeId: string;
      readonly incarnation: number;
      /** As in the effect. */
      readonly by: string;
      /** Null: no result, because the witness could not be reached or did not answer. */
      readonly result: ProbeResult | null;
      /** For how long the main loop of the target has not moved. Milliseconds; 0 unless `answered`. */
      readonly mainLagMs: number;
      /** As in the effect. */
      readonly requestedAtMs: number;
      /** How late the event loop of the prober was meanwhile. Milliseconds. */
      readonly lateMs: number;
    }
  /** The combined check results of a checked member. Given after each new result. */
  | { readonly kind: 'checked'; readonly nodeId: string; readonly incarnation: number; readonly reading: CheckReading }
  /** The result of indirect probes through gossip, where it is on. */
  | ({ readonly kind: 'surveyed' } & Survey)
  /** A direct lane to us was opened or closed, for whatever reason. */
  | { readonly kind: 'lane'; readonly nodeId: string; readonly incarnation: number; readonly is: 'open' | 'closed' }
  /** The result of a `check-entry` effect. */
  | { readonly kind: 'entry-checked'; readonly url: string; readonly hasPassed: boolean }
  /** The process has sent last words. */
  | { readonly kind: 'exit'; readonly nodeId: string; readonly incarnation: number }
  /** Whether the bus works, as far as its client knows. */
  | { readonly kind: 'bus'; readonly isUp: boolean }
  /** Changes that were applied, in order. To be given before any other input. */
  | { readonly kind: 'changes'; readonly changes: readonly Change[] }
  /** The result of a `propose` effect. Each ticket needs exactly one, after the changes that it made. */
  | {
      readonly kind: 'settled';
      readonly ticket: number;
      /**
       * `withdrawn`: no command of it still held. `unavailable`: the log did not confirm it, and may contain it all the
       * same.
       */
      readonly result: 'applied' | 'withdrawn' | 'unavailable';
      /** The outcome of applying the entry; null unless `applied`. */
      readonly outcome: Outcome | null;
    }
  /** Whether this coordinator leads, and may propose. The term becomes part of its commands. */
  | { readonly kind: 'role'; readonly isLeader: boolean; readonly term: number };

export type Role = Omit<Extract<ObserverInput, { kind: 'role' }>, 'kind'>;
