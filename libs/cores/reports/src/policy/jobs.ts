/** This file holds the numbers that decide when a scheduled job has missed its time, each with its reason. */

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/**
 * A run is missed once it is late by `share` of the pause before it, within the bounds for its kind of schedule. The
 * least time lets every member report several times. A learned schedule gets longer, because it is only an estimate.
 */
export const JOB_LATE = {
  share: 0.25,
  declared: { leastMs: 45_000, mostMs: 15 * MINUTE_MS },
  learned: { leastMs: 5 * MINUTE_MS, mostMs: 2 * HOUR_MS },
};
/**
 * After `runs` good runs, a run hangs once it has taken `times` as long as the longest of them, plus `plusMs`. The sum
 * leaves room for a job that has mostly had nothing to do.
 */
export const JOB_HANGS = { runs: 3, times: 3, plusMs: 15 * MINUTE_MS };
/** A job that stops sooner after its first run has never run regularly. It may have waited for something at the start. */
export const JOB_REGULAR_MS = 40_000;
/**
 * After a longer time without a report of a job, its service or Muster was away. The runs of that time are not held
 * against the job, because the outage is a problem of its own, or because nobody knows whether they took place.
 */
export const JOB_UNSEEN_MS = MINUTE_MS;
/** A run that fell into a restart is no loss worth a message if the next one follows within this time. */
export const JOB_CATCH_UP_MS = HOUR_MS;
/** A job is forgotten after this time without a report, which is longer than the pause of a monthly one. */
export const JOB_KEPT_MS = 35 * DAY_MS;
/** Two starts that are closer are taken for one run, because heartbeats take different times to arrive. */
export const SAME_RUN_MS = 3000;

// The following numbers decide when a schedule counts as learned.

/**
 * Runs that are at most `pauseMs` apart, which is an hour with some jitter, form one stretch. They have a rhythm if most
 * of the last `count` pauses differ from their median by at most `share` of it plus `slackMs`, the time between two
 * reports. The rhythm must have held for `lastedMs`, because a batch on demand has one too.
 */
export const JOB_RHYTHM = { pauseMs: 75 * MINUTE_MS, count: 20, share: 0.25, slackMs: 5000, lastedMs: 30 * MINUTE_MS };
/**
 * A job that pauses for longer is watched for `learnedMs`, so that each weekend has been seen twice. `keptMs` adds a
 * third week. Starts count as the same time of the week within `jitterMs`, also after daylight saving has moved them by
 * `shiftMs`. A job with a period of its own, such as five hours, must have shown that period `pauses` times.
 */
export const JOB_CALENDAR = {
  learnedMs: 14 * DAY_MS,
  keptMs: 22 * DAY_MS,
  jitterMs: 15 * MINUTE_MS,
  shiftMs: HOUR_MS,
  pauses: 4,
};
/** This share of its runs must fit a schedule. The rest may have been started by hand, or lost in an outage. */
export const JOB_FITTING_SHARE = 0.75;

// The following numbers are about programs that are meant to end.

/** A run reports every 5 s from a thread of its own. After this long without a report, it counts as killed. */
export const RUN_SILENT_MS = 25_000;
/** After an outage of its proxy, a run that goes on has had three chances to report within this time. */
export const RUN_RETURN_MS = 16_000;
/**
 * A single failed run waits `beginsMs` for a retry, which Kubernetes starts after 10 s. If one has begun by then, the
 * failure waits for its result, until `endsMs` have passed.
 */
export const RUN_RETRY = { beginsMs: 20_000, endsMs: 15 * MINUTE_MS };
/**
 * A failure can open a problem for this long. After that only the stored problem stands for it, so that a coordinator
 * that has missed the next good run does not page for an old failure when it becomes the leader.
 */
export const RUN_FAILURE_KEPT_MS = 30 * MINUTE_MS;
/** A retry may seem to start this much before the failure that it follows, because reports take time to arrive. */
export const RUN_CLOCK_SLACK_MS = 500;
/** Nothing tells a removed program from one that is no longer started, so its miss ends after this time. */
export const PROGRAM_MISSED_MS = 8 * DAY_MS;
/** A program runs with deployments, and not by a schedule, if `share` of its last `count` runs had a new release. */
export const RELEASE_RUNS = { count: 8, share: 0.5 };
