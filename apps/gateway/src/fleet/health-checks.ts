/** Runs health checks of the fleet, one at a time. */
import type { Fleet } from '../view/fleet.js';
import { healthCheck, type HealthCheckAnswer } from './health-check.js';
import type { SyncAnswer, SyncCheck } from './sync-check.js';

export interface HealthChecksOptions {
  readonly nodeId: string;
  readonly fleet: Fleet;
  readonly sync: SyncCheck;
  /** Number of current sessions. */
  readonly sessionCount: () => Promise<number>;
}

export class HealthChecks {
  private running: Promise<HealthCheckAnswer> | null = null;
  private latest: HealthCheckAnswer | null = null;

  constructor(private readonly options: HealthChecksOptions) {}

  /** Concurrent callers share one run. */
  run(): Promise<HealthCheckAnswer> {
    this.running ??= this.runOnce().finally(() => (this.running = null));
    return this.running;
  }

  /** The latest result. Runs a check if there is none yet. */
  async newest(): Promise<HealthCheckAnswer> {
    return this.latest ?? this.run();
  }

  answer(probe: string): Promise<SyncAnswer> {
    return this.options.sync.answer(probe);
  }

  close(): Promise<void> {
    return this.options.sync.close();
  }

  private async runOnce(): Promise<HealthCheckAnswer> {
    const { nodeId, fleet, sync, sessionCount } = this.options;
    const [startedMs, checkedUnixMs] = [performance.now(), Date.now()];
    const backend = await fleet.check();
    const nodes = fleet.nodes();
    const [finding, sessions] = await Promise.all([sync.run(nodes), sessionCount().catch(() => 0)]);
    this.latest = healthCheck({
      nodeId,
      type: fleet.type,
      nodes,
      backend,
      sync: finding,
      sessionCount: sessions,
      nowUnixMs: Date.now(),
      checkedUnixMs,
      tookMs: performance.now() - startedMs,
    });
    return this.latest;
  }
}
