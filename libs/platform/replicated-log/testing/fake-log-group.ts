/** A fake Raft group. Commits, reads and transfers complete only when the test says so. */
import type { RaftStatus } from '@muster/contracts';
import { type Applied, RaftUnavailable, type Role, type StateMachine } from '@muster/raft-group';
import type { LogGroup } from '../src/log-group.js';

const STORE = '11111111-1111-4111-8111-111111111111';
export const peerOf = (nodeId: string, voter = true): RaftStatus['peers'][number] => ({
  nodeId,
  storeId: STORE,
  httpUrl: `http://${nodeId}:1`,
  raftUrl: `raft://${nodeId}:2`,
  voter,
  matchIndex: null,
  silentMs: null,
  rttMs: null,
});

interface PendingRequest<T> {
  readonly done: (value: T) => void;
  readonly failed: (error: Error) => void;
}

export class FakeLogGroup implements LogGroup {
  readonly proposed: (PendingRequest<Applied> & { readonly data: Uint8Array })[] = [];
  readonly reads: PendingRequest<number>[] = [];
  readonly transfers: PendingRequest<string>[] = [];
  isStopped = false;
  now: RaftStatus = {
    cluster: 'c',
    nodeId: 'a',
    storeId: STORE,
    clusterId: STORE,
    state: 'follower',
    detail: '',
    term: 1,
    leaderId: 'b',
    commitIndex: 0,
    appliedIndex: 0,
    lastIndex: 0,
    snapshotIndex: 0,
    hasQuorum: true,
    contactAgeMs: 10,
    peers: [peerOf('a'), peerOf('b')],
  };
  private index = 0;

  constructor(readonly log: { readonly machine: StateMachine; roleChanged(role: Role): void }) {}

  role(role: 'follower' | 'candidate' | 'leader', term: number, leaderId: string | null): void {
    this.now = { ...this.now, state: role, term, leaderId };
    this.log.roleChanged({ role, term, leaderId });
  }

  /** Commits the oldest proposal. */
  commit(term: number): void {
    const asked = this.proposed.shift();
    if (asked === undefined) throw new Error('nothing was proposed');
    this.index += 1;
    asked.done({ index: this.index, term, result: this.log.machine.apply(asked.data, this.index, term) });
  }

  /** Answers all pending reads. */
  vouch(): void {
    for (const read of this.reads.splice(0)) read.done(this.index);
  }

  refuseReads(): void {
    for (const read of this.reads.splice(0)) read.failed(new RaftUnavailable('unknown', 'no leader vouched for it'));
  }

  status(): RaftStatus {
    return this.now;
  }

  propose(data: Uint8Array): Promise<Applied> {
    return new Promise((done, failed) => void this.proposed.push({ data, done, failed }));
  }

  read(): Promise<number> {
    return new Promise((done, failed) => void this.reads.push({ done, failed }));
  }

  transfer(): Promise<string> {
    return new Promise((done, failed) => void this.transfers.push({ done, failed }));
  }

  stop(): Promise<void> {
    this.isStopped = true;
    return Promise.resolve();
  }
}
