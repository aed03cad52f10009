/** Members that have no agent: their registrations, and their checks. */
import { TIMERS, type Timers } from '@muster/base';
import { Registrar, RegistrationsController } from '@muster/cluster-api';
import { Reach, runCheck } from '@muster/prober';
import { Reports } from '@muster/reports';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { PeerViews } from '../connections/peer-views.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { LeaderModule } from '../leader/leader.module.js';
import { RecordingModule } from '../recording/recording.module.js';
import { Checker } from './checker.js';
import { MembersFile } from './members-file.js';
import { Registrations } from './registrations.js';
import { ReportRelay } from './report-relay.js';

@Module({
  imports: [DetectionModule, LeaderModule, RecordingModule],
  controllers: [RegistrationsController],
  providers: [
    ReportRelay,
    { provide: Registrar, useClass: Registrations },
    {
      provide: Checker,
      inject: [SERVICE_HOST, Cluster, Detection, PeerViews, Reach, Reports, TIMERS],
      useFactory: createChecker,
    },
    {
      provide: MembersFile,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Cluster, Reach, TIMERS],
      useFactory: openMembersFile,
    },
  ],
  exports: [Checker, MembersFile],
})
export class CheckedModule {}

function createChecker(
  { metrics }: ServiceHost,
  cluster: Cluster,
  detection: Detection,
  peers: PeerViews,
  reach: Reach,
  reports: Reports,
  timers: Timers,
): Checker {
  return new Checker({
    cluster,
    detection,
    peers,
    metrics,
    timers,
    run: (check) => runCheck(check, reach),
    onFull: () => reports.limits.refuse('checks'),
  });
}

/** Null if the settings name no file. */
function openMembersFile(
  { coordinator: { membersFile: path, membersMax } }: CoordinatorConfig,
  { logger }: ServiceHost,
  cluster: Cluster,
  reach: Reach,
  timers: Timers,
): MembersFile | null {
  return path === undefined ? null : new MembersFile({ path, cluster, reach, membersMax, timers, logger });
}
