/** This file holds the numbers that decide which differences the charts point out. */

/**
 * These thresholds decide when the performance page marks a new version as worse. They never send a message.
 * - `times`: a version is slower only if its median duration has grown by this factor. Medians are used because cold
 *   starts do not move them. The factor exceeds the width of a histogram bucket, which is a factor of 1.4.
 * - `moreMs`: the median must also have grown by this time.
 * - `count`: each median must come from at least this many requests.
 * - `failed`: a version fails more only if it has at least this many failures.
 * - `failedTimes`: its share of failures must also be this multiple of the old version's share.
 * - `failedShare`: its share of failures must also reach this value.
 * - `aroundMs`: only figures within this time of the rollout are compared, so that a later incident is not
 *   attributed to the version.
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
