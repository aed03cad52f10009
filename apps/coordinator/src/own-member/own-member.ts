/** Joins the cluster, and leaves it while this coordinator can still judge and agree. Every wait is bounded. */
import { Agent } from '@muster/agent';
import { TIMERS, type Timers } from '@muster/base';
import { isLive } from '@muster/contracts';
import { RaftGroup } from '@muster/raft-node';
import { canAgree, isNeeded } from '@muster/replicated-log';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { Detection } from '../detection/detection.js';

/** How long to wait for our leave to be committed. Milliseconds. */
const COMMIT_MS_MAX = 4000;
/** The same limit while the group cannot commit. Milliseconds. */
const NO_QUORUM_MS_MAX = 500;
/** How long to wait for peers that were stopped with us to announce their leave. Milliseconds. */
const OTHERS_LEAVE_MS = 2000;
/** The same limit once a peer is LEAVING. Milliseconds. */
const OTHERS_LEAVE_MS_MAX = 3000;
const POLL_MS = 20;

@Injectable()
export class OwnMember {
  constructor(
    private readonly agent: Agent,
    private readonly cluster: Cluster,
    private readonly detection: Detection,
    private readonly group: RaftGroup,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'nodeId'>,
    @Inject(TIMERS) private readonly timers: Timers,
  ) {}

  async join(): Promise<void> {
    await this.agent.start();
  }

  async leave(): Promise<void> {
    await this.commitLeave();
    await this.stayForOthers();
  }

  /** Announces our leave and waits until it is committed. Waits only briefly if the group cannot commit. */
  private async commitLeave(): Promise<void> {
    const { agent, cluster, detection, group, host } = this;
    let isAnnounced = false;
    void agent.leave().then(() => (isAnnounced = true));
    await this.waitWhile(
      () =>
        !isAnnounced || isLive(cluster.membership.member(host.nodeId)?.record.status ?? 'LEFT') || !detection.isSettled,
      () => (canAgree(group.status()) ? COMMIT_MS_MAX : NO_QUORUM_MS_MAX),
    );
    if (!isAnnounced) agent.stop();
  }

  /** Stays briefly while the quorum needs us, so that coordinators stopped together can all commit their leave. */
  private stayForOthers(): Promise<void> {
    const { cluster, group, host } = this;
    const areOthersLeaving = (): boolean =>
      [...cluster.membership.all()].some(
        ({ record }) =>
          record.service === 'coordinator' && record.nodeId !== host.nodeId && record.status === 'LEAVING',
      );
    const isGone = (id: string): boolean => !isLive(cluster.membership.member(id)?.record.status ?? 'JOINING');
    return this.waitWhile(
      () => group.status().peers.length > 1 && isNeeded(group.status(), isGone),
      () => (areOthersLeaving() ? OTHERS_LEAVE_MS_MAX : OTHERS_LEAVE_MS),
    );
  }

  /** The limit counts from the call, and may change meanwhile. */
  private async waitWhile(isSo: () => boolean, limitMs: () => number): Promise<void> {
    const { timers } = this;
    const startedMs = timers.nowMs();
    while (isSo() && timers.nowMs() - startedMs < limitMs()) await timers.sleep(POLL_MS);
  }
}
