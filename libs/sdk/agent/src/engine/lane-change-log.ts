/**
 * Logs each change of the lane that carries the heartbeats. A late result of an earlier heartbeat is ignored. Each
 * warning is logged at most once a minute, and a suppressed warning is logged after that minute if it still applies.
 */
import { LogThrottle } from '@muster/base';
import type { LogLevel } from './messages.js';

export const LANE_CODES = { none: 0, bus: 1, direct: 2 } as const;
export type LaneInUse = keyof typeof LANE_CODES;

export interface LaneChangeLogOptions {
  readonly log: (level: LogLevel, facts: object, message: string) => void;
  readonly onChange: (lane: LaneInUse) => void;
}

export class LaneChangeLog {
  private before: LaneInUse | 'unknown' = 'unknown';
  private reported: LaneInUse | 'unknown' = 'unknown';
  private hasBus = false;
  private via: string | undefined;
  private notedMonoMs = Number.NEGATIVE_INFINITY;
  private readonly warnings = new LogThrottle<LaneInUse>();

  constructor(private readonly options: LaneChangeLogOptions) {}

  /** Records which lane carried `beat`. */
  note(lane: LaneInUse, reason: string, beat: { readonly sentMonoMs: number }): void {
    if (beat.sentMonoMs < this.notedMonoMs) return;
    this.notedMonoMs = beat.sentMonoMs;
    this.emit(lane, reason, beat.sentMonoMs);
    if (lane === this.before) return;
    this.before = lane;
    this.options.onChange(lane);
  }

  /** Records the gateway that relays the lanes, or that there is none. */
  noteVia(via: string | undefined): void {
    this.via = via;
    const message =
      via === undefined
        ? 'the coordinators are reached directly again'
        : `the coordinators are not reached directly: using ${via}, where failures are detected later`;
    this.options.log('info', { via: via ?? null }, message);
  }

  private emit(lane: LaneInUse, reason: string, nowMonoMs: number): void {
    if (lane === this.reported) return;
    const isWarning = lane === 'none' || (lane === 'direct' && this.hasBus);
    if (isWarning && this.warnings.admit(lane, nowMonoMs) === null) return;
    const facts = { lane, before: this.reported, reason };
    const { log } = this.options;
    const way = this.via === undefined ? 'directly to the coordinators' : `through ${this.via}`;
    this.reported = lane;
    switch (lane) {
      case 'bus':
        log(
          'info',
          facts,
          this.hasBus ? 'sending heartbeats through the bus again' : 'sending heartbeats through the bus',
        );
        this.hasBus = true;
        return;
      case 'direct':
        if (this.hasBus)
          log('warn', facts, `the bus does not accept heartbeats (${reason}): sending heartbeats ${way}`);
        else log('info', facts, `sending heartbeats ${way}`);
        return;
      case 'none':
        log('warn', facts, 'heartbeats cannot be delivered: the cluster does not hear from this node');
    }
  }
}
