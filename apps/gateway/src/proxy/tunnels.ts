/**
 * Upgraded connections, such as WebSockets. Bytes are copied between the sockets unread, with back-pressure. One side
 * may close its direction while the other still sends.
 */
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { withinMs } from '@muster/base';
import type { MemberStatusView } from '@muster/contracts';
import { whileAllowed } from '@muster/service-host';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { Occupancy } from './occupancy.js';
import { noteForwarded } from './spent-buffers.js';
import { closeFrame } from './web-socket-close.js';

export interface TunnelLimits {
  /** Maximum number of open tunnels. */
  readonly upgradesMax: number;
  /** How long a tunnel may carry no byte in either direction. Milliseconds. */
  readonly upgradeIdleMs: number;
  /** How long tunnels may stay open once the gateway shuts down. Milliseconds. */
  readonly upgradeDrainMs: number;
}

export interface Tunnel {
  readonly client: Socket;
  readonly member: Socket;
  readonly nodeId: string;
  readonly incarnation: number;
  readonly isWebSocket: boolean;
}

type Why = 'closed' | 'broken' | 'idle' | 'member-down' | 'member-left' | 'signed-out' | 'ending';

/** Idle time before TCP keep-alive probes start. Milliseconds. */
export const KEEP_ALIVE_MS = 30_000;
/** A pause of this length counts as the end of a frame. Milliseconds. */
const STILL_MS = 20;
/** Maximum number of waits for such a pause. */
const STILL_TRIES = 25;
/** Time that both peers get to close before their sockets are destroyed. Milliseconds. */
const GOODBYE_MS = 1000;
/** Time between checks of a caller's credential. It grows with the number of tunnels, to spare the session store. */
const RECHECK_MS = 2000;
const RECHECK_MS_PER_TUNNEL = 1;

export class Tunnels {
  private readonly open = new Map<Tunnel, (why: Why) => void>();
  /** Tunnels to LEAVING members. */
  private readonly leaving = new WeakSet<Tunnel>();
  private readonly ended: Counter<'why'>;
  private isEnding = false;
  private onEmpty: () => void = () => {};

  constructor(
    private readonly limits: TunnelLimits,
    metrics: Registry,
    private readonly occupancy: Occupancy,
  ) {
    const { open } = this;
    new Gauge({
      name: 'gateway_upgrades_open',
      help: 'Connections that speak another protocol than HTTP, such as WebSockets',
      registers: [metrics],
      collect() {
        this.set(open.size);
      },
    });
    this.ended = new Counter({
      name: 'gateway_upgrades_ended_total',
      help: 'Upgraded connections that ended, by cause: closed by a side, broken, idle, member-down, member-left, signed-out, or ending with this gateway',
      labelNames: ['why'],
      registers: [metrics],
    });
  }

  /** Why a new tunnel would be refused, or null. */
  whyNone(): 'ending' | 'full' | null {
    if (this.isEnding) return 'ending';
    return this.occupancy.count >= this.limits.upgradesMax ? 'full' : null;
  }

  /** Pipes two sockets together until both close. The caller has forwarded any bytes read earlier. */
  join(tunnel: Tunnel, isStillAllowed: (() => Promise<boolean>) | null): void {
    const { client, member } = tunnel;
    let why: Why = 'closed';
    let left = 2;
    this.occupancy.enter();
    this.open.set(tunnel, (reason) => {
      if (why !== 'closed') return;
      why = reason;
      void goodbye(tunnel);
    });
    // Registered before `pipe`, which ends the client's side on the same event.
    member.once('end', () => this.announceLeaving(tunnel));
    for (const [socket, other] of [
      [client, member],
      [member, client],
    ] as const) {
      // One side may keep sending after the other has ended.
      socket.allowHalfOpen = true;
      socket.setTimeout(0).setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
      socket.on('error', () => {
        if (why === 'closed') why = 'broken';
        other.destroy();
      });
      socket.on('close', () => {
        // The socket was cut, so the other side has no reader left.
        if (!socket.readableEnded || !socket.writableFinished) other.destroy();
        if (--left > 0) return;
        this.open.delete(tunnel);
        this.occupancy.leave();
        this.ended.inc({ why });
        if (this.open.size === 0) this.onEmpty();
      });
      socket.on('data', noteForwarded).pipe(other);
    }
    // Every byte passes both sockets: one timer is enough.
    client.setTimeout(this.limits.upgradeIdleMs, () => this.open.get(tunnel)?.('idle'));
    const recheckMs = RECHECK_MS + RECHECK_MS_PER_TUNNEL * this.occupancy.count;
    if (isStillAllowed !== null)
      whileAllowed(client, isStillAllowed, recheckMs, () => this.open.get(tunnel)?.('signed-out'));
    if (client.destroyed) member.destroy();
  }

  /** Ends tunnels to members that are gone. If the host is gone too, the socket would not report it. */
  update(members: readonly MemberStatusView[]): void {
    if (this.open.size === 0) return;
    const gone = new Map(members.map((member) => [member.nodeId, member]));
    for (const [tunnel, end] of this.open) {
      const member = gone.get(tunnel.nodeId);
      if (member === undefined) continue;
      if (member.incarnation > tunnel.incarnation || member.status === 'DOWN') end('member-down');
      else if (member.status === 'LEFT') end('member-left');
      else if (member.status === 'LEAVING' && !this.leaving.has(tunnel)) {
        this.leaving.add(tunnel);
        setTimeout(() => end('member-left'), this.limits.upgradeDrainMs).unref();
      }
    }
  }

  /** An exiting process sends no close frame. Send one for it, so that the client knows it may reconnect. */
  private announceLeaving(tunnel: Tunnel): void {
    const { client, isWebSocket } = tunnel;
    if (isWebSocket && this.leaving.has(tunnel) && client.writable) client.write(closeFrame(null));
  }

  /** Refuses new tunnels, waits up to `upgradeDrainMs` for open ones, then closes them on both sides. */
  async close(): Promise<void> {
    this.isEnding = true;
    const isEmpty = new Promise<void>((resolve) => (this.onEmpty = resolve));
    if (this.open.size === 0) return;
    await withinMs(isEmpty, this.limits.upgradeDrainMs);
    for (const end of this.open.values()) end('ending');
    if (this.open.size > 0) await isEmpty;
  }
}

/**
 * Frames are not decoded, so a pause counts as a frame boundary. Without a pause, the receiver may see a broken frame
 * instead of the close code.
 */
async function goodbye({ client, member, isWebSocket }: Tunnel): Promise<void> {
  if (isWebSocket) await Promise.all([silenceOf(member), silenceOf(client)]);
  for (const [socket, other, mask] of [
    [client, member, null],
    [member, client, randomBytes(4)],
  ] as const) {
    socket.unpipe(other);
    socket.resume();
    if (!socket.writable) continue;
    if (isWebSocket) socket.write(closeFrame(mask));
    socket.end();
  }
  await pause(GOODBYE_MS, undefined, { ref: false });
  client.destroy();
  member.destroy();
}

async function silenceOf(socket: Socket): Promise<void> {
  for (let n = 0, before = -1; n < STILL_TRIES && socket.bytesRead !== before; n++) {
    before = socket.bytesRead;
    await pause(STILL_MS);
  }
}
