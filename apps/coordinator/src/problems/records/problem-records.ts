/** Answers for one problem and its charts, whether it is open, has just closed, or is only left as a record. */
import { join } from 'node:path';
import { type Timer, TIMERS, type Timers, withinMs } from '@muster/base';
import { chooseChartsToKeep } from '@muster/charts';
import type { ProblemQuery } from '@muster/cluster-api';
import type { Performance, Problem } from '@muster/contracts';
import { findProblem } from '@muster/explain';
import { isErased } from '@muster/problems';
import { AppError, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { AgreedState } from '../../agreement/agreed-state.js';
import { Cluster } from '../../agreement/cluster.js';
import type { CoordinatorConfig } from '../../config.js';
import { PeerViews } from '../../connections/peer-views.js';
import { PerformanceViews } from '../../reports/performance-views.js';
import { observeRecords } from '../problem-metrics.js';
import { ProblemWatch } from '../problem-watch.js';
import { RecordFiles } from './record-files.js';
import { RecordKeeper } from './record-keeper.js';
import { ReleasedCharts } from './released-charts.js';

const KEEP_EVERY_MS = 5000;
/** A disk that hangs must not delay the end. */
const LAST_ROUND_MS_MAX = 1500;

/** `own`: only what this coordinator has. That is how coordinators ask each other, so that no question goes in circles. */
export type Reach = 'own' | 'all';

@Injectable()
export class ProblemRecords implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly keeper: RecordKeeper;
  private timer: Timer | undefined;

  constructor(
    private readonly watch: ProblemWatch,
    private readonly views: PerformanceViews,
    private readonly cluster: Cluster,
    private readonly peers: PeerViews,
    agreed: AgreedState,
    @Inject(SERVICE_CONFIG) { node }: Pick<CoordinatorConfig, 'node'>,
    @Inject(SERVICE_HOST) { nodeId, logger, metrics }: Pick<ServiceHost, 'nodeId' | 'logger' | 'metrics'>,
    @Inject(TIMERS) private readonly clock: Timers,
  ) {
    const folder = join(node.dataDir, nodeId);
    const files = new RecordFiles(join(folder, 'problem-records'));
    this.keeper = new RecordKeeper({
      files,
      released: new ReleasedCharts(folder),
      state: () => ({ ...watch.agreed.stored, closed: [...watch.agreed.stored.closed, ...watch.closedAlone] }),
      measure: (problem) => views.ofProblem(problem),
      peers,
      clock,
      logger,
    });
    // More problems may close in one entry than the list of closed problems holds.
    agreed.onProblemClosed((problem) => this.keeper.take(problem));
    observeRecords(metrics, () => files.entries);
  }

  onApplicationBootstrap(): void {
    this.timer = this.clock.every(KEEP_EVERY_MS, () => void this.keeper.keep());
  }

  async onModuleDestroy(): Promise<void> {
    this.timer?.cancel();
    await withinMs(this.keeper.flush(), LAST_ROUND_MS_MAX);
  }

  /** Throws a 404 only if it is certain that no such problem is kept, and a 503 if that cannot be told. */
  async find(query: ProblemQuery, reach: Reach): Promise<Problem> {
    const { key, openedAtUnixMs } = query;
    const listed = findProblem(this.watch.view(), key, openedAtUnixMs);
    if (listed !== undefined) return listed;
    const kept = await this.keeper.find(key, openedAtUnixMs);
    if (kept !== undefined) return this.watch.withLinks(kept);
    if (reach === 'own') throw notKept();
    const { answers, isComplete } = await this.peers.recordsOf(query);
    if (answers[0] !== undefined) return answers[0];
    if (isComplete && this.cluster.status().hasQuorum) throw notKept();
    throw new AppError('NO_QUORUM', 'that problem cannot be read now, because coordinators are not answering', {
      statusCode: 503,
    });
  }

  async findCharts(query: Required<ProblemQuery>, reach: Reach): Promise<Performance> {
    const problem = await this.find(query, reach);
    if (problem.closedAtUnixMs === undefined) return this.views.ofProblem(problem);
    const kept = await this.keeper.findCharts(problem);
    if (kept !== undefined) return kept;
    const measured = await this.views.ofProblem(problem);
    const isFinal = reach === 'own' || isErased(problem, this.watch.agreed.stored.erasures);
    if (isFinal || chooseChartsToKeep([measured]) !== undefined) return measured;
    return chooseChartsToKeep((await this.peers.chartsOf(problem)).answers) ?? measured;
  }
}

const notKept = (): AppError =>
  new AppError('NOT_FOUND', 'no problem with that key and opening time is kept', { statusCode: 404 });
