/**
 * A consumer's state travels in the heartbeat as the check `consumes:GROUP`. While it passes, its detail is `STATE` or
 * `STATE as KAFKA-MEMBER-ID`, which is a wire format and is never shown. While it fails, it has a `verdict`, and the
 * member id travels in a second check, `joined:GROUP`, which passes.
 */
import type { Beat, CheckResult, ConsumerVerdict } from '@muster/contracts';
import { formatVerdict, formatVerdictCause, formatVerdictInCheck, shorten } from '@muster/wording';
import { groupInCheck } from './group-name.js';
import type { ConsumerState } from './inside/consumer-judge.js';

const PREFIX = 'consumes:';
const ID_PREFIX = 'joined:';
const BEFORE_MEMBER_ID = ' as ';
/** An error is shortened to this, so that heartbeats stay small. */
const ERROR_LENGTH_MAX = 128;
const CHECKS_MAX = 32;
/** Ends the name of a check that the leader added. */
const OF_LEADER = ' #0';

export interface ConsumerReport {
  /** See `groupInCheck`. */
  readonly group: string;
  readonly state: string;
  /** Empty unless it is stuck. */
  readonly reason: string;
  /** Absent also if the member has sent only a text. */
  readonly verdict?: ConsumerVerdict;
  readonly memberId: string | null;
}

/** `ordinal` tells apart the consumers of one group in one process, from 1. */
export const checkNameOf = (group: string, ordinal = 1): string =>
  `${PREFIX}${groupInCheck(group)}${ordinal === 1 ? '' : ` #${ordinal}`}`;

export const idCheckNameOf = (checkName: string): string => ID_PREFIX + checkName.slice(PREFIX.length);

/** Whether a check's `group` means this group of Kafka. `prefix`: what Muster's own bus puts before its groups. */
export const isReportedAs = (name: string, group: string, prefix: string): boolean =>
  groupInCheck(name) === group || (name.startsWith(prefix) && groupInCheck(name.slice(prefix.length)) === group);

/** The detail of a stuck consumer is brief: its receiver words the whole sentence from the verdict. */
export function checkOf(now: ConsumerState, memberId: string | null): Omit<CheckResult, 'name'> {
  if (now.state !== 'stuck')
    return { ok: true, detail: memberId === null ? now.state : now.state + BEFORE_MEMBER_ID + memberId };
  const verdict = { ...now.verdict, group: groupInCheck(now.verdict.group) };
  if ('error' in verdict) verdict.error = shorten(verdict.error, ERROR_LENGTH_MAX);
  return { ok: false, detail: formatVerdictCause(verdict), verdict };
}

/** Adds what the brokers show as a failing check, unless the member has found it out itself. */
export function withBlame(beat: Beat, verdict: ConsumerVerdict): Beat {
  const { checks } = beat.vitals;
  if (checks.length >= CHECKS_MAX || checks.some((check) => reportIn(check)?.state === 'stuck')) return beat;
  const blame = {
    name: checkNameOf(verdict.group) + OF_LEADER,
    ok: false,
    detail: formatVerdictInCheck(verdict),
    verdict,
  };
  return { ...beat, vitals: { ...beat.vitals, checks: [...checks, blame] } };
}

/** Null if the check is not an agent's report about a consumer. */
export function reportIn({ name, ok, detail = '', verdict }: CheckResult): ConsumerReport | null {
  if (!name.startsWith(PREFIX) || name.endsWith(OF_LEADER)) return null;
  const group = name.slice(PREFIX.length).replace(/ #\d+$/, '');
  if (!ok) return { group, state: 'stuck', reason: verdict ? formatVerdict(verdict) : detail, verdict, memberId: null };
  const [state = '', ...memberId] = detail.split(BEFORE_MEMBER_ID);
  return { group, state, reason: '', memberId: memberId.join(BEFORE_MEMBER_ID) || null };
}

/** What a member says of each of its consumers. */
export const reportsIn = (checks: readonly CheckResult[]): ConsumerReport[] =>
  checks.flatMap((check) => {
    const report = reportIn(check);
    if (report?.state !== 'stuck') return report ?? [];
    const memberId = checks.find(({ name }) => name === idCheckNameOf(check.name))?.detail ?? '';
    return memberId === '' ? report : { ...report, memberId };
  });
