/** The numbers that decide when the backlog of a consumer is worth a warning. */

/** Shorter waits are ordinary after a burst. */
export const LONG_WAIT_MS = 60_000;
/** Fewer records show neither a trend nor a skew, because they may have come together by chance. */
export const RECORDS_MIN = 50;
/** A hot partition has this many times the records of its consumer's other partitions, and the wait of other consumers. */
export const SKEW_TIMES = 3;
/**
 * A backlog must grow for one of these times. While a job fills a topic, it looks like an overload, and only its end tells
 * them apart. A flood gets longer, because it is more likely to be a job than the traffic of users.
 */
export const GROWING_MS = { steady: 180_000, flood: 900_000 };
/** In a flood, records come at least this many times as fast as they are handled. */
export const FLOOD_TIMES = 5;
