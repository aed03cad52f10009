/**
 * The HTTP/2 connections to one member. Calls share a connection, and another one opens when all are full. A call gets
 * a connection only after the member has sent its settings, so a member that never answers has never got the call.
 */
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import type { Socket } from 'node:net';
import type { MemberStatusView } from '@muster/contracts';
import { CONNECT_TIMEOUT } from '@muster/net';
import { CONNECTION_WINDOW_BYTES, sessionMegabytesFor } from '@muster/service-host';
import type { Connector } from '../connector.js';
import { RESPONSE_HEADERS_MAX } from './pools.js';
import { KEEP_ALIVE_MS } from './tunnels.js';

/** One call's place on a connection. */
export interface Place {
  readonly session: ClientHttp2Session;
  release(): void;
}

/** A call that waits for a place. Exactly one of the two methods is called, unless the call leaves first. */
export interface Waiter {
  onPlace(place: Place): void;
  onNoConnection(error: Error): void;
}

interface Connection extends Place {
  callCount: number;
  callsMax: number;
}

const CALLS_MAX = 1000;
/** A connection is replaced long before it runs out of stream ids. */
const STREAM_ID_MAX = 2 ** 30;
/** A connection without calls is closed after this time, so that those of a burst are freed. Milliseconds. */
const IDLE_MS = 60_000;
const OPTIONS = {
  settings: { enablePush: false, maxHeaderListSize: RESPONSE_HEADERS_MAX },
  maxHeaderListPairs: 1000,
  maxSessionMemory: sessionMegabytesFor(CALLS_MAX),
  strictSingleValueFields: false,
};

/** Returns the member with the address at which it takes gRPC calls: its `rpc-url`, or else its HTTP address. */
export function atGrpcAddress(member: MemberStatusView): MemberStatusView {
  const announced = member.tags['rpc-url'];
  const url = announced === undefined ? null : URL.parse(announced);
  if (url === null || url.port === '') return member;
  const httpUrl = `${url.protocol === 'https:' ? 'https' : 'http'}://${url.host}`;
  return URL.canParse(httpUrl) ? { ...member, httpUrl } : member;
}

export class MemberSessions {
  readonly url: URL;
  private readonly connections = new Set<Connection>();
  private readonly waiters = new Set<Waiter>();
  private isConnecting = false;
  private isClosed = false;

  constructor(
    origin: string,
    private readonly connect: Connector,
    /** The longest wait for the settings of a member that has accepted the connection. Milliseconds. */
    private readonly settingsMsMax: number,
  ) {
    this.url = new URL(origin);
  }

  enter(waiter: Waiter): void {
    const place = this.takePlace();
    if (place !== null) return waiter.onPlace(place);
    this.waiters.add(waiter);
    if (!this.isConnecting) this.open();
  }

  leave(waiter: Waiter): void {
    this.waiters.delete(waiter);
  }

  /** Calls under way run to their end. */
  async close(): Promise<void> {
    this.isClosed = true;
    for (const { session } of this.connections) session.close();
  }

  private takePlace(): Place | null {
    for (const connection of this.connections) {
      // A session is closed as soon as the member has said GOAWAY.
      if (connection.callCount >= connection.callsMax || connection.session.closed || connection.session.destroyed)
        continue;
      connection.callCount += 1;
      return connection;
    }
    return null;
  }

  private open(): void {
    this.isConnecting = true;
    const { protocol, host, hostname, port } = this.url;
    this.connect({ protocol, host, hostname: hostname.replace(/^\[|\]$/g, ''), port }, (error, socket) =>
      error === null ? this.handshake(socket) : this.fail(error),
    );
  }

  private handshake(socket: Socket): void {
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    const session = connectHttp2(this.url, { ...OPTIONS, createConnection: () => socket });
    const late = Object.assign(new Error(`no HTTP/2 settings within ${this.settingsMsMax} ms`), {
      code: CONNECT_TIMEOUT,
    });
    const timer = setTimeout(() => session.destroy(late), this.settingsMsMax);
    let fault: Error | undefined;
    const onClose = (): void => {
      clearTimeout(timer);
      socket.destroy();
      this.fail(
        fault === late ? late : new Error(`${this.url.host} does not speak gRPC, or needs TLS`, { cause: fault }),
      );
    };
    session.on('error', (error: Error) => (fault = error)).once('close', onClose);
    session.once('remoteSettings', () => {
      clearTimeout(timer);
      session.off('close', onClose);
      this.add(session);
    });
  }

  private add(session: ClientHttp2Session): void {
    const readCallsMax = (): number => Math.min(CALLS_MAX, session.remoteSettings.maxConcurrentStreams ?? CALLS_MAX);
    let endedCount = 0;
    const connection: Connection = {
      session,
      callCount: 0,
      callsMax: readCallsMax(),
      release() {
        connection.callCount -= 1;
        if (2 * ++endedCount > STREAM_ID_MAX) session.close();
      },
    };
    if (session.closed || session.destroyed || connection.callsMax === 0) {
      session.destroy();
      return this.fail(new Error('it takes no calls on a new connection'));
    }
    this.connections.add(connection);
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
    session.setTimeout(IDLE_MS);
    session.on('timeout', () => connection.callCount > 0 || session.destroy());
    session.on('remoteSettings', () => (connection.callsMax = readCallsMax()));
    session.once('close', () => this.connections.delete(connection));
    this.isConnecting = false;
    for (const waiter of this.takeWaiters()) this.enter(waiter);
    if (this.isClosed) session.close();
  }

  private fail(error: Error): void {
    this.isConnecting = false;
    for (const waiter of this.takeWaiters()) waiter.onNoConnection(error);
  }

  private takeWaiters(): Waiter[] {
    const waiters = [...this.waiters];
    this.waiters.clear();
    return waiters;
  }
}
