/** The part of a Raft group that the log needs; `RaftGroup` of `raft-node` provides it. */
import type { RaftStatus } from '@muster/contracts';
import type { Applied } from '@muster/raft-group';

export interface LogGroup {
  status(): RaftStatus;
  propose(data: Uint8Array): Promise<Applied>;
  read(timeoutMs: number): Promise<number>;
  transfer(): Promise<string>;
  stop(): Promise<void>;
}
