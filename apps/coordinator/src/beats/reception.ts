/** Opens and closes the ways on which members reach this coordinator. */
import { Lanes } from '@muster/lane-server';
import { RaftGroup } from '@muster/raft-node';
import { SERVICE_CONFIG } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { BUS_CONNECTION, type BusConnection } from '../connections/connections.module.js';
import { BeatRelay } from './beat-relay.js';
import { claimTopics } from './claim-topics.js';
import { askForCompactBeats } from './compact-beats.js';

@Injectable()
export class Reception {
  constructor(
    private readonly lanes: Lanes,
    private readonly relay: BeatRelay,
    private readonly cluster: Cluster,
    private readonly group: RaftGroup,
    @Inject(BUS_CONNECTION) private readonly connection: BusConnection,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
  ) {}

  open(): void {
    const { cluster, group, lanes } = this;
    if (this.config.coordinator.beatFormat === 'compact') askForCompactBeats(cluster, lanes);
    claimTopics({ kafka: this.connection.ownership, group, lanes });
    lanes.open();
  }

  /** Closing the lanes makes agents switch to another coordinator at once. */
  close(): void {
    this.lanes.close();
    this.relay.close();
  }
}
