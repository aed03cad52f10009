/**
 * Parses the agreed reason of a change into a cause. Reasons are stored permanently and compared by programs, so their
 * text stays fixed and is translated for display here.
 */
import type { EvidenceClass } from '@muster/contracts';
import { formatDuration, plain } from '@muster/wording';
import { hasReportedExit, withoutLastWords } from './last-words.js';
import { rewordStored } from './stored-text.js';

export type Cause =
  /** Its process is gone from a host that is up, or has reported its exit. */
  | { readonly kind: 'ended' }
  /** The process exists but does not run. `forMs`: how long its event loop was blocked, if that is the cause. */
  | { readonly kind: 'frozen'; readonly forMs: number | null }
  | { readonly kind: 'silent'; readonly forMs: number }
  /** The process exists, but most of its heartbeats are lost. */
  | { readonly kind: 'lossy' }
  /** Requests do not reach it. */
  | { readonly kind: 'unserved'; readonly text: string }
  | { readonly kind: 'score'; readonly text: string; readonly score: number; readonly symptom: string }
  /** An operator action with who gave it and why: `evicted by ada: sick`. */
  | { readonly kind: 'ordered'; readonly text: string }
  | { readonly kind: 'other'; readonly text: string };

const SECONDS = /(\d+(?:\.\d+)?) s/;
const msIn = (text: string): number => Number(SECONDS.exec(text)?.[1] ?? 0) * 1000;

export function causeOf(agreed: string): Cause {
  const reason = plain(withoutLastWords(agreed));
  if (reason.startsWith('process is gone') || reason.startsWith('its connection broke, and nobody listens'))
    return { kind: 'ended' };
  if (reason.startsWith('process does not run')) return { kind: 'frozen', forMs: null };
  if (reason.startsWith('its main loop has not moved for')) return { kind: 'frozen', forMs: msIn(reason) };
  // A container that crashes takes its address along, so its verdict rests on silence.
  if (/^no (heartbeat|beat) for /.test(reason))
    return hasReportedExit(agreed) ? { kind: 'ended' } : { kind: 'silent', forMs: msIn(reason) };
  if (reason.startsWith('its beats are lost again and again')) return { kind: 'lossy' };
  if (/ cannot connect to \S+: /.test(reason) && !BY_OPERATOR.test(reason)) return { kind: 'unserved', text: reason };
  const score = /^health score (\d+(?:\.\d+)?)(?:: ([^]*))?$/.exec(reason);
  if (score !== null) return { kind: 'score', text: reason, score: Number(score[1]), symptom: score[2] ?? '' };
  return BY_OPERATOR.test(reason) ? { kind: 'ordered', text: reason } : { kind: 'other', text: reason };
}

const FAILED_CHECK = 'it fails the check ';

/** How the detail of the mark `failing` begins. The agreed state has the name of the check nowhere else. */
export const formatFailedCheck = (name: string): string => FAILED_CHECK + name;

export const failedCheckIn = (detail: string): string | undefined =>
  detail.startsWith(FAILED_CHECK) ? detail.slice(FAILED_CHECK.length).split(': ', 1)[0] : undefined;

/** Whether a member is DEGRADED for its failed requests. The text of a check, which may read alike, does not count. */
export function isOfFailedRequests(agreed: string): boolean {
  const cause = causeOf(agreed);
  return /^(?:it (?:failed|answered) \d|\S+ of its operations fail)/.test(
    cause.kind === 'score' ? cause.symptom : agreed,
  );
}

/** Matches the reason of an operator action. */
export const BY_OPERATOR = /^(evicted|drained|cordoned|uncordoned|forgotten) by /;

/** Matches the reason of a member that has LEFT without shutting down. */
export const KILLED_AFTER_STOP = /^killed after it ignored a request to stop$/;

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

/** The reasons for which a line of history has a shorter phrase than `rewordStored`. */
const HAPPENED: ReadonlyArray<readonly [RegExp, string]> = [
  [/^first beat$/, 'a new member'],
  [/^back after LEFT$/, 'started again'],
  [/^back after DOWN$/, 'started again after it was down'],
  [/^restarted without a word/, 'restarted without leaving'],
  [/^answers probes$/, 'responds again'],
  [/^(left|leaving, then (gone|silent.*))$/, 'shut down'],
  [KILLED_AFTER_STOP, 'ignored a request to stop, and was killed'],
];

/** A reason as a line of history: `its process has ended`, `sends heartbeats again`. */
export function formatReason(reason: string): string {
  const cause = causeOf(reason);
  switch (cause.kind) {
    case 'ended':
      return 'its process has ended';
    case 'frozen':
      return cause.forMs === null
        ? 'its process is not responding'
        : `its event loop has been blocked for ${formatDuration(cause.forMs)}`;
    case 'silent':
      return `no heartbeat for ${formatDuration(cause.forMs)}`;
    case 'lossy':
      return 'most of its heartbeats are being lost';
    case 'score':
      return cause.symptom === '' ? `health score ${cause.score}` : rewordStored(cause.symptom);
    case 'ordered':
      return cause.text;
    case 'unserved':
      return rewordStored(cause.text);
    case 'other': {
      const steady = /^(stable for .*|\d+ beats in a row)$/.test(cause.text) ? 'its heartbeats are steady' : undefined;
      return HAPPENED.find(([pattern]) => pattern.test(cause.text))?.[1] ?? steady ?? rewordStored(cause.text);
    }
  }
}
