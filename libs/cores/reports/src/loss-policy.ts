/** This file holds the numbers that decide when good work counts as lost, each with its reason. */

/** The rate of a series is known once it has been watched for this long, which covers several reports of each member. */
export const RATE_KNOWN_MS = 30_000;
/**
 * These values decide when the successes of a route, or all requests of a service, have vanished.
 * - `share`: the current rate must be below this share of the usual rate.
 * - `successesMs`: successes must be missing for this long.
 * - `trafficMs`: all requests must be missing for this long. Both times are longer than it takes to renew a token or
 *   to reload a proxy.
 * - `replacedWithinMs`: refusals count as having replaced the successes only if they begin within this time.
 */
export const VANISHED = { share: 0.25, successesMs: 15_000, trafficMs: 20_000, replacedWithinMs: 120_000 };
/**
 * These values decide when the steady traffic of a service has stopped.
 * - `historyMs`: traffic counts as steady once it has lasted this long, which is longer than a load test.
 * - `nearMs`: the time of day at which the traffic usually ends may vary by this much.
 * - `share`: traffic counts as absent below this share of its usual rate. The limit is above zero, because monitors
 *   inside the cluster still send that much when nothing comes from outside.
 */
export const STEADY = { historyMs: 3 * 3_600_000, nearMs: 1_800_000, share: 0.1 };
/** The rate of real traffic drifts by about this share within a minute, beyond the variation of random arrivals. */
export const TRAFFIC_DRIFT = 0.03;
/**
 * The latest rate of a series rests on at least `leastMs` and `count` requests, which give it within a tenth. Beyond those, it
 * fades with the half-life `halfLifeMs`, so that it follows a burst. The rate between bursts takes at least
 * `doublingMs` to double, which is faster than any morning.
 */
export const LATELY = { count: 100, leastMs: 15_000, halfLifeMs: 30_000, doublingMs: 2_400_000 };
/**
 * These values decide when redirects, refusals or error replies have replaced good work.
 * - `count`: fewer may be the mistakes of a few users.
 * - `share`: a smaller loss cannot be told from the drift of the traffic.
 * - `familiarShare`: this larger loss is needed if such answers have not even doubled, because their usual share drifts.
 * - `partMs`: the loss of a part must last this long. One of nearly all work must last `VANISHED.successesMs`.
 * - `doubtfulMs`: a loss below `familiarShare`, and any part of a whole service, must last this long. A short dip in
 *   the traffic beside a scanner looks the same.
 * - `evidence`: this log-likelihood ratio decides between replaced work and additional requests. It is lower than
 *   `UNLIKELY`, because it is computed only after the rejections have risen beyond chance.
 * - `certainFrom`: below this ratio a loss that leaves some good work is doubtful, and so only a warning.
 * - `onsetFrom`: this ratio moves the onset to a later rise. It is low, because a mistake only delays the verdict.
 * - `retriesMax`: clients that try again multiply each lost request by up to this factor.
 * - `additionalMs`: rejections of additional requests are learned as usual after this time, which outlasts a burst.
 * - `reports`: a part must be lost in this many steps. Members report in turns, so one step may lack some of them.
 * - `sameRate`: rejections whose rate stays within this share are still those of the same additional requests.
 * - `latestMs`: the present share is measured over this time, which evens out the turns in which members report.
 * - `heldMs`: rejections that have not grown beyond chance within this time are usual.
 */
export const REPLACED = {
  count: 20,
  share: 0.08,
  familiarShare: 0.2,
  partMs: 30_000,
  doubtfulMs: 55_000,
  evidence: 4,
  certainFrom: 8,
  onsetFrom: 6,
  retriesMax: 5,
  additionalMs: 300_000,
  reports: 3,
  sameRate: 0.2,
  latestMs: 30_000,
  heldMs: 1_800_000,
};
/**
 * These values decide when a route or handler is no longer used, while the rest of its service is.
 * - `company`: the rest must usually have this share of its work or this rate, so that a monitor proves no demand.
 * - `lastingMs`: the gap must last this long. Any other trouble that has stopped the demand shows sooner.
 * - `longestMs`: a gap that has proved nothing within this time is a quiet time.
 * - `movedMs`: after this time, work that another route has taken over counts as moved for good.
 */
export const UNUSED = {
  company: { share: 0.1, perMs: 0.001 },
  lastingMs: 75_000,
  longestMs: 300_000,
  movedMs: 300_000,
};
/**
 * These values decide when a service has stopped sending to a topic. The same times apply to a route that is unused.
 * - `periodMs`: input and output are compared in periods of this length, which hold a few reports of every member.
 * - `steadyMs`: records must have flowed for this long. With the start of a process, that takes two minutes.
 * - `sentMin`: a ratio rests on at least this many records once there are so many, because a few give it only by chance.
 * - `lastingMs`: the records must be missing for this long, which is longer than a rebalance or a rolling restart.
 * - `timesLongestGap`: the gap must exceed every recent harmless gap by this factor, so that batches raise no alarm.
 * - `dipMs`: input that has fallen together with the records may return for this long. After that it is a quiet time.
 */
export const DRY = {
  periodMs: 14_000,
  steadyMs: 80_000,
  sentMin: 200,
  lastingMs: 42_000,
  timesLongestGap: 3,
  dipMs: 1_800_000,
};
/** An outage stays one until its share has fallen to this part of the limit, so that its page does not come and go. */
export const OUTAGE_KEPT = 0.8;
/** A share of rejections is roughly known from `least` pieces of work, and well from `most`. */
export const SHARE_COUNT = { least: 10, most: 500 };
/** Whether other routes have taken over lost work shows after this time, and once this much work is lost. */
export const TAKEOVER = { ms: 10_000, count: 10 };
/** A loss is not reported while none of its work has been rejected for this long, as at night. */
export const DORMANT_MS = 600_000;
