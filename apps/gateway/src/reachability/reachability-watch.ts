/**
 * Tracks the members to which this gateway cannot connect. The list is sent with the gateway's heartbeats, and the
 * coordinators decide what follows.
 *
 * The router soon stops using such a member, so this opens a connection every few seconds to notice its recovery.
 */
import { connect, type Socket } from 'node:net';
import type { MemberStatusView, Unreached } from '@muster/contracts';
import { limitConnect, memberLookup } from '@muster/net';
import { type OnReachability, type Reachability, wayOfError } from '../proxy/reachability.js';

/** Maximum number of tracked members. */
const KEPT_MAX = 16;
/** Consecutive failures before a member is reported. A single one may be a restart. */
const REPORT_FROM_FAILURES = 2;
const POLL_EVERY_MS = 5000;

interface Kept {
  readonly incarnation: number;
  failures: number;
  why: Unreached['why'];
}

export interface ReachabilityWatchOptions {
  readonly connectTimeoutMs: number;
  /** Default: a TCP connection. */
  readonly runProbe?: (httpUrl: string, timeLimitMs: number) => Promise<Reachability | null>;
}

export class ReachabilityWatch {
  private readonly kept = new Map<string, Kept>();
  /** Members that were probed in the last few seconds because the view says that others cannot reach them. */
  private readonly checking = new Set<string>();
  private urls = new Map<string, { readonly incarnation: number; readonly httpUrl: string }>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: ReachabilityWatchOptions) {}

  readonly onReachability: OnReachability = ({ nodeId, incarnation }, way) => {
    const before = this.kept.get(nodeId);
    if (way === 'open') {
      if (before?.incarnation === incarnation) this.kept.delete(nodeId);
      return;
    }
    const isSame = before?.incarnation === incarnation;
    if (!isSame && (this.kept.size >= KEPT_MAX || this.urls.get(nodeId)?.incarnation !== incarnation)) return;
    this.kept.set(nodeId, { incarnation, failures: isSame ? before.failures + 1 : 1, why: way });
    this.timer ??= setTimeout(() => void this.pollAgain(), POLL_EVERY_MS).unref();
  };

  /** Forgets members that are gone, restarted or moved. */
  update(members: readonly MemberStatusView[]): void {
    const before = this.urls;
    this.urls = new Map();
    for (const { nodeId, incarnation, httpUrl, status } of members)
      if (httpUrl !== null && status !== 'DOWN' && status !== 'LEFT') this.urls.set(nodeId, { incarnation, httpUrl });
    for (const nodeId of this.kept.keys()) {
      const now = this.urls.get(nodeId);
      const then = before.get(nodeId);
      if (now?.incarnation !== then?.incarnation || now?.httpUrl !== then?.httpUrl) this.kept.delete(nodeId);
    }
    for (const member of members) if (isUnreached(member)) this.checkToo(member);
  }

  /** Tries a member that others cannot reach, even without requests for it. One failure then confirms their report. */
  private checkToo({ nodeId, incarnation }: MemberStatusView): void {
    const url = this.urls.get(nodeId)?.httpUrl;
    if (url === undefined || this.kept.has(nodeId) || this.checking.has(nodeId) || this.checking.size >= KEPT_MAX)
      return;
    const { runProbe = connection, connectTimeoutMs } = this.options;
    this.checking.add(nodeId);
    void runProbe(url, connectTimeoutMs).then((way) => {
      if (way !== null)
        for (let count = 0; count < REPORT_FROM_FAILURES; count++) this.onReachability({ nodeId, incarnation }, way);
      setTimeout(() => this.checking.delete(nodeId), POLL_EVERY_MS).unref();
    });
  }

  /** The list for the next heartbeat. */
  unreached(): Unreached[] {
    return [...this.kept].flatMap(([nodeId, { incarnation, failures, why }]) =>
      failures < REPORT_FROM_FAILURES ? [] : [{ nodeId, incarnation, why }],
    );
  }

  close(): void {
    clearTimeout(this.timer);
    this.kept.clear();
  }

  private async pollAgain(): Promise<void> {
    const { runProbe = connection, connectTimeoutMs } = this.options;
    await Promise.all(
      [...this.kept].map(async ([nodeId, { incarnation }]) => {
        const url = this.urls.get(nodeId)?.httpUrl;
        const way = url === undefined ? null : await runProbe(url, connectTimeoutMs);
        if (way !== null && this.kept.get(nodeId)?.incarnation === incarnation)
          this.onReachability({ nodeId, incarnation }, way);
      }),
    );
    this.timer = this.kept.size === 0 ? undefined : setTimeout(() => void this.pollAgain(), POLL_EVERY_MS).unref();
  }
}

const isUnreached = ({ healthGate, failing }: MemberStatusView): boolean =>
  healthGate?.by === 'served' || failing?.cause === 'unreached';

/** Probes by TCP. Null if the result is inconclusive. */
function connection(httpUrl: string, timeLimitMs: number): Promise<Reachability | null> {
  const { hostname, port, protocol } = new URL(httpUrl);
  const { promise, resolve } = Promise.withResolvers<Reachability | null>();
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  const socket: Socket = connect({
    host,
    port: Number(port) || (protocol === 'https:' ? 443 : 80),
    lookup: memberLookup,
  });
  limitConnect(socket, { host, timeoutMs: timeLimitMs });
  const end = (way: Reachability | null): void => {
    socket.destroy();
    resolve(way);
  };
  socket.on('connect', () => end('open'));
  socket.on('error', (error: NodeJS.ErrnoException) => end(wayOfError(error.code ?? '')));
  return promise;
}
