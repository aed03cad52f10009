/** This file continues `policy.ts` with the numbers about durations. That file exports them too. */

// The following numbers decide when work counts as slow, and what is blamed for that.

/**
 * A request, message or job is slow when its duration exceeds the usual duration by two margins. `times` is the
 * required multiple of the usual duration. `moreMs` is the required extra time, which removes nine false alarms in ten
 * on real series of durations. A service chooses the row with its tag `slowdowns`.
 */
export const SLOW_FROM = {
  strict: { times: 2, moreMs: 50 },
  normal: { times: 3, moreMs: 200 },
  lax: { times: 5, moreMs: 1000 },
};
/**
 * Calls that are slower than usual by these margins are not added to the baseline at once. They are added later, and
 * only if no slowdown has followed. The margins are small, because a request may make many calls, so that a small delay
 * in each call makes the request slow.
 */
export const HELD_BACK = { times: 3, moreMs: 5 };
/**
 * Once a slowdown is a problem, the margins in `SLOW_FROM` are multiplied by this share. The slowdown lasts while
 * durations exceed the usual by those smaller margins.
 */
export const SLOW_UNTIL = 0.5;
/** A slowdown has eased once its mean duration has fallen by this factor. A steady one varies by far less. */
export const EASED_TIMES = 3;
/**
 * These values say how much traffic a baseline must have learned before it can show a slowdown. `drastic` is the time
 * needed for a drastic slowdown. `usable` is the time needed for any other slowdown. That time is less than a minute,
 * because the first and last seconds of a minute of traffic are not learned yet.
 */
export const LEARNED_MS = { drastic: 10_000, usable: 45_000 };
/**
 * The first requests of a process are a cold start if they come within `withinMs` and take `meanMs` on average. Loading
 * code and opening connections takes that long, and is done by then.
 */
export const COLD_START = { withinMs: 10_000, meanMs: 200 };
/**
 * A slowdown is drastic when durations exceed the usual by two margins. `times` is the required multiple of the usual
 * duration. `moreMs` is the required extra time.
 */
export const DRASTIC = { times: 10, moreMs: 500 };
/**
 * Slowdowns are detected at three levels: the median, the slowest 10% and the slowest 1%.
 * - `share`: this share of the current requests must be slow.
 * - `usualShare`: a request is slow only above a duration that at most this share of the requests exceeded before, so
 *   that the usual cache misses stay normal.
 * - `learnedMin`: the baseline must hold this many requests.
 * - `lastingMs`: the slowdown must last this long.
 * The last two values are higher for the slowest 10% and 1%, because those durations vary more than the median.
 */
export const LEVELS = [
  { share: 0.5, usualShare: 0.1, learnedMin: 5, lastingMs: 0 },
  { share: 0.1, usualShare: 0.02, learnedMin: 100, lastingMs: 40_000 },
  { share: 0.01, usualShare: 0.002, learnedMin: 2000, lastingMs: 300_000 },
] as const;
/**
 * A route is judged by itself once its baseline has this many requests. A route with fewer requests is judged only
 * together with other routes.
 */
export const ALONE_FROM = 20;
/**
 * These are limits on the number of slow requests. `from` is the number that opens a slowdown. `until` is the number
 * that keeps it open. Fewer slow requests may be just the large requests of one customer.
 */
export const SLOW_COUNT = { from: 10, until: 3 };
/**
 * A slowdown needs slow requests in several intervals, because one burst of requests that are slow together is no
 * slowdown. `ms` is the length of an interval. `count` is the lowest number of intervals with slow requests.
 */
export const SLOW_INTERVALS = { ms: 10_000, count: 3 };
/**
 * Slowness is judged on recent samples of durations. `ms` is the age up to which all samples are used. `samples` is the
 * number of latest samples that a quiet route may keep beyond that age. `quietMs` is the highest age of those samples.
 */
export const SLOW_WINDOW = { ms: 60_000, samples: 12, quietMs: 900_000 };
/**
 * A slowdown ends when no slow request, message or job has been reported for this long, because then nobody
 * is affected any more.
 */
export const SLOW_IDLE_MS = 120_000;
/**
 * A slowdown becomes a problem after it has lasted for one of these times.
 * - `target` applies if a called server is slow. This is the shortest time.
 * - `own` applies if the service itself is slow. It is longer, because bursts and cold starts show there and then pass.
 * - `job` applies to a job, which may simply have more to do for a while.
 * - `batch` applies to a batch in a queue, or to a cache that is filling. Both take longer still.
 * - `lag` applies to a consumer group that falls behind. The lag must show in two of the group's trends, which
 *   are computed every 30 s.
 */
export const SLOW_LASTING_MS = { target: 25_000, own: 40_000, job: 300_000, batch: 900_000, lag: 35_000 };
/** An answer that takes this long counts as useless, because people give up waiting for it. */
export const USELESS_MS = 3000;
/** A slowdown, or a harmless rise of failures, that has lasted this long is accepted as the new usual level. */
export const ACCEPTED_AFTER_MS = 3_600_000;
/** A problem that ends within this time after an acceptance ends as accepted. Its last symptoms have faded by then. */
export const JUST_ACCEPTED_MS = 60_000;
/**
 * What a baseline has learned loses half of its weight in these times, counting only time with traffic.
 * - `durations` is long, so that the usual durations do not follow a creeping slowdown.
 * - `load` is short, so that the usual load follows the time of day.
 * - `rises` applies to earlier rises in the share of failures. It is a week, because such a rise may return every week.
 */
export const HALF_LIFE_MS = { durations: 24 * 3_600_000, load: 600_000, rises: 7 * 24 * 3_600_000 };
/**
 * A load far above the usual is learned with only this weight. A consumer can fall behind without any single message
 * being slow, and that overload must not become the usual load.
 */
export const PEAK_WEIGHT = 0.01;
/**
 * A slowdown is blamed on the event loop if the loop was busy for this share of the added time. A busy event loop reads
 * answers late, so every call looks slow even though its target is not.
 */
export const BUSY_SHARE = 0.75;
/**
 * A thread pool counts as full once a job waits this long for a thread. It is the least delay that makes work slow, and
 * far more than a busy host adds.
 */
export const POOL_FULL_MS = SLOW_FROM.normal.moreMs;
/**
 * A rate or a mean counts as grown once it has risen by this factor, because rates and means over half a minute
 * normally vary by less.
 */
export const GROWN_TIMES = 1.5;
/** Traffic that has grown by this factor is accepted as the explanation of why its target has become slower. */
export const SURGE_TIMES = 3;
/**
 * These values decide whether the number of calls has jumped. `more` is the number of calls that a jump must add
 * besides multiplying them, because a quiet caller can triple its calls by chance. `historyMs` is the past time whose
 * peak the calls are compared with, because a caller with a timer has a peak every minute.
 */
export const JUMP = { more: 30, historyMs: 70_000 };
/**
 * The cause of a slowdown is replaced only by another cause that has held for this long, because the figures are
 * misleading while a slowdown ends.
 */
export const OTHER_CAUSE_MS = 30_000;
/**
 * The figures of this last stretch of time count as current, and earlier ones as usual. It holds several reports of
 * each process, and is short enough to leave out most of the time before a slowdown that has just been detected.
 */
export const CURRENT_FIGURES_MS = 30_000;
/** A consumer group has been falling behind for about this long when its trends first show it. */
export const LAG_UNSEEN_MS = 60_000;
/**
 * A target is blamed for an exhausted connection pool once its calls take this many times as long as usual. A smaller
 * rise may itself come from the queue at the pool.
 */
export const POOL_HOLDER_TIMES = 3;
/**
 * A server counts as fine, although its caller queues for a connection, while its calls take less than this many times
 * as long as usual. The factor is high, because a pool that is fully in use makes each call somewhat slower.
 */
export const SERVER_FINE_BELOW_TIMES = 5;
/** A route may be a long poll only if it usually takes this long, because a quicker answer has waited for no event. */
export const LONG_POLL_FROM_MS = 200;
/**
 * A slow service counts as removed once all its members have been gone for this long. Until then its slowdown stays
 * open, because the members may only be restarting.
 */
export const REMOVED_AFTER_MS = 900_000;

// The following numbers say how durations are collected.

/** An agent sends its histograms in turns, and has sent every changed histogram within this time. */
export const HISTOGRAM_ROUND_MS = 60_000;
/**
 * These values apply to the samples of a service's load.
 * - `heldMs`: a sample waits this long before it is learned, because a slowdown is detected some time after it begins.
 * - `spanMaxMs`: a sample that covers this much time is not learned, because its process was blocked or cut off.
 */
export const LOAD_SAMPLE = { heldMs: 60_000, spanMaxMs: 60_000 };
/**
 * A series that has been unused for this long gives its place to any other, when its service has no place left. Work
 * that is so rare can hardly be judged.
 */
export const SERIES_UNUSED_MS = 900_000;
/**
 * The external hosts of a service are determined again this often while it has no new series. That is seldom, because
 * each review reads all series of the service.
 */
export const HOSTS_REVIEW_MS = 60_000;
