/**
 * Decides which records of closed problems a coordinator keeps. A record is the whole problem with its charts. It lies
 * on each coordinator's own disk, because thirty days of them would swell the Raft log and its snapshots.
 */
import type { Problem } from '@muster/contracts';
import { isPage } from '../severity/severity.js';
import { KEPT_MS } from './past-problems.js';
import type { Erasure } from './problem-state.js';

export const RECORD_LIMITS = { countMax: 5000, bytesMax: 100_000_000 };

export interface RecordSummary {
  readonly closedAtUnixMs: number;
  readonly hasPaged: boolean;
  readonly bytes: number;
}

/** Only a problem that was critical can have improved. */
export const hasPaged = ({ severity, timeline = [] }: Pick<Problem, 'severity' | 'timeline'>): boolean =>
  isPage(severity) || timeline.some(({ kind }) => kind === 'improved');

export const isRecordExpired = ({ closedAtUnixMs = 0 }: Pick<Problem, 'closedAtUnixMs'>, nowUnixMs: number): boolean =>
  nowUnixMs - closedAtUnixMs > KEPT_MS;

/** Lists the expired records, and those beyond the limits. Warnings give way first, and then the oldest. */
export function listSurplusRecords<T extends RecordSummary>(
  records: readonly T[],
  nowUnixMs: number,
  { countMax, bytesMax } = RECORD_LIMITS,
): T[] {
  const ranked = records
    .filter((record) => !isRecordExpired(record, nowUnixMs))
    .sort((a, b) => Number(b.hasPaged) - Number(a.hasPaged) || b.closedAtUnixMs - a.closedAtUnixMs);
  let totalBytes = 0;
  return [
    ...records.filter((record) => isRecordExpired(record, nowUnixMs)),
    ...ranked.filter(({ bytes }, index) => (totalBytes += bytes) > bytesMax || index >= countMax),
  ];
}

export const isErased = ({ key, closedAtUnixMs = Infinity }: Problem, erasures: readonly Erasure[]): boolean =>
  erasures.some((erasure) => (erasure.key ?? key) === key && closedAtUnixMs <= erasure.atUnixMs);
