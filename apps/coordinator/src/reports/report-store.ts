/** Restores baselines and the history of performance at the start, and saves them regularly and at the end. */
import { join } from 'node:path';
import { LogThrottle, messageOf, type Timer, TIMERS, type Timers, withinMs } from '@muster/base';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { BASELINES } from './baseline-file.js';
import { PerformanceFiles } from './performance-files.js';

const SAVE_EVERY_MS = 30_000;
/** A disk that hangs must delay neither the start nor the end. */
const WAIT_MS_MAX = 3000;

@Injectable()
export class ReportStore implements OnModuleInit, OnModuleDestroy {
  private readonly folder: string;
  private readonly files: PerformanceFiles;
  private readonly errors = new LogThrottle();
  private timer: Timer | undefined;
  private underway: Promise<void> | null = null;

  constructor(
    private readonly inputs: ProblemInputs,
    @Inject(SERVICE_CONFIG) { node }: Pick<CoordinatorConfig, 'node'>,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId' | 'logger'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {
    this.folder = join(node.dataDir, host.nodeId);
    this.files = new PerformanceFiles(join(this.folder, 'performance'), inputs.history);
  }

  async onModuleInit(): Promise<void> {
    this.timer = this.timers.every(SAVE_EVERY_MS, () => void this.alone(() => this.save()));
    await withinMs(
      this.alone(() => this.restore()),
      WAIT_MS_MAX,
    );
  }

  async onModuleDestroy(): Promise<void> {
    this.timer?.cancel();
    this.inputs.history.series.sealAll();
    await withinMs(
      Promise.resolve(this.underway).then(() => this.save()),
      WAIT_MS_MAX,
    );
  }

  private async restore(): Promise<void> {
    const all = await BASELINES.read(join(this.folder, 'baselines.gz')).catch(
      this.warning('the baselines could not be read, and are learned anew'),
    );
    for (const stored of all ?? []) this.inputs.take({ kind: 'baselines', nowMs: this.timers.nowMs(), stored });
    await this.files.restore().catch(this.warning('a part of the charts could not be read, and is lost'));
  }

  private async save(): Promise<void> {
    const { baselines } = this.inputs.state.reports;
    const hasWork = baselines.services.size > 0;
    await this.files.save(hasWork).catch(this.warning('the charts could not be saved'));
    if (hasWork)
      await BASELINES.write(join(this.folder, 'baselines.gz'), baselines.stored(this.timers.nowMs())).catch(
        this.warning('the baselines could not be saved'),
      );
  }

  /** Does nothing more while files are being read or written. */
  private alone(work: () => Promise<void>): Promise<void> {
    return (this.underway ??= work().finally(() => (this.underway = null)));
  }

  private warning(text: string): (error: unknown) => undefined {
    return (error) => {
      if (this.errors.admit(text, this.timers.nowMs()) !== null)
        this.host.logger.warn({ folder: this.folder, reason: messageOf(error).slice(0, 200) }, text);
    };
  }
}
