/** Sends the `leaving` and `left` heartbeats over the bus and the direct lanes at the same time. */
import { type Timers, withinMs } from '@muster/base';
import type { Beat, Logger } from '@muster/contracts';
import { deferred } from '../runtime/deferred.js';
import type { EngineHost } from '../engine/engine-host.js';

/** A `leaving` or `left` heartbeat waits this long at most to be acknowledged. */
const ANSWER_MS_MAX = 1500;

export class LastBeats {
  private readonly waiting = new Map<number, (wasAccepted: boolean) => void>();

  /** `sendByBus` resolves with null on success. */
  constructor(
    private readonly engine: Pick<EngineHost, 'post' | 'sayAndWait'>,
    private readonly sendByBus: (beat: Beat) => Promise<string | null>,
    private readonly timers: Timers,
  ) {}

  /** Sends the heartbeat, and returns true if the bus or a direct lane has accepted it. */
  async send(unstamped: Beat): Promise<boolean> {
    const { timers } = this;
    const beat = this.stamped(unstamped);
    const { promise, resolve } = deferred<boolean>();
    this.waiting.set(beat.seq, resolve);
    this.engine.post({ kind: 'say', beat });
    const [busFault, wasAccepted] = await Promise.all([
      withinMs(this.sendByBus(beat), ANSWER_MS_MAX, { timers }),
      withinMs(promise, ANSWER_MS_MAX, { timers }),
    ]);
    this.waiting.delete(beat.seq);
    return busFault === null || wasAccepted === true;
  }

  /**
   * Sends the heartbeat while this thread blocks. It uses only the direct lanes, because the bus needs the event loop.
   */
  sendAndWait(unstamped: Beat): void {
    this.engine.sayAndWait(this.stamped(unstamped));
  }

  answered(seq: number, wasAccepted: boolean): void {
    this.waiting.get(seq)?.(wasAccepted);
  }

  private stamped(beat: Beat): Beat {
    return { ...beat, sentMonoMs: this.timers.nowMs(), sentUnixMs: this.timers.nowUnixMs(), mainLagMs: 0 };
  }
}

export function logDeparture(logger: Logger, incarnation: number, wasAccepted: boolean): void {
  if (wasAccepted) logger.info({ incarnation }, 'left the cluster');
  else logger.warn({ incarnation }, 'could not announce its departure: the cluster will report this node as failed');
}
