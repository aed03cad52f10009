/** Gives each kind of cause its wording. The compiler refuses a kind that has none. */
import type { Cause } from '../links/cause.js';
import type { CauseKind } from '../links/traits.js';
import { wordRecovery } from './affected.js';
import { wordBrokers } from './of-brokers.js';
import { wordCaller, wordThreadPool } from './of-callers.js';
import * as consumers from './of-consumers.js';
import { wordDeadLetters } from './of-dead-letters.js';
import { wordCaught, wordDry } from './of-hidden.js';
import { wordFull } from './of-limits.js';
import * as losses from './of-losses.js';
import { wordMissedJob } from './of-missed-jobs.js';
import { wordFailedRun } from './of-runs.js';
import * as members from './of-members.js';
import * as muster from './of-muster.js';
import * as outcomes from './of-outcomes.js';
import { wordUnheld, wordUnread } from './of-partitions.js';
import * as places from './of-places.js';
import { wordSlowdown } from './of-slowdowns.js';
import * as steps from './of-steps.js';
import * as targets from './of-targets.js';
import { wordWorkOrUnfinished } from './of-unfinished.js';
import { wordWithheld } from './of-withheld.js';
import * as work from './of-work.js';
import { withCalleeRelease, withRelease } from './rollouts.js';
import type { CauseContext, Wording, Words } from './words.js';

const WORDINGS: { readonly [Kind in CauseKind]: Wording<Kind> } = {
  dependency: targets.wordDependency,
  dropped: targets.wordDropped,
  brokers: wordBrokers,
  'virtual-hosts': targets.wordVirtualHosts,
  dns: steps.wordDns,
  egress: steps.wordEgressProxy,
  address: targets.wordWrongAddress,
  unanswered: targets.wordUnanswered,
  restart: targets.wordRestart,
  messages: withCalleeRelease(targets.wordMessages),
  callers: withCalleeRelease(targets.wordCallers),
  'error-answers': withCalleeRelease(targets.wordErrorAnswers),
  unreached: withCalleeRelease(targets.wordUnreached),
  connection: withCalleeRelease(targets.wordConnection),
  cycle: targets.wordCycle,
  'thread-pool': withRelease(wordThreadPool),
  caller: withRelease(wordCaller),
  zone: places.wordZone,
  place: places.wordPlace,
  check: places.wordCheck,
  work: withRelease(wordWorkOrUnfinished),
  version: work.wordVersion,
  client: withRelease(work.wordClient),
  handler: work.wordHandler,
  rise: outcomes.wordRise,
  rejected: withRelease(losses.wordRejection),
  caught: withRelease(wordCaught),
  dry: withRelease(wordDry),
  'dead-letters': withRelease(wordDeadLetters),
  run: wordFailedRun,
  missed: wordMissedJob,
  unused: withRelease(losses.wordUnused),
  absent: losses.wordAbsence,
  external: outcomes.wordExternalHosts,
  slow: wordSlowdown,
  crash: members.wordCrashes,
  damped: members.wordDamped,
  stalls: members.wordStalls,
  lost: members.wordLost,
  marked: members.wordMarked,
  back: members.wordBack,
  'not-ready': members.wordNotReady,
  doubled: members.wordDoubled,
  weak: members.wordWeak,
  limit: withRelease(members.wordLimit),
  shortage: members.wordShortage,
  unconsumed: consumers.wordUnconsumed,
  group: consumers.wordGroup,
  unheld: wordUnheld,
  unread: withRelease(wordUnread),
  job: consumers.wordJob,
  withheld: wordWithheld,
  bus: muster.wordBus,
  kafka: muster.wordWatchedKafka,
  backlog: muster.wordBacklog,
  'entry-point': muster.wordEntryPoint,
  full: wordFull,
  unwatched: muster.wordUnwatched,
  recovery: wordRecovery,
};

export const wordCause = (cause: Cause, context: CauseContext): Words =>
  (WORDINGS[cause.kind] as Wording<CauseKind>)(cause, context);
