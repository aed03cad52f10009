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
/** Fewer requests may be the retries of one customer, and a share of them means nothing. */
export const HANDFUL = 5;
/** Every system has errors. Below this share of calls or requests they say nothing, and from it on users suffer. */
export const ORDINARY_SHARE = 0.1;
/** A member or caller suffers from this share of its work on: one of a few routes or targets fails. */
export const CLEAR_SHARE = 0.25;
/** A member is an outlier if, at its rate, its peers would have had so many times their failures. */
export const OUTLIER_TIMES = 10;

// The usual outcome

/** The log-likelihood ratio from which a count is no chance. Each route is judged every second, so it is high. */
export const UNLIKELY = 16;
/** The same for a change of the share of failures. It opens no problem by itself, so it needs less. */
export const SHARE_CHANGED_FROM = 12;
/** A share of failures is measured over at least this much time and work. One client's retries fill one or two. */
export const PERIOD = { ms: 30_000, count: 50 };
/**
 * A period is high at so many times the usual share, and so much more. Chronic failures drift by the hour, so it takes
 * `harmlessTimes` below `ORDINARY_SHARE`. A rise takes so many high periods of the last.
 */
export const RISE = { times: 2, harmlessTimes: 3, more: 0.02, from: 8, until: 3, of: 10 };
/**
 * One client that retries makes no more failures than this in a window, and is no large part of a route with more
 * successes. A quiet route's rate takes time to show. Clients give up within `lastingMs`.
 */
export const RETRIES = { countMax: 20, historyMs: 60_000, lastingMs: 180_000 };
/** So many failures are an outage, and never become the usual. */
export const OUTAGE_SHARE = 0.9;
/** Failures from which users suffer are the usual only after a day. Fewer are after `ACCEPTED_AFTER_MS`. */
export const HARM_ACCEPTED_AFTER_MS = 86_400_000;
/**
 * Successes have vanished below this share of their rate. A token is renewed, and a proxy reloads, sooner than
 * `successesMs` and `trafficMs`. Refusals that begin more than `replacedWithinMs` later have not replaced them.
 */
export const VANISHED = { share: 0.25, successesMs: 15_000, trafficMs: 20_000, replacedWithinMs: 120_000 };
/**
 * Traffic is steady once it has lasted longer than a load test, and its daily end varies by `nearMs`.
 * Monitors inside the cluster still make up to `share` of it when nothing comes from outside.
 */
export const STEADY = { historyMs: 3 * 3_600_000, nearMs: 1_800_000, share: 0.1 };
/** No code names so many hosts for one purpose. It is also the most that an agent reports for one route. */
export const EXTERNAL_HOSTS_MIN = 8;

// What explains what

/** Ordinary errors also propagate along calls. Failures below this share of the largest neither explain nor join them. */
export const MINOR_SHARE = 0.2;
/** A streak that has not grown for this long explains nothing. */
export const STREAK_EXPLAINS_MS = 120_000;
/** For this long, a report may show answers from before a crash as recent. */
export const ANSWERS_AGE_MS = 7000;
/** Failures with one cause are noticed within this time of each other, because clients time out after 30 s. */
export const TOGETHER_MS = 30_000;
/** Two agents count the same requests in windows that lie up to 2 s apart. */
export const SAME_COUNT_SHARE = 0.2;
/** A learned name of a service outlasts a night without calls. Learning visits all members, so it is not done at each tick. */
export const NAMES = { keptMs: 86_400_000, everyMs: 5000 };
/** Two members that fail together are a coincidence, unless they were lost and their host has no others. */
export const TOGETHER_MIN = 3;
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
/** Trouble that shows within this time after a start began with it: traffic comes late, and calls wait before they fail. */
export const SINCE_START_MS = 120_000;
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
/** The log-likelihood ratio from which failures began before a rollout. It only withholds a blame, so it is low. */
export const BEGAN_EARLIER_FROM = 5;
/** The log-likelihood ratio from which a blamed version counts as well again (CUSUM). */
export const RECOVERED_FROM = 12;

// The life of a problem

/** Heartbeats of caller and target come at different times, so the cause may show a little after its symptom. */
export const SETTLING_MS = 3000;
/** A suspect has no verdict yet, and a busy machine makes many of them. */
export const SUSPECT_MS = 8000;
/** Symptoms may outlast their cause by twice the window of the figures. */
export const RECOVERY_MS = 20_000;
/** Longer than the mark `failing` lasts after the last failure. */
export const MARK_LASTS_MS = 60_000;
/**
 * A group that stands still is `flowing` until it has been watched for long enough. It has moved if its oldest record
 * is younger than this, and it has been watched for longer.
 */
export const PROOF_MS = 15_000;
/** The figures cover 10 s, so they go on rising after the first message though nothing gets worse. */
export const RISING_MS = { from: 15_000, until: 20_000 };
/**
 * Another fault is sent once it has lasted this long. The errors of one fault change as it begins and as it is repaired,
 * and each of them stays in the figures for 10 s.
 */
export const FAULT_LASTS_MS = 15_000;
/** Trouble that has returned so often is known to flap, and whoever acknowledges it then takes its further returns too. */
export const FLAPS_FROM_RETURNS = 2;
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

// Slowdowns

/**
 * Work is slow at so many times the usual and so much more, by the tag `slowdowns` of its service. On real series the
 * absolute floor removes nine false alarms in ten.
 */
export const SLOW_FROM = {
  strict: { times: 2, moreMs: 50 },
  normal: { times: 3, moreMs: 200 },
  lax: { times: 5, moreMs: 1000 },
};
/** Calls add up, so far less delay makes work slow. Such calls are learned only once no slowdown has followed. */
export const HELD_BACK = { times: 3, moreMs: 5 };
/** A slowdown lasts while work is beyond this share of those margins. */
export const SLOW_UNTIL = 0.5;
/** Traffic from which a baseline shows a drastic change, and any. The first and last seconds of a minute are missing. */
export const LEARNED_MS = { drastic: 10_000, usable: 45_000 };
export const DRASTIC = { times: 10, moreMs: 500 };
/**
 * Median and tails. `share` of the work must be slow, where at most `usualShare` took that long before: cache misses
 * stay normal. A tail needs more observations, and varies more.
 */
export const LEVELS = [
  { share: 0.5, usualShare: 0.1, learnedMin: 5, lastingMs: 0 },
  { share: 0.1, usualShare: 0.02, learnedMin: 100, lastingMs: 40_000 },
  { share: 0.01, usualShare: 0.002, learnedMin: 2000, lastingMs: 300_000 },
] as const;
/** With fewer observations, a route counts only together with others. */
export const ALONE_FROM = 20;
/** Fewer may be the large requests of one customer. */
export const SLOW_COUNT = { from: 10, until: 3 };
/** The requests of a burst are slow together, so they must fall into several intervals. */
export const SLOW_INTERVALS = { ms: 10_000, count: 3 };
/** What is judged: a minute, or for a quiet route its last samples. */
export const SLOW_WINDOW = { ms: 60_000, samples: 12, quietMs: 900_000 };
/** Without slow work for this long, nothing suffers. */
export const SLOW_IDLE_MS = 120_000;
/**
 * How long a slowdown lasts before it is a problem. Bursts and cold starts show in the service itself, and pass.
 * A `job` may have more to do for a while. A `batch` in a queue, or a cache that fills, takes longer still.
 * A group's trend is computed every 30 s, and `lag` takes two.
 */
export const SLOW_LASTING_MS = { target: 25_000, own: 40_000, job: 300_000, batch: 900_000, lag: 35_000 };
/** People give up on an answer that takes so long. */
export const USELESS_MS = 3000;
/** After this time a level is the new usual. */
export const ACCEPTED_AFTER_MS = 3_600_000;
/**
 * In time with traffic. Durations must not follow a creeping slowdown, while the load follows the time of day.
 * A rise of failures may return each week.
 */
export const HALF_LIFE_MS = { durations: 24 * 3_600_000, load: 600_000, rises: 7 * 24 * 3_600_000 };
/** A consumer may fall behind with no slow message. So a load far above the usual is learned with this weight. */
export const PEAK_WEIGHT = 0.01;
/** If the event loop is busy for this share of the added time, every call only looks slow. */
export const BUSY_SHARE = 0.75;
/** Rates and means of half a minute vary by less than this factor. */
export const GROWN_TIMES = 1.5;
/** So much more traffic explains a slower target. */
export const SURGE_TIMES = 3;
/** A quiet caller triples by chance, and one with a timer does so every minute. */
export const JUMP = { more: 30, historyMs: 70_000 };
/** As a slowdown ends its figures mislead, so another cause must hold for this long. */
export const OTHER_CAUSE_MS = 30_000;

// Charts

/**
 * What the page points out, with no message. Two versions are compared by their medians, which cold starts leave alone,
 * and only around the rollout, so that a later incident is not the version's. A bucket is a factor of 1.4 wide.
 */
export const NOTABLE = {
  times: 1.5,
  moreMs: 20,
  count: 20,
  failed: 5,
  failedTimes: 3,
  failedShare: 0.01,
  aroundMs: 1_800_000,
};
