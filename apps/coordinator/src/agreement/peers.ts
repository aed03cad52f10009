/** Who the other coordinators are. */
import { isLive, type RaftPeer } from '@muster/contracts';
import { RaftGroup } from '@muster/raft-node';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { GROUP_SURROUNDINGS, type GroupSurroundings } from '../connections/connections.module.js';
import { Cluster } from './cluster.js';

@Injectable()
export class Peers {
  constructor(
    private readonly group: RaftGroup,
    private readonly cluster: Cluster,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId' | 'httpUrl'>,
    @Inject(GROUP_SURROUNDINGS) private readonly surroundings: GroupSurroundings,
  ) {}

  /** Whether the group has other coordinators than this one. */
  get hasOthers(): boolean {
    return this.group.status().peers.length > 1;
  }

  /** The coordinators that have neither left nor failed, apart from the one that is named. */
  livingBeside(id: string): RaftPeer[] {
    const statusOf = (nodeId: string) => this.cluster.membership.member(nodeId)?.record.status ?? 'JOINING';
    return this.group.status().peers.filter(({ nodeId }) => nodeId !== id && isLive(statusOf(nodeId)));
  }

  /** The current URLs of our peers; before the group is founded, those of the discovered coordinators. */
  async urls(): Promise<readonly string[]> {
    const { config, host } = this;
    const { clusterId, peers } = this.group.status();
    if (clusterId !== null) return peers.filter((peer) => peer.nodeId !== host.nodeId).map((peer) => peer.httpUrl);
    if ((config.raft.expect ?? config.cluster.coordinators.length) === 1) return [];
    return (await this.surroundings.discover()).filter((url) => url !== host.httpUrl);
  }
}
