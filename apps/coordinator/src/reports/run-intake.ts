/** Passes the reports of runs to the diagnosis, and checks the entry points through which they come. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import type { ExitReport, RunReport } from '@muster/contracts';
import { RelayedRuns } from '@muster/reports';
import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Detection } from '../detection/detection.js';
import { ProblemInputs } from '../recording/problem-inputs.js';

const CHECK_EVERY_MS = 1000;

@Injectable()
export class RunIntake implements OnApplicationShutdown {
  private readonly relayed = new RelayedRuns();
  private ticker: Timer | undefined;

  constructor(
    private readonly inputs: ProblemInputs,
    private readonly detection: Detection,
    @Inject(TIMERS) private readonly timers: Timers,
  ) {}

  take(run: RunReport): void {
    this.relayed.take(run, this.timers.nowMs());
    this.give(run);
    if (this.relayed.urls.length > 0) this.ticker ??= this.timers.every(CHECK_EVERY_MS, () => this.tick());
  }

  /** A run that fails sends last words in place of its last report. */
  exitReported(exit: ExitReport): void {
    this.relayed.forget(exit);
  }

  onApplicationShutdown(): void {
    this.ticker?.cancel();
  }

  private tick(): void {
    const { relayed, timers } = this;
    for (const run of relayed.standIn(timers.nowMs())) this.give(run);
    for (const url of relayed.urls)
      void this.detection.checkEntry(url).then((hasPassed) => relayed.checked(url, hasPassed, timers.nowMs()));
  }

  private give(run: RunReport): void {
    this.inputs.take({ kind: 'run', nowMs: this.timers.nowMs(), nowUnixMs: this.timers.nowUnixMs(), run });
  }
}
