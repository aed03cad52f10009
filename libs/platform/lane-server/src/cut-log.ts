/** Logs which lanes were cut off and why, throttled per reason. Metrics count every cut. */
import { LogThrottle } from '@muster/base';
import type { Logger } from '@muster/contracts';
import type { CutReason } from './lane.js';

/** Minimum time between two log lines for the same reason. Milliseconds. */
const QUIET_MS = 10_000;

export class CutLog {
  private readonly throttle = new LogThrottle<CutReason>(QUIET_MS);

  constructor(private readonly logger: Pick<Logger, 'warn'>) {}

  /** `member` is the node id from the lane's hello, if any. */
  note(cut: CutReason, member: string | undefined, nowMs: number): void {
    // These are part of normal operation.
    if (cut === 'ending' || cut === 'replaced' || cut === 'idle') return;
    const line = this.throttle.admit(cut, nowMs);
    if (line === null) return;
    this.logger.warn({ member, cut, untold: line.suppressed }, `a direct lane was cut off: ${cut}`);
  }
}
