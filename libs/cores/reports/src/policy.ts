/**
 * The numbers by which reports become problems and causes, each with its reason. Rules add only "most" and "more than
 * one". Limits of size stand where they apply, and the frozen guesses for agents that link nothing keep their own.
 * Before you add a number, look for a fact that the agent could report.
 */

// When calls and routes fail

/** With fewer failures, no rule opens a problem or keeps one open. */
export const FAILURES_MIN = 3;
/** Less is needed to keep a problem open than to open it. */
export const MANY_FAILURES = { from: { count: 10, share: 0.2 }, until: { count: FAILURES_MIN, share: 0.1 } };
/** Failures have stopped after this pause, if at their rate so many more would have come. */
export const STOPPED = { leastMs: 3000, missing: 8 };
/** Calls that hang are rarer than errors, so fewer suffice. Agents call none overdue before `afterMs`. */
export const OVERDUE = { count: 5, share: 0.2, afterMs: 5000 };
/** A streak must last, because a restart or one broken connection fails several calls at once. */
export const STREAK = { count: 5, lastingMs: 4000 };
/** With little traffic, a longer time makes up for fewer failures. */
export const QUIET_STREAK = { count: FAILURES_MIN, lastingMs: 20_000 };
/** The latest failure must be this recent. `until` is long, because callers that stop trying prove no recovery. */
export const LAST_FAILURE_MS = { from: 10_000, until: 600_000 };
/** For this long, the window of a caller may hold failures from before a member started. */
export const STARTED_MS = 12_000;
/** One window after a heartbeat was due, its figures say nothing about the present. */
export const REPORT_FRESH_MS = 10_000;
/** Requests in 10 s. Fewer may be the retries of one customer. */
export const REAL_TRAFFIC_MIN = 5;
/** With fewer failures, a failure share is meaningless. */
export const SHARE_FROM_FAILURES = 5;
/** After this time without a call, callers have given up on a service. */
export const CALLED_MS = 120_000;
/** Every system has errors. Up to this share of calls or requests, they say nothing. */
export const ORDINARY_SHARE = 0.1;
/** A member or caller suffers from this share of its work on: one of a few routes or targets fails. */
export const CLEAR_SHARE = 0.25;
/** A member is an outlier if, at its rate, its peers would have had so many times their failures. */
export const OUTLIER_TIMES = 10;

// What explains what

/** Ordinary errors also propagate along calls. Failures below this share of the largest neither explain nor join them. */
export const MINOR_SHARE = 0.2;
/** A streak that has not grown for this long explains nothing. */
export const STREAK_EXPLAINS_MS = 120_000;
/** So many slow calls delay a service's own answers. Fewer are the tail of any latency. */
export const WAITING = { count: 3, share: 0.1 };
/** With so many failures a service confirms its callers, though they would open no problem alone. */
export const SUSPECTED_FROM = 5;
/** Good calls that are assumed of each caller, so that one failure in one call is not the highest share. */
export const PRIOR_CALLS = 5;
/** The mark `failing` outlasts its failures. With fewer unexplained failures than this, it counts as a leftover. */
export const MARK_FAILURES_MIN = 3;
/** For this long, a report may show answers from before a crash as recent. */
export const ANSWERS_AGE_MS = 7000;
/** Failures with one cause are noticed within this time of each other, because clients time out after 30 s. */
export const TOGETHER_MS = 30_000;
/** Two members that fail together are a coincidence, unless they were lost and their host has no others. */
export const TOGETHER_MIN = 3;
/** A host or zone is not the cause if more members than this share fail elsewhere too. */
export const ELSEWHERE_SHARE_MAX = 0.2;
/** Shares of a zone's members: a problem opens above the first, and stays open above the second. */
export const LOST_SHARE = { from: 1 / 2, until: 1 / 5 };
/** Clients reconnect within this time when a single broker restarts. */
export const BUS_AWAY_MS = 5000;

// Crashes

/** Crashes alone blame a dependency for this long. Then its callers must confirm it. */
export const CRASH_RECENT_MS = 60_000;
/** A supervisor restarts a process within this time. One that stays down is no longer the fault of its dependency. */
export const RESTART_MS = 15_000;
/** Longer than the five minutes that Kubernetes waits at most before a restart. */
export const CRASH_SERIES_GAP_MS = 360_000;
/** Two crashes may be a coincidence. */
export const LOOP_FROM = 3;
/** Supervisors double their restart delay, so a crash loop is over only after a longer time without a crash. */
export const LOOP_OVER_AFTER = { leastMs: 60_000, timesGap: 2.5 };
/** One collection may count garbage that the next one frees. */
export const NEAR_MS = 2000;
/** A full collection may free just enough to end a warning, shortly before the heap is full. */
export const WARNING_MS = 60_000;
/** From this share of its memory on, a process may reach the limit before its next heartbeat. */
export const MEMORY_FULL = 0.95;
/** A member that returns later than this after its failure opens no problem: the failure was reported already, or is too old. */
export const QUICK_RETURN_MS = 10_000;

// Deployments

/** A deployment that is older has nothing to do with a new problem. */
export const RECENT_DEPLOYMENT_MS = 1_800_000;
/** A cold process may fail at first. */
export const WARM_MS = 30_000;
/** A version is compared with the one before for this long. Later, the traffic is no longer the same. */
export const TESTED_MS = 3_600_000;
/** A version that returns after this time is rolled out anew. */
export const VERSION_GONE_MS = 20_000;
/** The steps of one rollout follow each other within this time. */
export const ROLLOUT_GAP_MS = 120_000;
/** The likelihood ratio from which a version is blamed, so at most one good rollout in so many is. */
export const BLAMED_FROM = 100;
/** Failures of a burst are not independent, so one interval multiplies the ratio by 2.5 at most. */
export const GAIN_MAX = Math.log(2.5);
/** The log-likelihood ratio from which a blamed version counts as well again (CUSUM). */
export const RECOVERED_FROM = 12;

// The life of a problem

/** Heartbeats of caller and target come at different times, so the cause may show a little after its symptom. */
export const SETTLING_MS = 3000;
/** A suspect has no verdict yet, and a busy machine makes many of them. */
export const SUSPECT_MS = 8000;
/** Symptoms may outlast their cause by twice the window of the figures. */
export const RECOVERY_MS = 20_000;
/** A failure this recent is of the latest heartbeat, and so no leftover. */
export const STILL_FAILING_MS = 1500;
/** Longer than the mark `failing` lasts after the last failure. */
export const MARK_LASTS_MS = 60_000;
/**
 * A group that stands still is `flowing` until it has been watched for long enough. It has moved if its oldest record
 * is younger than this, and it has been watched for longer.
 */
export const PROOF_MS = 15_000;
/** The figures cover 10 s, so they go on rising after the first message though nothing gets worse. */
export const RISING_MS = { from: 15_000, until: 20_000 };
/** Trouble that comes and goes waits up to so many times `closeAfterMs`. */
export const CALM_TIMES_MAX = 20;
/** The figures of a new incident grow for this long. Only crashes, causes and a higher severity are notified sooner. */
export const UNFOLDING_MS = 60_000;
/** A problem is sent again when so many times as many members are down. Factors keep a spreading fault to few messages. */
export const DOWN_TIMES = 1.5;
/** The same for members that only fail. */
export const MEMBER_TIMES = 2;
/** The same for the share of failed requests, which must also grow by more than it varies. */
export const WORSE_SHARE = { times: 2, more: 0.25 };
