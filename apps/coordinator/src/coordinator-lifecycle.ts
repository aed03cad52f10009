/**
 * Starts and stops the parts whose order matters. Nest orders hooks by the imports of modules, and stops in the reverse
 * order of the start; a coordinator cannot, because it must still judge, agree and publish while it leaves.
 */
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { Cluster } from './agreement/cluster.js';
import { Reception } from './beats/reception.js';
import { Checker } from './checked/checker.js';
import { MembersFile } from './checked/members-file.js';
import { GroupWatch } from './consumer-groups/group-watch.js';
import { HandOver } from './consumer-groups/hand-over.js';
import { Detection } from './detection/detection.js';
import { GossipLink } from './detection/gossip-link.js';
import { OwnMember } from './own-member/own-member.js';
import { RestartWatch } from './problems/restart-watch.js';
import { Publisher } from './publishing/publisher.js';
import { Streams } from './status/streams.js';

/** How long the last changes may take to get onto the bus. Milliseconds. */
const LAST_PUBLISH_MS = 2000;

@Injectable()
export class CoordinatorLifecycle implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private closing: Promise<unknown> | null = null;

  constructor(
    private readonly cluster: Cluster,
    private readonly restarts: RestartWatch,
    private readonly detection: Detection,
    private readonly checker: Checker,
    private readonly reception: Reception,
    private readonly publisher: Publisher,
    private readonly ownMember: OwnMember,
    private readonly consumerGroups: GroupWatch,
    private readonly handOver: HandOver,
    private readonly streams: Streams,
    @Inject(MembersFile) private readonly membersFile: MembersFile | null,
    @Inject(GossipLink) private readonly gossip: GossipLink | null,
  ) {}

  /** Does not wait for a leader: everything but verdicts works without one. */
  async onApplicationBootstrap(): Promise<void> {
    this.gossip?.start();
    await this.restarts.start();
    this.detection.start();
    this.checker.start();
    this.membersFile?.start();
    this.reception.open();
    this.publisher.start();
    await this.ownMember.join();
  }

  /** Idempotent. `MessagingModule` closes the bus afterwards. */
  async beforeApplicationShutdown(): Promise<void> {
    await (this.closing ??= Promise.all([this.close(), this.gossip?.leave()]));
  }

  private async close(): Promise<void> {
    this.streams.close();
    this.handOver.close();
    this.membersFile?.close();
    this.checker.close();
    this.consumerGroups.close();
    await this.cluster.handOver();
    await this.ownMember.leave();
    this.reception.close();
    // No more verdicts from here on; our own leave was handled above.
    this.detection.stop();
    await Promise.all([this.publisher.stop(LAST_PUBLISH_MS), this.restarts.close()]);
    await this.cluster.close();
  }
}
