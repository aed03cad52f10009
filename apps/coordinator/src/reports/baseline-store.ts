/** Restores the baselines at the start, and saves them regularly and at the end. */
import { join } from 'node:path';
import { LogThrottle, messageOf, type Timer, TIMERS, type Timers, withinMs } from '@muster/base';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { readBaselines, writeBaselines } from './baseline-file.js';

const SAVE_EVERY_MS = 30_000;
/** A disk that hangs must delay neither the start nor the end. */
const WAIT_MS_MAX = 3000;

@Injectable()
export class BaselineStore implements OnModuleInit, OnModuleDestroy {
  private readonly path: string;
  private readonly errors = new LogThrottle();
  private timer: Timer | undefined;
  private underway: Promise<void> | null = null;

  constructor(
    private readonly inputs: ProblemInputs,
    @Inject(SERVICE_CONFIG) { node }: Pick<CoordinatorConfig, 'node'>,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId' | 'logger'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {
    this.path = join(node.dataDir, host.nodeId, 'baselines.gz');
  }

  async onModuleInit(): Promise<void> {
    this.timer = this.timers.every(SAVE_EVERY_MS, () => void this.save());
    const restore = async (): Promise<void> => {
      for (const stored of await readBaselines(this.path))
        this.inputs.take({ kind: 'baselines', nowMs: this.timers.nowMs(), stored });
    };
    await withinMs(this.run(restore, 'could not be read, and are learned anew'), WAIT_MS_MAX);
  }

  async onModuleDestroy(): Promise<void> {
    this.timer?.cancel();
    await withinMs(this.save(), WAIT_MS_MAX);
  }

  private async save(): Promise<void> {
    const { baselines } = this.inputs.state.reports;
    if (baselines.services.size === 0) return;
    await this.run(() => writeBaselines(this.path, baselines.stored(this.timers.nowMs())), 'could not be saved');
  }

  /** Does nothing more while the file is being read or written. */
  private run(work: () => Promise<void>, failure: string): Promise<void> {
    return (this.underway ??= work()
      .catch((error: unknown) => {
        if (this.errors.admit(failure, this.timers.nowMs()) !== null)
          this.host.logger.warn(
            { path: this.path, reason: messageOf(error).slice(0, 200) },
            `the usual response times ${failure}`,
          );
      })
      .finally(() => (this.underway = null)));
  }
}
