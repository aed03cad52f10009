/** Sorts the reasons of a change into the few causes that people and rules tell apart. */
import type { EvidenceClass, Exit, FaultDetail, Reason, ReasonOf } from '@muster/contracts';

export type Cause =
  /** Its process is gone from a host that is up, or has reported its exit. */
  | { readonly kind: 'ended' }
  /** The process exists but does not run. `forMs`: how long its event loop was blocked, if that is the cause. */
  | { readonly kind: 'frozen'; readonly forMs: number | null }
  | { readonly kind: 'silent'; readonly forMs: number }
  /** The process exists, but most of its heartbeats are lost. */
  | { readonly kind: 'lossy' }
  /** Requests do not reach it. */
  | { readonly kind: 'unserved'; readonly fault: FaultDetail }
  | ReasonOf<'score'>
  /** An operator's action, or the member's maintenance mode. */
  | { readonly kind: 'ordered' }
  | { readonly kind: 'other' };

/** The process, its wrapper or Kubernetes has reported these ends. The others are inferred. */
const REPORTED_EXITS: ReadonlySet<Exit['kind'] | undefined> = new Set([
  'exception',
  'rejection',
  'exit',
  'signal',
  'heap-limit',
  'oom-kill',
] as const);

const CHECK_CAUSES = {
  refused: { kind: 'ended' },
  stalled: { kind: 'frozen', forMs: null },
  silent: { kind: 'other' },
} as const;

export function causeOf(reason: Reason): Cause {
  if (reason.kind === 'crashed') return { kind: 'ended' };
  if (reason.kind === 'stalled') return { kind: 'frozen', forMs: null };
  if (reason.kind === 'blocked') return { kind: 'frozen', forMs: reason.forMs };
  // A container that crashes takes its address along, so its verdict rests on silence.
  if (reason.kind === 'silent')
    return REPORTED_EXITS.has(reason.exit?.kind) ? { kind: 'ended' } : { kind: 'silent', forMs: reason.silenceMs };
  if (reason.kind === 'check-unanswered') return CHECK_CAUSES[reason.result];
  if (reason.kind === 'lossy') return { kind: 'lossy' };
  if (reason.kind === 'failing' && reason.fault.kind === 'unreached') return { kind: 'unserved', fault: reason.fault };
  if (reason.kind === 'score') return reason;
  return { kind: isOrder(reason) ? 'ordered' : 'other' };
}

export const isOrder = (reason: Reason): reason is ReasonOf<'operator' | 'maintenance'> =>
  reason.kind === 'operator' || reason.kind === 'maintenance';

/** What kind of evidence there is, in a few words: the classes of `docs/concepts/detection.md`. */
export const EVIDENCE_LABELS: Readonly<Record<EvidenceClass, string>> = {
  alive: 'heartbeats arrive on time',
  late: 'the next heartbeat is overdue',
  left: 'it shut down cleanly',
  replaced: 'it was restarted',
  crashed: 'its process has ended, its host is up',
  stalled: 'its process exists but is not responding',
  hung: 'its process has been unresponsive for too long',
  unreachable: 'it is unreachable',
  overloaded: 'heartbeats arrive on time, but it is degraded',
  evicted: 'an operator removed it',
};
