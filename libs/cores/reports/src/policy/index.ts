/**
 * This file holds the numbers that turn reports into problems and causes, each with its reason. The only
 * thresholds that rules add themselves are "most" and "more than one". Two kinds of number are declared where they
 * apply instead: limits on memory, and the guesses at the call that caused a failure, where the agent has not seen it.
 * Those guesses are no longer changed. Before you add a number, check whether the agent could report a fact that
 * makes the number unnecessary.
 */
export * from './losses.js';
export * from './jobs.js';
export * from './slowdowns.js';

// The following numbers decide when calls and routes count as failing.

/** A rule needs at least this many failures to open a problem or to keep a problem open. */
export const FAILURES_MIN = 3;
/**
 * Failures count as stopped once the pause since the last failure is long enough. `leastMs` is the shortest such pause.
 * `missing` is the number of failures that, at their earlier rate, would have to have happened during the pause.
 */
export const STOPPED = { leastMs: 3000, missing: 8 };
/** An agent reports a call as hanging (overdue) after this time at the earliest. */
export const OVERDUE_MS = 5000;
/**
 * These are limits on the age of the latest failure in a run of consecutive failures. `from` is the highest age at
 * which the run opens a problem. `until` is the highest age at which the run keeps a problem open. That second limit is
 * long, because callers that have stopped trying do not prove that the target has recovered.
 */
export const LAST_FAILURE_MS = { from: 10_000, until: 600_000 };
/**
 * A member counts as just started for this long, because the figures of its callers may still hold failures
 * from before the start.
 */
export const STARTED_MS = 12_000;
/**
 * A member's figures count as stale once its next heartbeat is this late. The figures cover a window of the same
 * length, so by then they say nothing about the present.
 */
export const REPORT_FRESH_MS = 10_000;
/** A member without prompt reports may be this late: OpenTelemetry sends spans every 5 s, and a heartbeat follows. */
export const LATE_REPORT_MS = 6000;
/**
 * Rules draw conclusions only from at least this many requests. Fewer requests may be the retries of one customer, and
 * a share of so few means nothing.
 */
export const HANDFUL = 5;
/**
 * Users count as harmed once this share of calls or requests fails. A smaller share is no evidence of a fault, because
 * every system has some errors.
 */
export const ORDINARY_SHARE = 0.1;
/**
 * A member or caller counts as clearly affected once this share of its requests, messages or calls is affected. That is
 * about the share that fails when one of a few routes or targets is broken.
 */
export const CLEAR_SHARE = 0.25;
/**
 * A member is an outlier if it fails this many times as often as the other members of its service. The test applies the
 * member's rate of failures to the traffic of the other members, and compares the result with their real failures.
 */
export const OUTLIER_TIMES = 10;

// The following numbers decide which share of failures is usual, and which is a rise.

/**
 * A count differs from the usual by more than chance once its log-likelihood ratio reaches this value. The value is
 * high, because every route is tested every second, and a lower value would be reached by chance.
 */
export const UNLIKELY = 16;
/** A test that only confirms other evidence needs this lower log-likelihood ratio. */
export const CONFIRMS_FROM = 5;
/**
 * A share of failures counts as changed once the log-likelihood ratio of the change reaches this value. The value is
 * lower than `UNLIKELY`, because such a change opens no problem by itself.
 */
export const SHARE_CHANGED_FROM = 12;
/** A share is measured on at least this much time and work, so that one round of a client's retries does not give it. */
export const PERIOD = { ms: 30_000, count: 50 };
/**
 * These values say when a share of failures is clearly higher than usual.
 * - `times`: it must be this multiple of the usual share.
 * - `harmlessTimes`: this larger multiple applies below `ORDINARY_SHARE`, because chronic failures drift
 *   from hour to hour.
 * - `more`: it must also exceed the usual share by this amount.
 * - `unseen`: this many failures are added to the learned ones, because a share of little work may be too low by chance.
 */
export const RISE = { times: 2, harmlessTimes: 3, more: 0.02, unseen: 2 };
/**
 * These limits decide whether the failures of a route may be just the retries of one client.
 * - `countMax`: one client causes at most this many failures in 10 s. If the route usually has more successes than this
 *   in 10 s, one client is only a small part of its traffic, and retries are ruled out too.
 * - `historyMs`: the service must have been watched for this long, because the rate of a quiet route takes time to show.
 * - `briefMs`: one round of retries ends within this time.
 * - `lastingMs`: a client gives up within this time.
 */
export const RETRIES = { countMax: 20, historyMs: 60_000, briefMs: 30_000, lastingMs: 180_000 };
/** A share of failures this high is an outage, and is never accepted as usual, however long it lasts. */
export const OUTAGE_SHARE = 0.9;
/**
 * A share of failures that harms users is accepted as usual only after this time, which is a day. A smaller share is
 * accepted after `ACCEPTED_AFTER_MS`.
 */
export const HARM_ACCEPTED_AFTER_MS = 86_400_000;
/**
 * A service that calls at least this many hosts is assumed to take them from its data, as with the webhooks of
 * customers, because no source code names so many hosts for one purpose. This is also the largest number of hosts that
 * an agent reports for one route.
 */
export const EXTERNAL_HOSTS_MIN = 8;

// The following numbers decide when trouble that fails no work is a problem.

/**
 * These values decide when an error that the application catches or logs is a problem.
 * - `learnedMin`: this much work must have been seen before, so that the error is known to be new.
 * - `familiarShare`: an error that usually hits this share is part of ordinary use, as a wrong password is.
 * - `silentMs`: the error of a member stands for this long without a report, because a pause in the work is no repair.
 * - `knownMs`: an error that was a problem stays known for this long, which spans the replacement of its member.
 * - `onTopMs`: an error that hits only additional requests is watched for this long. Then the usual rate is stale.
 * - `refusalsMs`: the errors behind refusals are kept for this long, which is longer than refusals take to be noticed.
 * - `pauseMs`: a pause in the work counts as this long at most, so that a rarely used route keeps what it has learned.
 */
export const CAUGHT = {
  learnedMin: 20,
  familiarShare: 0.01,
  silentMs: 600_000,
  knownMs: 120_000,
  onTopMs: 600_000,
  refusalsMs: 60_000,
  pauseMs: 30_000,
};

// The following numbers decide which symptom explains another.

/**
 * A small group of failures is ignored if it has less than this share of the failures in the largest group. The small
 * group then neither explains the largest group nor joins its problem. The limit is needed because everyday errors also
 * pass from a called service to its callers.
 */
export const MINOR_SHARE = 0.2;
/** This many successes are assumed when the shares of callers are compared, so that 1 failure of 1 call is not 100%. */
export const ASSUMED_SUCCESSES = 5;
/** A streak of failures that has had no new failure for this long is no longer used to explain other symptoms. */
export const STREAK_EXPLAINS_MS = 120_000;
/** For this long after a crash, a report may still show calls that were answered before the crash as recent. */
export const ANSWERS_AGE_MS = 7000;
/** Most clients give up on a call after this time. */
export const CLIENT_TIMEOUT_MS = 30_000;
/**
 * Failures may share one cause if they were noticed within this time of each other. They can be that far apart because
 * one client fails at once while another waits for its timeout.
 */
export const TOGETHER_MS = CLIENT_TIMEOUT_MS;
/** A jump in the number of calls counts as one for this long, because the counts keep rising for some time after it. */
export const ONE_JUMP_MS = 30_000;
/**
 * Two agents' counts of the same requests may differ by this share and still count as equal, because the agents count
 * in windows that lie up to 2 s apart.
 */
export const SAME_COUNT_SHARE = 0.2;
/**
 * A host name that was learned for a service is kept for `keptMs`, so that the name outlasts a night without calls.
 * Names are learned only once per `everyMs`, because learning visits all members.
 */
export const NAMES = { keptMs: 86_400_000, everyMs: 5000 };
/**
 * At least this many members must fail together before something that they share is blamed. Two failing members are
 * taken for a coincidence, unless both are down and their host has no other members.
 */
export const TOGETHER_MIN = 3;
/**
 * These are limits on the share of a zone's members that are lost. A problem for the zone opens when that share exceeds
 * `from`. The problem stays open while that share exceeds `until`.
 */
export const LOST_SHARE = { from: 1 / 2, until: 1 / 5 };
/**
 * The message bus must be unreachable for this long before that is a problem, because clients reconnect within this
 * time when a single broker restarts.
 */
export const BUS_AWAY_MS = 5000;
/** A restart of Muster stays listed for this long, so that a receiver which is briefly away still gets the message. */
export const RESTART_SHOWN_MS = 60_000;

// The following numbers decide when crashes are a problem.

/**
 * For this long after processes have crashed, their crashes alone are enough to blame a dependency. After that, the
 * dependency is blamed only if calls to it fail too.
 */
export const CRASH_RECENT_MS = 60_000;
/**
 * A crashed process that stays down for longer than this is no longer blamed on its dependency, because a supervisor
 * would have restarted the process by then.
 */
export const RESTART_MS = 15_000;
/**
 * Crashes of a node belong to one series if they are less than this far apart. The time is longer than the five minutes
 * that Kubernetes waits at most before a restart.
 */
export const CRASH_SERIES_GAP_MS = 360_000;
/** A series of crashes is a crash loop from this many crashes on, because two crashes may be a coincidence. */
export const LOOP_FROM = 3;
/**
 * A crash loop is over once the time since the last crash has reached two limits. `leastMs` is a fixed limit.
 * `timesGap` is multiplied by the time between the last two crashes. That factor is above 2, because supervisors double
 * their delay before each restart.
 */
export const LOOP_OVER_AFTER = { leastMs: 60_000, timesGap: 2.5 };
/**
 * A process must stay near a limit for this long before that is a symptom, because one garbage collection may count
 * memory that the next collection frees.
 */
export const NEAR_MS = 2000;
/**
 * A warning that a process was near a limit is remembered for this long, to explain a later crash. The warning may be
 * gone by the time of the crash, because a full garbage collection can free just enough memory shortly before.
 */
export const WARNING_MS = 60_000;
/**
 * Memory counts as full from this share of its limit on, because the process may then reach the limit
 * before its next heartbeat.
 */
export const MEMORY_FULL = 0.95;
/**
 * A member's return after a failure opens a problem only if the member returns within this time. If the member returns
 * later, the failure has been reported already, or is too old.
 */
export const QUICK_RETURN_MS = 10_000;

// The following numbers decide what counts as a deployment, and when a new version is blamed.

/** A deployment that is older than this is not considered as the cause of a new problem. */
export const RECENT_DEPLOYMENT_MS = 1_800_000;
/**
 * Trouble that shows within this time after a process has started is assumed to have begun with that start. The delay
 * is allowed because traffic reaches a new process late, and calls wait before they fail.
 */
export const SINCE_START_MS = 120_000;
/** A process counts as warming up for this long after its start, because a cold process may fail at first. */
export const WARM_MS = 30_000;
/**
 * The failures of a warm-up count against a version if the warm process still fails at least this share as often. A cold
 * start falls further, and the share of a steady fault varies so much over a few seconds.
 */
export const STILL_FAILING_SHARE = 0.5;
/**
 * A new version is compared with the previous version for this long after its rollout. After that, the traffic has
 * changed too much for a fair comparison.
 */
export const TESTED_MS = 3_600_000;
/** A process counts as new if its first heartbeat arrives at this age at most. An older one was only noticed late. */
export const NEW_PROCESS_MS = 20_000;
/**
 * A version counts as gone after this time without a heartbeat. If the version returns later, that is a new rollout.
 */
export const VERSION_GONE_MS = 20_000;
/** Restarts belong to the same rollout if each follows the previous restart within this time. */
export const ROLLOUT_GAP_MS = 120_000;
/**
 * A new version is blamed once its failures are this many times as likely for a worse version as for an equally good
 * version. With this likelihood ratio, at most one in this many good rollouts is blamed by mistake.
 */
export const BLAMED_FROM = 100;
/**
 * One interval may multiply the likelihood ratio against a version by at most 2.5, because the failures of one burst
 * are not independent evidence. The constant is the logarithm of that factor.
 */
export const GAIN_MAX = Math.log(2.5);
/**
 * The likelihood ratio against a version never falls below 1 in 20,000, so that a good start cannot hide a fault that
 * begins later. Each of the 1,800 intervals of a test may add that much to it, which adds less than a tenth to the
 * chance of a mistake. The constant is the logarithm of that ratio.
 */
export const EVIDENCE_MIN = Math.log(1 / 20_000);
/**
 * Failures count as having begun before a rollout once the log-likelihood ratio for that reaches this value. The value
 * is low, because its only effect is that the new version is not blamed.
 */
export const BEGAN_EARLIER_FROM = 5;
/**
 * A blamed version counts as healthy again once the log-likelihood ratio for its recovery reaches this value, in a
 * cumulative sum (CUSUM) test.
 */
export const RECOVERED_FROM = 12;

// The following numbers decide when a problem opens, is sent again, and closes.

/**
 * A doubtful cause waits this long for better evidence. The heartbeats of a caller and of its target arrive at
 * different times, so the real cause may show a little later than its symptom.
 */
export const SETTLING_MS = 3000;
/**
 * A member that is only suspected of being down becomes a problem after this time. The wait is needed because the
 * failure detector has not decided yet, and a busy machine causes many false suspicions.
 */
export const SUSPECT_MS = 8000;
/**
 * After the cause of a problem has ended, the remaining symptoms still belong to that problem for this long. Symptoms
 * may outlast their cause by twice the 10 s that the reported figures cover.
 */
export const RECOVERY_MS = 20_000;
/**
 * Failing routes and open problems are remembered for this long. The time is longer than a member keeps the mark
 * `failing` after its last failure, so that the mark can still be explained.
 */
export const MARK_LASTS_MS = 60_000;
/**
 * A consumer group is proven to make progress only if its oldest unconsumed record is younger than this, and the group
 * has been watched for longer than this. The state `flowing` alone is no proof, because a stalled group also has that
 * state until it has been watched for long enough.
 */
export const PROOF_MS = 15_000;
/**
 * The figures of a problem count as complete during a short time after its first notification. `from` is the
 * start of that time, and `until` is its end. The figures cover 10 s, so before that time they keep rising even
 * though nothing gets worse.
 */
export const RISING_MS = { from: 15_000, until: 20_000 };
/**
 * The fault of a problem says what is wrong, such as a full disk. A change of the fault is notified only after the new
 * fault has lasted this long. One failure shows different errors as it begins and as it is repaired, and each error
 * stays in the figures for 10 s.
 */
export const FAULT_LASTS_MS = 15_000;
/**
 * A problem that has returned this many times is known to flap. An acknowledgement that is given after that also covers
 * the further returns of the problem.
 */
export const FLAPS_FROM_RETURNS = 2;
/**
 * A problem that comes and goes must stay away for longer than other problems before it closes. That wait is at most
 * the setting `closeAfterMs` multiplied by this factor.
 */
export const CALM_TIMES_MAX = 20;
/**
 * A warning that returns within this time after it was resolved is a relapse. It is sent again, because the receiver
 * believes that it is over, and from then on it counts as flapping. A warning that returns later may be routine.
 */
export const RELAPSE_MS = 3_600_000;
/** A loss of this share of one series' good work is an outage for its users, so it is never silenced as recurring. */
export const ALWAYS_SENT_SHARE = 0.25;
/**
 * A loss counts as growing once it has risen by this factor within the 10 s that the figures cover. A steady share
 * rarely varies so much, and the figures of an outage that has just begun rise faster.
 */
export const LOSS_GROWS_TIMES = 1.5;
/**
 * For this long after a notification, only crashes, new causes and a higher severity are notified again. Other changes
 * wait, because the figures of a new incident keep growing for this long.
 */
export const UNFOLDING_MS = 60_000;
/**
 * A problem is notified again when the number of members that are down has grown by this factor. Using a factor keeps a
 * spreading fault to a few messages.
 */
export const DOWN_TIMES = 1.5;
/**
 * A problem is notified again when the number of members that fail, but are not down, has grown by this factor. Using a
 * factor keeps a spreading fault to a few messages.
 */
export const MEMBER_TIMES = 2;
/**
 * A problem is notified again when its share of failed requests has grown in two ways. `times` is the factor by which
 * the share must have grown. `more` is the amount by which it must have grown, so that the normal variation of the
 * share sends no message.
 */
export const WORSE_SHARE = { times: 2, more: 0.25 };

// The following numbers decide which changes a message lists beside a loss of work.

/**
 * A change counts as having come at the same time as a loss if it lies this near to the onset of the loss.
 * - `beforeMs`: a change may take this long to show, because caches and open connections outlast it.
 * - `afterMs`: a change may seem this much later, because it is reported in intervals, and the onset is an estimate.
 * - `watchedMs`: a topic is new only if the service had been watched for this long, which shows its regular topics.
 */
export const AT_ONSET = { beforeMs: 60_000, afterMs: 20_000, watchedMs: 120_000 };
