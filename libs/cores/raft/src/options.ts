/** Settings of one member. Times are in ticks, whose length the driver defines. */
import type { PeerId } from './types.js';

export interface RaftOptions {
  readonly id: PeerId;
  /** Minimum election timeout, at least 5 heartbeats. The actual timeout is random, up to twice this. */
  readonly electionTicks: number;
  /** Ticks between two heartbeats of a leader. Count, >= 1. */
  readonly heartbeatTicks: number;
  /**
   * Ticks between two heartbeats while every member has the whole log. Default: twice `heartbeatTicks`, as far as five
   * heartbeats still fit into `electionTicks`. Followers keep their timeout, so a lost leader is replaced no later.
   */
  readonly idleHeartbeatTicks?: number;
  /** Returns a number in [0, 1). The core's only source of randomness. */
  readonly random: () => number;
  /** Maximum bytes of entries in one append. Default 256 KiB. */
  readonly appendBytesMax?: number;
  /** Maximum number of unacknowledged appends per follower. Default 256. */
  readonly inFlightMax?: number;
  /** Maximum unacknowledged bytes per follower. Default 4 MiB. */
  readonly inFlightBytesMax?: number;
  /** Maximum bytes of uncommitted entries; further proposals are refused. Default 16 MiB. */
  readonly uncommittedBytesMax?: number;
  /** Default 256 KiB. */
  readonly snapshotChunkBytes?: number;
  /** Maximum bytes of committed entries in one `Ready`. Default 1 MiB. */
  readonly applyBytesMax?: number;
  /** Maximum bytes of entries kept before a snapshot. Default 64 MiB. */
  readonly keepBytesMax?: number;
  /** Maximum number of pending reads; further ones are refused. Default 10000. */
  readonly readsMax?: number;
  /**
   * After the leader is reported gone: the maximum delay of the first election (a third of it with three voters), and
   * the minimum delay of a retry. Default electionTicks / 4.
   */
  readonly goneTicksMax?: number;
}

export type Settings = Required<RaftOptions>;

export function settingsOf(options: RaftOptions): Settings {
  const { electionTicks, heartbeatTicks } = options;
  if (!(heartbeatTicks >= 1) || electionTicks < 5 * heartbeatTicks) {
    throw new RangeError(
      `an election after ${electionTicks} ticks with a heartbeat every ${heartbeatTicks}: give an election at least five heartbeats, or a lost one deposes the leader`,
    );
  }
  return {
    idleHeartbeatTicks: Math.min(2 * heartbeatTicks, Math.floor(electionTicks / 5)),
    appendBytesMax: 256 * 1024,
    inFlightMax: 256,
    inFlightBytesMax: 4 * 1024 * 1024,
    uncommittedBytesMax: 16 * 1024 * 1024,
    snapshotChunkBytes: 256 * 1024,
    applyBytesMax: 1024 * 1024,
    keepBytesMax: 64 * 1024 * 1024,
    readsMax: 10_000,
    goneTicksMax: Math.max(1, Math.floor(electionTicks / 4)),
    ...options,
  };
}
