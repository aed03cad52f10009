/** What an observer wants done. The caller performs the effects in the order in which they are returned. */
import type { EvidenceClass, ProbeResult, ProbeTarget } from '@muster/contracts';
import type { SingleCommand } from '@muster/membership';
import type { Withheld } from './observation.js';

/** Something worth a line of log or a metric. */
export type Note =
  /** A SUSPECT or DOWN that we proposed was committed. */
  | {
      readonly kind: 'verdict';
      readonly nodeId: string;
      readonly status: 'SUSPECT' | 'DOWN';
      readonly class: EvidenceClass;
      readonly silenceMs: number;
      /** From proposal to commit. Milliseconds. */ readonly commitMs: number;
    }
  /** A member in service is a new process: the old one ended unnoticed. */
  | { readonly kind: 'replaced'; readonly nodeId: string }
  /** Two running processes share one node id. Repeated from time to time while it lasts. */
  | { readonly kind: 'doubled'; readonly nodeId: string; readonly detail: string }
  /** A verdict is held back. Reported at the beginning, once for each cause. */
  | { readonly kind: 'withheld'; readonly nodeId: string; readonly cause: Withheld['cause']; readonly detail: string }
  /** Time that was not observed, by which deadlines were moved. `partition` null: this process did not run. */
  | { readonly kind: 'unobserved'; readonly partition: number | null; readonly unobservedMs: number }
  | {
      readonly kind: 'rejected';
      /** Null for a brake. */ readonly nodeId: string | null;
      readonly command: SingleCommand['kind'];
      readonly why: string;
    }
  /** A probe came back. `isOwn`: we sent it ourselves. Result null: it says nothing. */
  | {
      readonly kind: 'probed';
      readonly nodeId: string;
      readonly by: string;
      readonly isOwn: boolean;
      readonly result: ProbeResult | null;
    };

export type Effect =
  /** Sets the only timer, instead of the time that was armed before; null disarms it. */
  | { readonly kind: 'arm'; readonly atMs: number | null }
  /**
   * Probe the target: ourselves if `by` is our own id, otherwise by asking that member over its direct lane. The result
   * comes back as `probed`.
   */
  | {
      readonly kind: 'probe';
      readonly target: ProbeTarget;
      readonly by: string;
      readonly timeLimitMs: number;
      readonly requestedAtMs: number;
    }
  /** Call ourselves through this entry point. The result comes back as `entry-checked`. */
  | { readonly kind: 'check-entry'; readonly url: string }
  /** Append to the log, as one entry, what `stillHolds(ticket)` returns at that time. The result comes back as `settled`. */
  | { readonly kind: 'propose'; readonly ticket: number; readonly commands: readonly SingleCommand[] }
  | { readonly kind: 'report'; readonly note: Note };
