/**
 * Routes each heartbeat through the main thread to the bus, and over the direct lanes if that is not confirmed in time.
 *
 * The router does not wait for a stalled main loop, and queues only a few heartbeats for it.
 */
import type { Timer, Timers } from '@muster/base';
import type * as Contracts from '@muster/contracts';
import type { Beat, BeatResult } from '@muster/contracts';
import type { DirectLanes } from '../lane/direct-lanes.js';
import { LaneChangeLog } from './lane-change-log.js';
import { completed, type FromEngine, type MainFacts, TOO_LATE } from './messages.js';

export interface HeartbeatRouterOptions {
  readonly lanes: Pick<DirectLanes, 'send' | 'isOpen' | 'isOpening' | 'fault' | 'lastAckMs'>;
  readonly post: (message: FromEngine) => void;
  readonly note: LaneChangeLog;
  readonly timers: Timers;
  readonly intervalMs: number;
  readonly onSent: () => void;
  readonly onFailed: () => void;
}

/** At most this many heartbeats wait for the main thread's confirmation. */
const UNCONFIRMED_MAX = 3;
/** At most this many heartbeats on the direct lanes are remembered until they are answered. */
const CARRIED_MAX = 16;
/** The bus gets half an interval, kept within these bounds, before the direct lanes send the heartbeat too. */
const CONFIRM_MS_MIN = 50;
const CONFIRM_MS_MAX = 2000;
/** A direct lane that has been idle for this long is tested with a heartbeat. */
const LANE_CHECK_MS = 5000;
/** The limits are repeated here, because loading the contracts would cost the engine's thread memory. */
const HISTOGRAMS_MAX: typeof Contracts.HISTOGRAMS_MAX = 32;
const HURT_CLIENTS_MAX: typeof Contracts.HURT_CLIENTS_MAX = 8;

interface Unconfirmed {
  readonly beat: Beat;
  readonly limit: Timer;
  /** This is true once the confirmation has timed out and the heartbeat was sent over the direct lanes. */
  isLate: boolean;
}

export class HeartbeatRouter {
  readonly confirmMs: number;
  private readonly unconfirmed = new Map<number, Unconfirmed>();
  /**
   * Maps each recent heartbeat on the direct lanes to the reason why the bus failed, or to null if the bus was not
   * tried.
   */
  private readonly carried = new Map<number, string | null>();
  /**
   * Results that came too late for their heartbeat are kept for the next, because a busy main loop may always be late.
   */
  private missed: Pick<Beat, 'seq' | 'results'> | undefined;
  /** What the lanes last announced. Only they carry the token, so a change must not wait for their next check. */
  private shown = '';
  private lastOnLanes: Pick<Beat, 'incarnation' | 'seq'> | undefined;

  constructor(private readonly options: HeartbeatRouterOptions) {
    this.confirmMs = Math.min(CONFIRM_MS_MAX, Math.max(CONFIRM_MS_MIN, options.intervalMs / 2));
  }

  /** Sends a scheduled heartbeat. */
  hand(beat: Beat, dueMonoMs: number): void {
    if (this.unconfirmed.size >= UNCONFIRMED_MAX)
      return this.carry(beat, `${this.unconfirmed.size} beats wait for the main loop already`);
    if (beat.mainLagMs >= this.confirmMs) return this.carry(beat, 'the main loop stands still');
    const limit = this.options.timers.wakeAfter(this.confirmMs, () => {
      waiting.isLate = true;
      this.carry(this.withMissed(beat), `the bus took longer than ${this.confirmMs} ms`);
    });
    const waiting: Unconfirmed = { beat, limit, isLate: false };
    this.unconfirmed.set(beat.seq, waiting);
    this.options.post({ kind: 'draft', beat, dueMonoMs });
  }

  /** Sends an urgent heartbeat. It bypasses the main loop if a direct lane is open. */
  handAtOnce(beat: Beat): void {
    if (this.options.lanes.isOpen) this.carry(beat, null);
    else this.hand(beat, beat.sentMonoMs);
  }

  /** Sends a heartbeat over the direct lanes, whatever becomes of it on the bus. */
  sendOnLanes(beat: Beat): void {
    this.lastOnLanes = beat;
    this.options.lanes.send(beat);
  }

  /**
   * Handles the main thread's report on the bus; `reason` is null on success. A late report does not change the lane in
   * use.
   */
  confirmed(seq: number, reason: string | null, facts: MainFacts): void {
    const waiting = this.unconfirmed.get(seq);
    if (waiting === undefined) return;
    waiting.limit.cancel();
    this.unconfirmed.delete(seq);
    const beat = completed(waiting.beat, facts);
    if (waiting.isLate) return void (this.missed = reason === TOO_LATE ? undefined : beat);
    if (reason !== null) return this.carry(this.withMissed(beat), reason);
    const { lanes, note } = this.options;
    note.note('bus', '', beat);
    // A heartbeat that an urgent one has overtaken is not sent, because it would announce an earlier state.
    const isOvertaken = beat.incarnation === this.lastOnLanes?.incarnation && seq < this.lastOnLanes.seq;
    if (!lanes.isOpen || isOvertaken) return;
    const identity = JSON.stringify([beat.incarnation, beat.service, beat.httpUrl, beat.tags]);
    if (identity === this.shown && this.options.timers.nowMs() - lanes.lastAckMs <= LANE_CHECK_MS) return;
    if (!lanes.isOpening) this.shown = identity;
    lanes.send(beat);
  }

  /** Handles a coordinator's answer to a heartbeat on a direct lane. */
  acknowledged(beat: Beat, result: BeatResult): void {
    const reason = this.carried.get(beat.seq);
    if (reason === undefined) return;
    this.forgetBefore(beat.seq + 1);
    if (result.outcome === 'rejected') {
      this.options.onFailed();
      if (reason !== null)
        this.options.note.note(
          'none',
          `the coordinator rejected the beat: ${result.reason ?? 'no reason given'}`,
          beat,
        );
      return;
    }
    this.options.onSent();
    if (reason !== null) this.options.note.note('direct', reason, beat);
  }

  close(): void {
    for (const { limit } of this.unconfirmed.values()) limit.cancel();
    this.unconfirmed.clear();
  }

  /**
   * Adds the results that missed the previous heartbeat. The listed parts are sent only now and then, so newer results
   * may lack them.
   */
  private withMissed(beat: Beat): Beat {
    const missed = this.missed?.seq === beat.seq - 1 ? this.missed.results : undefined;
    if (missed === undefined) return beat;
    const { usage, peers, operations, errors, flows, assignments } = missed;
    const durations = [...(missed.durations ?? []), ...(beat.results?.durations ?? [])].slice(-HISTOGRAMS_MAX);
    const hurt = [...(missed.hurt ?? []), ...(beat.results?.hurt ?? [])].slice(0, HURT_CLIENTS_MAX);
    return {
      ...beat,
      results: {
        ...(usage && { usage }),
        ...(peers && { peers }),
        ...(operations && { operations }),
        ...(errors && { errors }),
        ...(flows && { flows }),
        ...(assignments && { assignments }),
        ...(beat.results ?? missed),
        ...(durations.length > 0 && { durations }),
        ...(hurt.length > 0 && { hurt }),
      },
    };
  }

  private carry(beat: Beat, reason: string | null): void {
    const { lanes, note, onFailed } = this.options;
    this.carried.set(beat.seq, reason);
    if (this.carried.size > CARRIED_MAX) this.forgetBefore(beat.seq);
    if (!lanes.isOpen) {
      onFailed();
      if (!lanes.isOpening) note.note('none', `${reason ?? 'it could not wait'}; ${lanes.fault}`, beat);
    }
    this.sendOnLanes(beat);
  }

  /** Forgets the heartbeats before `seq`. Answers arrive in order, so those heartbeats no longer matter. */
  private forgetBefore(seq: number): void {
    for (const earlier of this.carried.keys()) if (earlier < seq) this.carried.delete(earlier);
  }
}
