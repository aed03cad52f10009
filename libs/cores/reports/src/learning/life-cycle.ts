/**
 * This file holds the life cycle that all detectors share. A detector says what it finds in its latest observations,
 * and the life cycle says what becomes of them. While trouble is open it never answers `learn`, so a detector that
 * follows it cannot learn trouble as usual before that trouble is accepted.
 *
 * ```text
 * calm ──doubtful──▶ held ──trouble──▶ open ──lasts long enough──▶ accepted
 *  ▲ ◀───usual: learn──┘                │                             │
 *  ├─────────────usual: discard─────────┘                             │
 *  └──────────────────────usual: learn────────────────────────────────┘
 * ```
 */

export type Phase = 'calm' | 'held' | 'open' | 'accepted';

/**
 * - `usual`: nothing is wrong, or the trouble is over.
 * - `doubtful`: the evidence does not decide yet. It neither opens trouble nor ends it.
 * - `trouble`: the evidence suffices for a problem.
 * - `explained`: something was wrong, but it is another detector's trouble.
 */
export type Finding = 'usual' | 'doubtful' | 'trouble' | 'explained';

/**
 * Says what the detector must do with the observations that it has not learned yet.
 * - `learn`: add them to the usual.
 * - `hold`: keep them, and learn nothing.
 * - `discard`: forget them, because they were made during trouble.
 * - `accept`: make them the new usual.
 */
export type Action = 'learn' | 'hold' | 'discard' | 'accept';

export class LifeCycle {
  /** `lastedMs` is the time since the observations stopped being usual. Both arguments restore a saved life cycle. */
  constructor(
    private current: Phase = 'calm',
    private lasted = 0,
  ) {}

  get phase(): Phase {
    return this.current;
  }

  get lastedMs(): number {
    return this.lasted;
  }

  get isOpen(): boolean {
    return this.current === 'open';
  }

  /** Takes the finding for the last `ms`. Open trouble is accepted once it has lasted for `acceptedAfterMs`. */
  advance(finding: Finding, ms: number, acceptedAfterMs = Infinity): Action {
    if (finding === 'explained') return this.end('calm', 'discard');
    if (finding === 'usual') return this.end('calm', this.isOpen ? 'discard' : 'learn');
    this.lasted += ms;
    if (this.isOpen && this.lasted >= acceptedAfterMs) return this.end('accepted', 'accept');
    if (!this.isOpen) this.current = finding === 'trouble' ? 'open' : 'held';
    return 'hold';
  }

  private end(phase: Phase, action: Action): Action {
    this.current = phase;
    this.lasted = 0;
    return action;
  }
}
