/**
 * All limits of detection that are not settings, each with its reason.
 *
 * They were chosen together, by the fault matrix of `npm run simulate`: after a change, compare with the results in
 * `benchmarks/results/simulation.md`. An interval is the time between two heartbeats of the node in question.
 */

// ---- Running and receiving: whether this coordinator may judge at all ----

/** Time between two `tick` inputs. Milliseconds. */
export const TICK_MS = 250;
/** A longer gap between two steps means that we did not run: three ticks are missing. Milliseconds. */
export const OWN_PAUSE_MS = 3 * TICK_MS;
/** A partition is blind after this many of our own heartbeats: one may be lost, and the next one late. Intervals. */
export const BLIND_INTERVALS = 2.5;
/** A partition is behind after this time. Nodes that use it are not probed for being late, because we are. Intervals. */
export const BEHIND_INTERVALS = 1.25;
/**
 * After a longer stall of this coordinator, every node gets a full deadline; a shorter one moves deadlines by its
 * length.
 */
export const ABSENCE_INTERVALS = 5;
export const ABSENCE_MS_MIN = 3000;

// ---- Overload: how long this coordinator's own lag may delay verdicts ----

/** While we are behind, a node is probed after this long without a sign of life. Milliseconds. */
export const NO_CONTACT_PROBE_MS = 4000;
/** An agent tests its direct lanes with every sixth heartbeat, so no bus explains a longer silence. Milliseconds. */
export const NO_CONTACT_MS_MAX = 7000;
/** Most members must have been seen this much later than a silent one. Exceeds the probe interval. Milliseconds. */
export const MAJORITY_SEEN_LATER_MS = NO_CONTACT_PROBE_MS + 1000;
/** How many gaps in our observation may excuse one silence. After that, only a gap of `ALWAYS_EXCUSED_MS` does. */
export const EXCUSES_MAX = { probeable: 5, other: 15 };
export const ALWAYS_EXCUSED_MS = 15_000;
/** The bus counts as lagging for `forMs` after a batch of heartbeats that had waited for `fromMs`. */
export const LAGGING = { fromMs: 250, forMs: 10_000 };
/**
 * A backlog is reported after `afterMs` if we were behind for `shareMin` of that time. It ends `overAfterMs` after we
 * were last behind.
 */
export const BACKLOG = { afterMs: 30_000, shareMin: 1 / 3, overAfterMs: 10_000 };

// ---- Entry points: when the silence of a member behind a proxy counts ----

export const ENTRY_POINT = {
  /** It must have worked this long without the member. An agent tries again within 5 s, and an attempt may take 2 s. */
  reconnectMs: 8000,
  /** Proofs that are further apart leave room for an outage. */
  gapMs: 3000,
  /** The silence that counts without any proof, behind an entry point that has never passed a check. */
  uncheckedMs: 60_000,
  checkEveryMs: 1000,
  idleCheckEveryMs: 30_000,
  checksPerTick: 4,
  /** It is forgotten this long after its last member. Exceeds the longest interval of heartbeats. */
  keptMs: 120_000,
  countMax: 1000,
};

// ---- Lost heartbeats: when a node is unsteady, and how it recovers ----

/** The last heartbeats that count. One long outage is silence, which has its own limits, so it counts as two losses. */
export const RECENT_BEATS = 9;
export const OUTAGE_LOSSES_MAX = 2;
/** Recent losses that make a node unsteady, and consecutive heartbeats that make it steady again. Count. */
export const UNSTEADY_LOSSES = 4;
export const STEADY_BEATS = 16;
/** A node with this many losses is lossy. This only serves to find out whether many are, see below. Count. */
export const LOSSY_LOSSES = 2;
/** Losses are widespread, and not one node's fault, once this number of nodes and this share of a zone are lossy. */
export const WIDESPREAD_NODES_MIN = 2;
export const WIDESPREAD_ZONE_SHARE = 0.5;

/**
 * A suspect that lost heartbeats is on probation: it must deliver 1.5 times as many without a gap. With less, a node that
 * is away for as long as it is there would come and go for ever.
 */
export const PROBATION_PER_LOSS = 1.5;
/** Minimum and maximum length of probation: a time, clamped to a range of heartbeats. */
export const PROBATION_LEAST = { ms: 5000, beats: [2, 5] } as const;
export const PROBATION_MOST = { ms: 30_000, beats: [2, 30] } as const;
/** After a suspicion for a lossy path, the next few heartbeats say little. Count. */
export const PROBATION_LOSSY_PATH = 12;
/**
 * Probation ends after this long without a new finding: then single losses, however many, keep nobody out.
 * Milliseconds.
 */
export const PROBATION_MS_MAX = 60_000;

// ---- Results of probes ----

/** Results that are remembered of each node, and needed to say anything. Count. */
export const PROBES_KEPT = 12;
export const PROBES_NEEDED = 9;
/** Older results are discarded. Milliseconds. */
export const PROBES_FRESH_MS = 10_000;
/** With a smaller share of answers, the path to the node is lossy. A path that loses half lets more through. */
export const ANSWERED_SHARE_MIN = 0.25;
/** A lossy path also needs this many heartbeat outages: a node without losses is merely hard to connect to. */
export const LOSSY_PATH_OUTAGES = 2;
/**
 * A silent node that answers again has recovered after this many answers in a row, over this long. Count; milliseconds.
 */
export const RECOVERY_ANSWERS = 3;
export const RECOVERY_MS = 3000;
/** A node that answers probes for this long and sends no heartbeats loses score for that. Milliseconds. */
export const ANSWERS_WITHOUT_BEATS_MS = 2000;
/**
 * The same for a member that was not seen since our start. Its agent has to find us again first, and DNS may keep our
 * old address for 30 s. Milliseconds.
 */
export const FIRST_BEAT_MS = 45_000;

// ---- Judging the evidence ----

/** A main loop that stands still for less is ordinary garbage collection. Milliseconds. */
export const MAIN_LOOP_STALL_MS = 700;
/** Refusals in a row to one observer that prove a crash, if a heartbeat is missing too. Count. */
export const REFUSALS_OF_ONE = 2;
/** Our own probes that must be silent in a row before silence counts early. Count. */
export const OWN_SILENT_PROBES = 2;
/** Older results from witnesses are ignored. Milliseconds. */
export const OPINION_MS_MAX = 5000;
/** Witnesses that must reach a member by gossip, so that one which lies changes nothing. Count. */
export const GOSSIP_WITNESSES_MIN = 2;
/** Longest silence of a member that gossip reaches, in multiples of `failure.timeoutMs`. It limits what liars gain. */
export const GOSSIP_HOLD_TIMEOUTS = 4;
/** How long a suspicion must last before silence is confirmed: nearly an interval, in which a heartbeat may come. */
export const CONFIRM_INTERVALS = 0.75;
export const CONFIRM_MS_MIN = 750;
/** A missing answer is ignored if the prober's own loop was later than this. Milliseconds. */
export const PROBER_LATE_MS_MAX = 250;
/** A missing answer is ignored if we received nothing from this long before our probe until its end. Milliseconds. */
export const DEAF_MS = 250;
/**
 * A closed lane is investigated for this long although heartbeats arrive: they may have been sent before. Milliseconds.
 */
export const CLOSED_LANE_MS = 3000;

// ---- Probes: how often, by whom, how many ----

/** Time from the result of our own probe to the next one. After a refusal, the proof is completed at once. Milliseconds. */
export const PROBE_AFTER_REFUSAL_MS = 100;
export const PROBE_AFTER_SILENCE_MS = 200;
export const PROBE_AFTER_ANSWER_MS = 1000;
/** The same after a probe that was inconclusive because we were stalled. Milliseconds. */
export const PROBE_AFTER_NOTHING_MS = 50;
/** From this round on, probes back off to the longer pauses. */
export const PROBE_HURRY_ROUNDS = 6;
/** Grace period for answers after a round's time limit; shorter than the pause between rounds. Milliseconds. */
export const ANSWERS_LATE_MS = 150;
/** Members that probe beside us: in the first round, and in later ones. Count. */
export const WITNESSES_FIRST = 2;
export const WITNESSES_LATER = 3;
/** With more probes under way, the first one after a closed lane has no witnesses: a proxy may have closed all. Count. */
export const WITNESSES_UP_TO_UNDERWAY = 48;
/** Lanes that are looked at to choose witnesses: the best few are soon found. Count. */
export const WITNESS_LANES_MAX = 32;
/** How long a witness that did not answer counts as silent, and how long it is asked last. Milliseconds. */
export const WITNESS_SILENT_MS = 5000;
export const WITNESS_LAST_MS = 20_000;
/**
 * Probes of late nodes that begin in one window. When thousands are late and answer at once, it is we who are late. Nodes
 * that do not answer take longer than a window anyway. Count; milliseconds.
 */
export const PROBES_PER_WINDOW = 128;
export const PROBE_WINDOW_MS = 250;
/** Probes that are under way: our own, those of all members together, and those of one member. Count. */
export const UNDERWAY_MAX = 128;
export const UNDERWAY_PER_MEMBER_MAX = 16;
/** A probe without any result is given up this long after its limit. Milliseconds. */
export const PROBE_LOST_MS = 2000;
/** First probes of new members that begin at one tick, and the time until a failed one is repeated. Count; milliseconds. */
export const FIRST_PROBES_PER_TICK = 32;
export const FIRST_PROBE_AGAIN_MS = 60_000;

// ---- Investigations: thousands at a time must not block the loop ----

/** Up to this many investigations, all are reviewed each time: it is cheap, and one result may affect another. */
export const REVIEW_ALL_MAX = 32;
/** Beyond that, the delay of a review without new input: per further investigation, and its cap. Milliseconds. */
export const REVIEW_MS_EACH = 0.25;
export const REVIEW_MS_MAX = 1000;
/** Time between two reviews: the minimum, the increase per investigation, and the maximum. Milliseconds. */
export const REVIEWS_APART_MS_MIN = 5;
export const REVIEWS_APART_MS_EACH = 0.05;
export const REVIEWS_APART_MS_MAX = 500;
/** While we are behind with reading, no more than this many are opened that cannot lead to a verdict. Count. */
export const INVESTIGATIONS_BEHIND_MAX = 256;

// ---- Many at once ----

/**
 * Processes of one host die together: the first crash waits for others, at least and at most this long. Milliseconds.
 */
export const CRASH_BATCH_MS_MIN = 40;
export const CRASH_BATCH_MS_MAX = 120;
/** A lane that was closed longer ago does not belong to the same event. Milliseconds. */
export const SAME_EVENT_MS = 500;
/** The fewest silent members that can engage a brake. Count. */
export const SILENT_MANY_MIN = 2;
/** A count of silent members is cached for this long: verdicts come much later than lateness. Milliseconds. */
export const CENSUS_MS = 50;
/** Others must be seen alive for this share of `brakeHoldMs` before a member under a brake is removed. */
export const BRAKE_RESPITE_SHARE = 1 / 6;

// ---- Proposals ----

/**
 * A suspect that was JOINING returns to JOINING after being well this long. It loses no requests by waiting.
 * Milliseconds.
 */
export const STEADY_JOINING_MS = 3000;
/** Wait after the first refusal, doubled by each further one, and the longest. Milliseconds. */
export const REFUSED_MS_MIN = 500;
export const REFUSED_MS_MAX = 8000;
/** Commands in one entry of the log. Count. */
export const COMMANDS_MAX = 500;
/** Time between two searches for members to remove, and for members that only the log knows. Milliseconds. */
export const REAP_EVERY_MS = 10_000;
export const ADOPT_EVERY_MS = 1000;

// ---- Members that were forgotten ----

/** A forgotten member's process rejoins after beating for this long, because a single heartbeat may be an old one. */
export const FORGOTTEN_SEEN_INTERVALS = 2;
/** Longer than any heartbeat stays in transit. Milliseconds. */
export const FORGOTTEN_KEPT_MS = 600_000;

// ---- Two processes with one node id ----

/** Proof needs this many heartbeats of the older process after the newer one's, spread over this time. */
export const DUPLICATE_BEATS_MIN = 3;
export const DUPLICATE_MS_MIN = 2000;
/** How long a duplicate is kept after its last heartbeat, and how often it is reported. Milliseconds. */
export const DUPLICATE_KEPT_MS = 10 * 60_000;
export const DUPLICATE_REPORT_MS = 10 * 60_000;
/** An older process that was not seen for this long may have ended. */
export const DUPLICATE_LIVE_INTERVALS = 5;
export const DUPLICATE_LIVE_MS_MIN = 5000;

// ---- Reports of gateways ----

/** Share of the gateways in service that must report a member before it is held against it. */
export const REPORTING_SHARE = 0.5;

// ---- What is kept and shown ----

/** Gateways that are named as unable to connect to a member. Count. */
export const REPORTS_SHOWN_MAX = 16;
/** Results of probes, points of the φ curve, and verdicts that `why` shows. Count. */
export const PROBES_SHOWN_MAX = 16;
export const PHI_POINTS = 16;
export const VERDICTS_MAX = 4096;
/** An address in a reason, which has 512 characters in all. Characters. */
export const ADDRESS_LENGTH_MAX = 120;

// ---- Whether a member does its job ----

/** The results of a member are kept for this long, in samples at least this far apart. Milliseconds. */
export const RESULTS_KEPT_MS = 30_000;
export const RESULT_SAMPLE_MS = 800;
/** Short windows find a change under load soon, long ones find it with few requests. Milliseconds. */
export const RESULT_WINDOWS_MS = [3000, 10_000, RESULTS_KEPT_MS];
/** Failures in one window that begin an episode, whatever the other members of the service do. */
export const EPISODE_ALONE = { failedMin: 10, shareMin: 0.2 };
/** Fewer suffice if the share is a multiple of that of the other members. */
export const EPISODE_BESIDE_PEERS = { failedMin: 6, shareMin: 0.1, timesPeers: 10 };
/** Results in one window that end an episode. */
export const RECOVERED = { countMin: 20, shareBelow: 0.05 };
/** An episode also ends after this long without a failure: longer than a caller's longest pause. Milliseconds. */
export const EPISODE_QUIET_MS = 40_000;
/** The health score leaves out `forgiven` failures of this window, and adds `assumed` successes. */
export const SCORED_RESULTS = { windowMs: 10_000, forgiven: 2, assumed: 20 };
/**
 * Hysteresis of total failure: it begins at the failure share `from`, and ends below `until`. Both are high,
 * because a member that still serves one of its routes is not down.
 */
export const TOTAL_SHARE = { from: 0.9, until: 0.75 };
/** Own results that confirm a gateway's report, and own successes without a failure that contradict it. Counts. */
export const OWN_RESULTS = { confirmingFailed: 5, contradictingCount: 20 };
/** How long the sums of results by service are used. Milliseconds. */
export const SERVICE_SUMS_MS = 1000;
/**
 * A coordinator that has received fewer heartbeats of a member may lack the evidence for its mark, and keeps it. Count.
 */
export const UNMARK_BEATS = 3;
/** A heartbeat that arrives so soon after a lane was closed may have been sent before. Milliseconds. */
export const BEAT_UNDERWAY_MS = 200;
