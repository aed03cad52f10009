/** Opens the real `RaftGroup` on the disk, network and timers of a simulated machine. */
import type { Application } from '@muster/raft-group';
import { type GroupOptions, type Platform, RaftGroup } from '@muster/raft-node';
import { NO_LOG, type ThreadPlatform } from '../platform/thread-platform.js';
import { SimulatedPeerClient } from './simulated-peer-client.js';
import type { SiteView } from './types.js';

export function openGroup(
  site: SiteView,
  threads: ThreadPlatform,
  application: Application,
  listeners: Pick<GroupOptions, 'onDirectory' | 'onFailed'>,
): Promise<RaftGroup> {
  const { tickMs, heartbeatTicks, electionTicks, snapshotEntries, expect, promoteAfterMs } = site.world.settings;
  const { cluster, nodeId, httpUrl } = site.self;
  const [host = '', port] = site.address.split(':');
  const platform: Platform = {
    tickMs,
    timers: threads.timers,
    startThread: (setup, listener) => threads.startThread(setup, listener),
    random: () => site.random.next(),
    openStore: () => site.disk,
    holdPort: () => Promise.resolve({ port: Number(port), release: () => Promise.resolve() }),
    peerClient: () => new SimulatedPeerClient(site),
  };
  const options: GroupOptions = {
    cluster,
    nodeId,
    httpUrl,
    host,
    advertiseHost: host,
    port: 0,
    secrets: [],
    tls: null,
    storePath: '',
    discover: () => Promise.resolve([]),
    heartbeatMs: heartbeatTicks * tickMs,
    electionTimeoutMs: electionTicks * tickMs,
    expect,
    promoteAfterMs,
    snapshotEntries,
    stateVersionMax: site.versionMax,
    logger: NO_LOG,
    ...listeners,
  };
  return RaftGroup.open(options, application, platform);
}
