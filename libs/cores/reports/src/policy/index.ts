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
/** A member without prompt reports may be this late: OpenTelemetry sends spans every 5 s, and a heartbeat follows. */
export const LATE_REPORT_MS = 6000;
/**
 * Rules draw conclusions only from at least this many requests. Fewer requests may be the retries of one customer, and
 * a share of so few means nothing. Shares that are compared assume as many successes, so that 1 of 1 is not 100%.
 */
export const HANDFUL = 5;

/** With the delay of a closing, this lets a problem close within two minutes of good work, however rare that is. */
export const GOOD_WORK_MS_MAX = 90_000;
/**
 * Users count as harmed once this share of calls or requests fails. A smaller share is no evidence of a fault, because
 * every system has some errors.
 */
export const ORDINARY_SHARE = 0.1;
/**
 * A member, caller or series counts as clearly affected once this share of its work is affected, and such a loss is
 * never silenced as recurring. That is about the share that fails when one of a few routes or targets is broken.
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
/** A test that only confirms other evidence, or only clears a suspect, needs this lower log-likelihood ratio. */
export const CONFIRMS_FROM = 5;
/**
 * A share of failures counts as changed, or a blamed version as healthy again, once the log-likelihood ratio reaches
 * this value. The value is lower than `UNLIKELY`, because such a change opens no problem by itself.
 */
export const SHARE_CHANGED_FROM = 12;
/**
 * A share or a rate is measured on at least this much time and work, which hold several reports of each member and more
 * than one round of a client's retries. The latest such time counts as the present, and the time before it as usual.
 */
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
 * - `refusalsMs`: the errors behind refusals are read at least this far back, which is longer than refusals take to be noticed.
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
 * A count is minor beside another if it has less than this share of it. A minor group of failures neither explains the
 * largest group nor joins its problem, because everyday errors also pass from a service to its callers. A minor
 * difference between two agents' counts means nothing, because their windows lie up to 2 s apart.
 */
export const MINOR_SHARE = 0.2;
/** For this long after a crash, a report may still show calls that were answered before the crash as recent. */
export const ANSWERS_AGE_MS = 7000;
/**
 * Most clients give up on a call after this time. Failures that were noticed within it may therefore share one cause,
 * because one client fails at once while another waits for its timeout.
 */
export const TOGETHER_MS = 30_000;
/**
 * A host name that was learned for a service is kept for `keptMs`, so that the name outlasts a night without calls.
 * Names are learned only once per `everyMs`, because learning visits all members.
 */
export const NAMES = { keptMs: 86_400_000, everyMs: 5000 };
/**
 * From this many on, members that fail together share a cause, and crashes in a row are a loop. Two may be a
 * coincidence, unless they are all the members of a host.
 */
export const PATTERN_FROM = 3;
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

// The following numbers decide when crashes are a problem.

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
 * The start of a process takes effect within this time, because traffic reaches it late and calls wait before they
 * fail. Trouble within it has begun with that start, a further restart belongs to the same rollout, and jobs are
 * declared by then.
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
 * A running process is heard within this time. One that is older at its first heartbeat was only noticed late, and a
 * version that is silent for longer is gone, so that its return is a new rollout.
 */
export const HEARD_WITHIN_MS = 20_000;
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
 * Work does badly from the start of a release if it does so within this time of its first piece. That covers two turns
 * of its histogram. A fault that comes any later may be unrelated.
 */
export const OPENING_MS = 8000;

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
 * An event counts as recent for this long: a failing route, a crash, a warning of a limit, an acceptance, a restart of
 * Muster, or the start of a lag. Its effects show or fade within this time, and a receiver that is briefly away is
 * back.
 */
export const RECENT_MS = 60_000;
/**
 * A consumer group is proven to make progress only if its oldest unconsumed record is younger than this, and the group
 * has been watched for longer than this. The state `flowing` alone is no proof, because a stalled group also has that
 * state until it has been watched for long enough.
 */
export const PROOF_MS = 15_000;
/**
 * The figures of a problem are complete between `from` and `until` after its first notification. They cover 10 s, so
 * before that they keep rising though nothing gets worse. For the same reason a new fault is notified only once it has
 * lasted for `from`, because one failure shows different errors as it begins and as it is repaired.
 */
export const RISING_MS = { from: 15_000, until: 20_000 };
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
/**
 * For this long after a notification, only crashes, new causes and a higher severity are notified again. Other changes
 * wait, because the figures of a new incident keep growing for this long.
 */
export const UNFOLDING_MS = 60_000;
/**
 * A problem is notified again when its failing members or its share of failed requests have grown by the factor
 * `times`, which keeps a spreading fault to a few messages. A share must also have grown by `more`, because it always
 * varies.
 */
export const WORSE = { times: 2, more: 0.25 };

// The following numbers decide which changes a message lists beside a loss of work.

/**
 * A change counts as having come at the same time as a loss if it lies this near to the onset of the loss.
 * - `beforeMs`: a change may take this long to show, because caches and open connections outlast it.
 * - `afterMs`: a change may seem this much later, because it is reported in intervals, and the onset is an estimate.
 * - `watchedMs`: a topic is new only if the service had been watched for this long, which shows its regular topics.
 */
export const AT_ONSET = { beforeMs: 60_000, afterMs: 20_000, watchedMs: 120_000 };

/** What Muster withholds is a problem after this long. That outlasts a start, and the message still goes out within 30 s. */
export const WITHHELD_MS = 18_000;
/** Refused agents may belong to a service that lost its last member within this time of the first refusal, as in a rollout. */
export const JOIN_REFUSED_NEAR_MS = 600_000;
