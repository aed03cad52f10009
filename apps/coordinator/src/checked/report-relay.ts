/** Relays to the other coordinators what a program has reported to a TTL check. Reports stay out of the log. */
import { REGISTRATIONS_PATH } from '@muster/cluster-api';
import { ClientTls } from '@muster/net';
import { Inject, Injectable } from '@nestjs/common';
import { passOn } from '../connections/leader-client.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';

/** Requests in flight to one coordinator. Further reports are dropped: a new leader gives a full TTL anyway. */
const UNDERWAY_MAX = 64;

@Injectable()
export class ReportRelay {
  private readonly underway = new Map<string, number>();

  constructor(
    @Inject(RAFT_CONTROL) private readonly raft: RaftControl,
    private readonly tls: ClientTls,
  ) {}

  /** Each coordinator checks the sender's `authorization` itself. */
  handOn(report: object, authorization: string | undefined): void {
    const text = JSON.stringify({ ...report, isRelayed: true });
    const headers = { 'content-type': 'application/json', ...(authorization !== undefined && { authorization }) };
    for (const { nodeId, httpUrl } of this.raft.status().peers) {
      if (nodeId === this.raft.nodeId || (this.underway.get(nodeId) ?? 0) >= UNDERWAY_MAX) continue;
      this.count(nodeId, 1);
      const request = { method: 'POST', url: `${httpUrl}${REGISTRATIONS_PATH}/report`, headers, text };
      void passOn(request, () => false, this.tls).then(() => this.count(nodeId, -1));
    }
  }

  private count(nodeId: string, by: 1 | -1): void {
    const count = (this.underway.get(nodeId) ?? 0) + by;
    if (count === 0) this.underway.delete(nodeId);
    else this.underway.set(nodeId, count);
  }
}
