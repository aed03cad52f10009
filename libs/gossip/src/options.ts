/** Settings of one member, and the times that follow from them and from the size of the cluster. */
import type { Address, News } from './message.js';

export interface GossipOptions {
  readonly name: string;
  /** Where others reach us. */
  readonly address: Address;
  readonly meta: Uint8Array;
  /** Higher than that of an earlier process of this name, or its end is held against us until we object. */
  readonly incarnation: number;
  /** A number in [0, 1), drawn anew on each call. The only chance that the core knows. */
  readonly random: () => number;
  /** What a piece of news takes in a packet. Bytes. */
  readonly sizeOf: (news: News) => number;

  /** Members told in one round. Count. */
  readonly fanout?: number;
  /** Between two rounds while there is news. */
  readonly gossipIntervalMs?: number;
  /** Between two probes. */
  readonly probeIntervalMs?: number;
  /** Every member is probed once within this time, if that takes no more than 20 probes a second; null: one each interval. */
  readonly probeRoundMs?: number | null;
  /** Until others are asked to probe as well. */
  readonly probeTimeoutMs?: number;
  /** Until a probe without any answer is a suspicion. */
  readonly probeDeadlineMs?: number;
  /** Others that are asked to probe. Count. */
  readonly helpers?: number;
  /** Shortest suspicion, in probe intervals for each power of ten of members. */
  readonly suspicionMult?: number;
  /** Longest suspicion, as a multiple of the shortest. */
  readonly suspicionMaxMult?: number;
  /** A member that did not answer for so long is dead, whoever confirms it; null: by the two settings above. */
  readonly silenceMs?: number | null;
  /** Longest suspicion at a member that hears nobody at all, and may be the one at fault; 0 is plain Lifeguard. */
  readonly deafWaitMs?: number;
  /** How often a piece of news is sent on, for each power of ten of members. */
  readonly retransmitMult?: number;
  /** Between two exchanges of all that is known; longer past 32 members. */
  readonly exchangeIntervalMs?: number;
  /** Between two attempts to reach somebody who is lost. */
  readonly reconnectIntervalMs?: number;
  /** After which members that failed, or left, are forgotten. */
  readonly forgetMs?: number;
  /** Between the three messages of a member that leaves. */
  readonly farewellStepMs?: number;
  /** Of one packet, without its envelope. */
  readonly packetBytesMax?: number;
  /** Further ones are refused. Count. */
  readonly membersMax?: number;
}

export type Settings = Required<GossipOptions>;

export function settingsOf(options: GossipOptions): Settings {
  return {
    fanout: 3,
    gossipIntervalMs: 200,
    probeIntervalMs: 1000,
    probeRoundMs: null,
    probeTimeoutMs: 500,
    probeDeadlineMs: 1000,
    helpers: 3,
    suspicionMult: 4,
    suspicionMaxMult: 6,
    silenceMs: null,
    deafWaitMs: 120_000,
    retransmitMult: 4,
    exchangeIntervalMs: 30_000,
    reconnectIntervalMs: 30_000,
    forgetMs: 24 * 3_600_000,
    farewellStepMs: 200,
    packetBytesMax: 1300,
    membersMax: 20_000,
    ...options,
  };
}

/** Probes faster than this help nobody. */
const PROBE_EVERY_MS_MIN = 50;
/** Members up to which everything is exchanged at the interval that was set. */
const EXCHANGE_FULL_RATE = 32;
const QUIET_FULL_RATE = 16;

const powersOfTen = (members: number): number => Math.max(1, Math.log10(Math.max(1, members)));

/** Between two probes of a member that knows `others`. Milliseconds. */
export function probeEveryMs({ probeIntervalMs, probeRoundMs }: Settings, others: number): number {
  if (probeRoundMs === null) return probeIntervalMs;
  return Math.max(PROBE_EVERY_MS_MIN, probeRoundMs / Math.max(1, others));
}

/** Transmissions of one piece of news by one member. Count. */
export const retransmits = ({ retransmitMult, fanout }: Settings, members: number): number =>
  Math.max(fanout, retransmitMult * Math.ceil(Math.log10(members + 1)));

export function exchangeEveryMs({ exchangeIntervalMs }: Settings, members: number): number {
  if (members <= EXCHANGE_FULL_RATE) return exchangeIntervalMs;
  return exchangeIntervalMs * (Math.ceil(Math.log2(members) - Math.log2(EXCHANGE_FULL_RATE)) + 1);
}

/** An exchange grows with the cluster. While nobody comes or goes, it is spaced so that its bytes per second do not. */
export const quietExchangeEveryMs = ({ exchangeIntervalMs }: Settings, members: number): number =>
  (exchangeIntervalMs * members) / QUIET_FULL_RATE;

export interface SuspicionTimes {
  readonly minMs: number;
  readonly maxMs: number;
  /** Independent confirmations that make it as short as it gets. */
  readonly confirmations: number;
}

/** Lifeguard: a suspicion that nobody confirms lasts long, one that others share ends soon. */
export function suspicionTimes(settings: Settings, members: number): SuspicionTimes {
  const { suspicionMult, suspicionMaxMult, probeIntervalMs } = settings;
  const minMs = suspicionMult * powersOfTen(members) * probeIntervalMs;
  const wanted = Math.max(0, suspicionMult - 2);
  // Without enough others to confirm it, waiting for them would only be slow.
  if (members - 2 < wanted || wanted === 0) return { minMs, maxMs: minMs, confirmations: 0 };
  return { minMs, maxMs: suspicionMaxMult * minMs, confirmations: wanted };
}

/** Long enough for a member that lives to hear of it, and to object. */
export const objectionMs = ({ probeIntervalMs }: Settings, members: number): number =>
  powersOfTen(members) * probeIntervalMs;
