/** This file holds the numbers that decide when good work counts as lost, each with its reason. */

/**
 * These values decide when the steady traffic of a service has stopped.
 * - `historyMs`: traffic counts as steady once it has lasted this long, which is longer than a load test.
 * - `nearMs`: the time of day at which the traffic usually ends may vary by this much.
 */
export const STEADY = { historyMs: 3 * 3_600_000, nearMs: 1_800_000 };
/** The rate of real traffic drifts by about this share within a minute, beyond the variation of random arrivals. */
export const TRAFFIC_DRIFT = 0.03;
/**
 * The latest rate of a series rests on at least `leastMs` and `count` requests, which give it within a tenth. Beyond those, it
 * fades with the half-life `halfLifeMs`, so that it follows a burst. The rate between bursts takes at least
 * `doublingMs` to double, which is faster than any morning.
 */
export const LATELY = { count: 100, leastMs: 15_000, halfLifeMs: 30_000, doublingMs: 2_400_000 };
/**
 * These values decide whether redirects, refusals or error replies have replaced good work.
 * - `familiarShare`: this large a loss is needed if such answers have not even doubled, because their usual share drifts.
 * - `evidence`: this log-likelihood ratio decides between replaced work and additional requests. It is lower than
 *   `UNLIKELY`, because it is computed only after the rejections have risen beyond chance. Below twice this ratio, a
 *   loss that leaves some good work is doubtful.
 * - `onsetFrom`: this ratio moves the onset to a later rise. It is low, because a mistake only delays the verdict.
 * - `retriesMax`: clients that try again multiply each lost request by up to this factor.
 * - `reports`: a part must be lost in this many steps. Members report in turns, so one step may lack some of them.
 * - `sameRate`: rejections whose rate stays within this share are still those of the same additional requests.
 * - `heldMs`: rejections that have not grown beyond chance within this time are usual.
 */
export const REPLACED = {
  familiarShare: 0.2,
  evidence: 4,
  onsetFrom: 6,
  retriesMax: 5,
  reports: 3,
  sameRate: 0.2,
  heldMs: 1_800_000,
};
/**
 * These values decide when more clients lose than chance explains. They were tuned on real access logs.
 * - `evidence`: this log-likelihood ratio is needed, with up to `usualMax` usual losers in a day. Chance then reaches it
 *   less than once a day.
 * - `more`: the test looks for this many more new losers in each piece of work, which is a small loss on a quiet route.
 * - `timesMax`: one loser counts as this many times as likely in a loss at most, because rare errors come in clusters.
 * - `servedMs`: members count the clients that they have served within about this time.
 */
export const CLIENTS = { evidence: 8, usualMax: 200, more: 0.03, timesMax: 50, servedMs: 900_000 };
/**
 * These values decide whether a series has lost clearly more since an onset than in its own history.
 * - `historyFrom`: the two must differ by this log-likelihood ratio, so that a lucky start is not taken for the usual.
 *   Fifteen good pieces reach it against a third. Each failure among them adds one to it.
 * - `leastShare`: a share of few pieces varies, so it must exceed this one by the ratio `leastFrom`. Ten lost pieces do
 *   that among 72, and twenty among 200. A loss then stays widespread down to this share.
 * - `retries`: where clients are not known, this ratio decides whether failures have replaced successes, or are retries
 *   on top of them. After `msMax` the usual rate has followed the loss, and decides nothing.
 */
export const WIDESPREAD = { historyFrom: 4, leastShare: 0.05, leastFrom: 4, retries: { evidence: 2, msMax: 600_000 } };
/**
 * These values say how the size of a visit is learned.
 * - `sizeMax`, `growthMax`: one period counts as visits of at most this size, and this many times the learned size. A
 *   larger jump is a burst or a campaign, which must not blunt the tests.
 * - `periods`: the size rests on about this many periods.
 * - `assumedPeriods`: this many periods of single requests are assumed at first, because one period proves little.
 */
export const VISITS = { sizeMax: 50, growthMax: 5, periods: 20, assumedPeriods: 2 };
/**
 * A share is roughly known from `least` pieces of work, and well from `count`. Doubt about a loss ends after `ms`, which
 * outlasts a burst of traffic and a visit.
 */
export const PLATEAU = { least: 10, count: 500, ms: 300_000 };
/**
 * These values decide when a route or handler is no longer used, while the rest of its service is.
 * - `company`: the rest must usually have this share of its work or this rate, so that a monitor proves no demand.
 * - `movedMs`: after this time, work that another route has taken over counts as moved for good.
 */
export const UNUSED = { company: { share: 0.1, perMs: 0.001 }, movedMs: 300_000 };
/**
 * These values decide when a service has stopped sending to a topic. The same times apply to a route that is unused.
 * - `periodMs`: input and output are compared in periods of this length, which hold a few reports of every member.
 * - `steadyMs`: records must have flowed for this long. With the start of a process, that takes two minutes.
 * - `sentMin`: a ratio rests on at least this many records once there are so many, because a few give it only by chance.
 * - `timesLongestGap`: the gap must exceed every recent harmless gap by this factor, so that batches raise no alarm.
 * - `dipMs`: input that has fallen together with the records may return for this long. After that it is a quiet time.
 */
export const DRY = {
  periodMs: 14_000,
  steadyMs: 80_000,
  sentMin: 200,
  timesLongestGap: 3,
  dipMs: 1_800_000,
};
/** An outage stays one until its share has fallen to this part of the limit, so that its page does not come and go. */
export const OUTAGE_KEPT = 0.8;
/** Whether other routes have taken over lost work shows after this time, and once this much work is lost. */
export const TAKEOVER = { ms: 10_000, count: 10 };
/**
 * These values decide when the jobs of a queue have waited too long.
 * - `waitMs`: a worker restarts, or is started on demand, within this time.
 * - `timesLongestWait`: the wait must exceed every recent harmless one by this factor, so that batches raise no alarm.
 */
export const QUEUE = { waitMs: 60_000, timesLongestWait: 3 };
