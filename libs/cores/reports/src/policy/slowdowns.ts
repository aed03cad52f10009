/** This file holds the numbers about durations, each with its reason. */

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
 * A slowdown ends, and a streak of failures explains nothing more, after this long without slow or failed work, because
 * then nobody is affected any more.
 */
export const IDLE_AFTER_MS = 120_000;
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
/**
 * A slowdown, a harmless rise of failures or a new version that has lasted this long is accepted as usual. By then the
 * traffic has changed too much for a fair comparison with the time before.
 */
export const ACCEPTED_AFTER_MS = 3_600_000;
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
 * A wait counts from this duration on, whether a job waits for a thread or a long poll for an event. It is the least
 * delay that makes work slow, and far more than a busy host adds.
 */
export const NOTICEABLE_MS = SLOW_FROM.normal.moreMs;
/**
 * A rate, a mean, a share or a number of lost members counts as grown once it has risen by this factor, because such
 * figures normally vary by less within half a minute.
 */
export const GROWN_TIMES = 1.5;
/**
 * Traffic or a duration that has changed by this factor is evidence by itself: a surge explains a slowdown, a slow
 * target explains a full pool, and a slowdown has eased. A smaller change may be an effect of the trouble instead of
 * its cause.
 */
export const SURGE_TIMES = 3;
/**
 * These values decide whether the number of calls has jumped. `more` is the number of calls that a jump must add
 * besides multiplying them, because a quiet caller can triple its calls by chance. `historyMs` is the past time whose
 * peak the calls are compared with, because a caller with a timer has a peak every minute.
 */
export const JUMP = { more: 30, historyMs: 70_000 };
/**
 * A server counts as fine, although its caller queues for a connection, while its calls take less than this many times
 * as long as usual. The factor is high, because a pool that is fully in use makes each call somewhat slower.
 */
export const SERVER_FINE_BELOW_TIMES = 5;
/**
 * A service or series counts as removed once it has been silent for this long, which outlasts a restart of all members.
 * Its slowdown then ends, and another series may take its place.
 */
export const REMOVED_AFTER_MS = 900_000;

// The following numbers say how durations are collected.

/**
 * An agent sends its histograms in turns, and has sent every changed histogram within this time. What is derived from
 * all series of a service is therefore renewed this often.
 */
export const HISTOGRAM_ROUND_MS = 60_000;
/**
 * These values apply to the samples of a service's load.
 * - `heldMs`: a sample waits this long before it is learned, because a slowdown is detected some time after it begins.
 * - `spanMaxMs`: a sample that covers this much time is not learned, because its process was blocked or cut off.
 */
export const LOAD_SAMPLE = { heldMs: 60_000, spanMaxMs: 60_000 };
