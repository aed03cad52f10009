/** The real `RaftNode` in a group whose members never change. `../group` simulates how groups form and change. */
import { type Application, directoryOf, successorOf, type Role, statusOf } from '@muster/raft-group';
import { RaftNode } from '@muster/raft-node';
import type { LogGroup } from '@muster/replicated-log';
import type { ThreadPlatform } from '../platform/thread-platform.js';
import type { ControlSettings } from './control-settings.js';

interface FixedGroupOptions {
  readonly nodeId: string;
  readonly settings: ControlSettings;
  readonly onRole: (role: Role) => void;
  readonly onFailed: (text: string) => void;
}

const NO_FILES_OR_SOCKETS = {
  clusterId: '',
  secret: '',
  storePath: '',
  host: '',
  port: 0,
  found: null,
  peers: { peers: [], removedStoreIds: [] },
};

export async function openFixedGroup(
  { settings, ...options }: FixedGroupOptions,
  machine: Application,
  platform: ThreadPlatform,
): Promise<LogGroup> {
  const { tickMs, electionTicks, snapshotEntries } = settings;
  const node = await RaftNode.start(
    { ...NO_FILES_OR_SOCKETS, ...options, tickMs, electionTicks, snapshotEntries },
    machine,
    platform,
  );
  const peerOf = (nodeId: string) => ({ nodeId, storeId: nodeId, httpUrl: '', raftUrl: '' });
  return {
    propose: (data) => node.propose(data),
    read: (timeoutMs) => node.read(timeoutMs),
    stop: () => node.stop(),
    async transfer() {
      const successor = successorOf(await node.status(), electionTicks);
      if (successor === null) throw new Error('no other voter is up to date');
      await node.transfer(successor);
      return successor;
    },
    status() {
      const pulse = node.pulse();
      const directory = directoryOf(pulse.config.voters.map(peerOf));
      return statusOf(
        { ...peerOf(options.nodeId), cluster: '', stateVersionMax: 1 },
        { clusterId: '', directory, pulse, appliedIndex: node.applied, removed: null, nowMs: platform.timers.nowMs() },
      );
    },
  };
}
