/** Completes the heartbeat of a program that counts neither its starts nor its beats. Each receiver counts for itself. */
import type { Beat, SmallBeat } from '@muster/contracts';
import { incarnationAfter, type Member } from '@muster/membership';
import { profileOf } from './profile.js';

export interface KnownNode {
  /** The latest beat that this receiver knows of. A receiver that also gets relayed beats gives its state and time. */
  readonly latestBeat:
    | (Pick<Beat, 'incarnation' | 'seq'> & { readonly state?: Beat['state']; readonly lastBeatUnixMs?: number })
    | undefined;
  readonly agreed: Member | undefined;
}

/** A beat that follows another within this share of the interval is a copy: its sender writes to every coordinator. */
const COPY_SHARE = 0.3;

export function fullBeat(small: SmallBeat, known: KnownNode, now: { ms: number; unixMs: number }): Beat {
  const { nodeId, intervalMs, state, cpu, memory, errorRate, checks } = small;
  const { latestBeat, agreed } = known;
  const incarnation = small.incarnation ?? incarnationOf(known, now.unixMs);
  const receivedSeq = latestBeat?.incarnation === incarnation ? latestBeat.seq : 0;
  const agreedSeq = agreed?.record.incarnation === incarnation ? agreed.seq : 0;
  const ageMs = now.unixMs - (latestBeat?.lastBeatUnixMs ?? -Infinity);
  const isCopy = receivedSeq > 0 && latestBeat?.state === state && ageMs >= 0 && ageMs < intervalMs * COPY_SHARE;
  return {
    v: 1,
    nodeId,
    incarnation,
    seq: isCopy ? receivedSeq : Math.max(receivedSeq, agreedSeq) + 1,
    sentMonoMs: now.ms,
    sentUnixMs: now.unixMs,
    intervalMs,
    state,
    ...profileOf(small),
    mainLagMs: 0,
    vitals: {
      cpuProcess: cpu ?? 0,
      cpuHost: 0,
      memory: memory ?? 0,
      eventLoopDelayMs: 0,
      errorRate: errorRate ?? 0,
      checks,
      unmeasured: {
        cpu: cpu === undefined,
        memory: memory === undefined,
        eventLoop: true,
        errors: errorRate === undefined,
      },
    },
  };
}

/** Keeps the known incarnation, unless that one has left, had a probe port or was a checked member. */
function incarnationOf({ latestBeat, agreed }: KnownNode, nowUnixMs: number): number {
  const record = agreed?.record;
  const latest = Math.max(latestBeat?.incarnation ?? 0, record?.incarnation ?? 0);
  const isOver =
    record?.incarnation === latest &&
    (record.status === 'LEFT' || record.probeUrl !== null || record.checked !== undefined);
  return latest === 0 || isOver ? incarnationAfter(latest, nowUnixMs) : latest;
}
