/** Makes the verdict on one cause, either from the traits of its kind or by the judge for that kind. */
import type { Cause } from '../links/cause.js';
import { type CauseKind, getTraits, type KindsFromEvidence } from '../links/traits.js';
import { listMembersWithSymptoms, type Symptom } from '../symptoms/symptom.js';
import { judgeCaller, judgeThreadPool } from './of-callers.js';
import {
  judgeGroup,
  judgeFailedRun,
  judgeJob,
  judgeMissedJob,
  judgeUnheld,
  judgeUnread,
  judgeWatchedKafka,
} from './of-consumers.js';
import { judgeCaught } from './of-hidden.js';
import * as members from './of-members.js';
import { judgeSlowdown } from './of-slowdowns.js';
import * as targets from './of-targets.js';
import { judgeWithheld } from './of-withheld.js';
import * as work from './of-work.js';
import { findRelease } from './releases.js';
import type { CauseVerdict, Judge, JudgingContext } from './verdict.js';

/**
 * A recovering problem keeps its blamed party and its service, group or zone, so that it
 * still reaches the same receivers.
 */
const judgeRecovery: Judge<'recovery'> = ({ problem: { cause, service, group, zone, openedAtUnixMs } }) => ({
  kind: 'back',
  fault: 'recovering',
  suspect: cause,
  service,
  group,
  zone,
  openedAtUnixMs,
});

const JUDGES: { readonly [Kind in KindsFromEvidence<'verdict'>]: Judge<Kind> } = {
  dependency: targets.judgeDependency,
  dropped: targets.judgeDropped,
  brokers: targets.judgeBrokers,
  'virtual-hosts': targets.judgeVirtualHosts,
  dns: targets.judgeStep,
  egress: targets.judgeStep,
  address: targets.judgeWrongAddress,
  restart: targets.judgeRestart,
  messages: targets.judgeCallee,
  callers: targets.judgeCallee,
  unreached: targets.judgeUnreached,
  connection: targets.judgeConnection,
  cycle: targets.judgeCycle,
  'thread-pool': judgeThreadPool,
  caller: judgeCaller,
  zone: members.judgeZone,
  place: members.judgePlace,
  check: members.judgeCheck,
  work: work.judgeWork,
  version: work.judgeVersion,
  client: work.judgeClient,
  rise: work.judgeRise,
  rejected: work.judgeRejection,
  caught: judgeCaught,
  absent: work.judgeAbsence,
  external: work.judgeExternalHosts,
  slow: judgeSlowdown,
  crash: members.judgeCrashes,
  damped: members.judgeDamped,
  stalls: members.judgeStalls,
  lost: members.judgeLost,
  marked: members.judgeMarked,
  back: members.judgeBack,
  'not-ready': members.judgeNotReady,
  weak: members.judgeWeak,
  limit: members.judgeLimit,
  shortage: members.judgeShortage,
  group: judgeGroup,
  unheld: judgeUnheld,
  unread: judgeUnread,
  job: judgeJob,
  run: judgeFailedRun,
  missed: judgeMissedJob,
  kafka: judgeWatchedKafka,
  withheld: judgeWithheld,
  recovery: judgeRecovery,
};

export const judgeCause = (cause: Cause, context: JudgingContext): CauseVerdict => ({
  ...judgeByKind(cause, context),
  release: findRelease(cause, context),
});

function judgeByKind(cause: Cause, context: JudgingContext): CauseVerdict {
  const { verdict } = getTraits(cause);
  if (verdict === 'from-evidence')
    return (JUDGES[cause.kind as keyof typeof JUDGES] as Judge<CauseKind>)(cause, context);
  const symptoms: readonly Symptom[] = cause.symptoms;
  return {
    ...verdict,
    ...('service' in cause && { faultyService: cause.service }),
    members: listMembersWithSymptoms(symptoms.filter((symptom) => 'member' in symptom)),
  };
}
