/**
 * Runs one connection to one coordinator. It starts as an HTTP upgrade, and then carries JSON lines in both directions.
 *
 * The connection only reports messages and its own end. The lane decides where to connect and what to send.
 */
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { LookupFunction, Socket } from 'node:net';
import { systemTimers, type Timer, type Timers } from '@muster/base';
import type { AgentMessage, CoordinatorMessage } from '@muster/contracts';
import { LineSplitter, sendRequest, type TlsConnectOptions, tlsFault } from '@muster/net';
import { readCoordinatorMessage } from './read-message.js';

export interface ConnectionOptions {
  /** This is the coordinator's base URL, which ends with a slash. */
  readonly url: string;
  readonly wire: { readonly path: string; readonly protocol: string; readonly lineBytesMax: number };
  readonly hello: AgentMessage;
  readonly timers?: Timers;
  /**
   * The welcome may take this much longer, because other agents may be ahead in the coordinator's accept backlog.
   * Default: 0.
   */
  readonly backlogMs?: number;
  readonly token?: string | undefined;
  readonly tls?: TlsConnectOptions | undefined;
  readonly lookup?: LookupFunction;
  readonly onMessage: (message: CoordinatorMessage) => void;
  /** This is called for a line that is skipped because it is unreadable or comes before the welcome. */
  readonly onUnread: () => void;
  /** This is called if the user has to change the address, the token or a certificate. `onEnd` is called afterwards. */
  readonly onRefused?: (reason: string) => void;
  /** This is called exactly once when the connection ends, whatever the cause. */
  readonly onEnd: (reason: string) => void;
}

/** A lane runs on a `LaneConnection`, or on a `RelayedConnection`. */
export interface Connection {
  /** Sends a message. Returns false if the connection is not open, or if the coordinator is not reading. */
  send(message: AgentMessage): boolean;
  close(reason: string): void;
}

/** The welcome must arrive within this time after connecting starts. */
export const OPEN_MS_MAX = 2000;
/** Nothing is sent while more than this many bytes wait in the socket, because the coordinator is then not reading. */
export const UNSENT_BYTES_MAX = 64 * 1024;
const KEEP_ALIVE_MS = 5000;
/** A coordinator's 403 has this status text if the client certificate is missing or invalid. */
const CERTIFICATE_REQUIRED = 'Certificate Required';
/** The status text of a coordinator that has no tokens, and therefore refuses other machines. */
const LOCAL_ONLY = 'Local Only';
export const WHY_LOCAL_ONLY =
  'it has no tokens, so it serves only its own machine (403): set access.rolesFile or access.open there';
/** A token is sent only if it has just these characters, because Node throws on any other character in a header. */
const SENDABLE = /^[\t\x20-\x7e\x80-\xff]*$/;

export const sendable = (token: string | undefined): string | undefined =>
  token !== undefined && SENDABLE.test(token) ? token : undefined;

export class LaneConnection implements Connection {
  private socket: Socket | null = null;
  private readonly request: ClientRequest;
  private openLimit: Timer;
  private hasEnded = false;
  private isWelcomed = false;

  constructor(private readonly options: ConnectionOptions) {
    const { url, wire, token, tls, lookup, timers = systemTimers } = options;
    const target = new URL(wire.path.slice(1), url);
    this.request = sendRequest(target, {
      token: sendable(token),
      tls,
      ...(lookup && { lookup }),
      headers: { connection: 'Upgrade', upgrade: wire.protocol },
    });
    this.openLimit = timers.wakeAfter(OPEN_MS_MAX, () => this.overdue(timers));
    this.request.on('error', (error) => this.failed(error));
    this.request.on('response', (response) => this.refused(response));
    this.request.on('upgrade', (response, socket, head) => this.opened(response, socket as Socket, head));
  }

  send(message: AgentMessage): boolean {
    const { socket } = this;
    if (socket === null || this.hasEnded || socket.writableLength > UNSENT_BYTES_MAX) return false;
    socket.write(`${JSON.stringify(message)}\n`);
    return true;
  }

  /** Closes the connection immediately. Data that was already sent still arrives. */
  close(reason: string): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.openLimit.cancel();
    this.request.destroy();
    this.socket?.destroy();
    this.options.onEnd(reason);
  }

  /**
   * Handles a late welcome. An established connection waits `backlogMs` longer, because a closed connection keeps its
   * place in the accept backlog: if all agents gave up early, a busy coordinator would accept only closed connections.
   */
  private overdue(timers: Timers): void {
    const backlogMs = this.request.socket?.connecting === false ? (this.options.backlogMs ?? 0) : 0;
    const giveUp = (): void => this.close(`no welcome within ${OPEN_MS_MAX + backlogMs} ms`);
    if (backlogMs === 0) giveUp();
    else this.openLimit = timers.wakeAfter(backlogMs, giveUp);
  }

  private failed(error: Error): void {
    const reason = tlsFault(error);
    if (reason !== null) this.options.onRefused?.(reason);
    this.close(reason ?? error.message);
  }

  private refused(response: IncomingMessage): void {
    const reason = whyRefused(response, this.options.token);
    if (reason !== null) this.options.onRefused?.(reason);
    this.close(reason ?? `no lane there: it answered ${response.statusCode}`);
  }

  private opened(response: IncomingMessage, socket: Socket, head: Buffer): void {
    if (this.hasEnded) return void socket.destroy();
    this.socket = socket;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on('error', (error) => this.close(error.message));
    socket.on('close', () => this.close('the coordinator closed it'));
    if (response.headers.upgrade !== this.options.wire.protocol)
      return this.close(`it speaks ${response.headers.upgrade}`);
    const splitter = new LineSplitter(this.options.wire.lineBytesMax);
    const read = (piece: Buffer): void => {
      const lines = splitter.push(piece);
      if (lines === null) return this.close('a line is too long');
      for (const line of lines) this.read(line);
    };
    socket.on('data', read);
    this.send(this.options.hello);
    if (head.length > 0) read(head);
  }

  private read(line: string): void {
    if (this.hasEnded) return;
    const message = readCoordinatorMessage(line);
    if (message === null) return this.options.onUnread();
    // Messages before the welcome are ignored, because the coordinator does not know this node yet.
    if (message.kind !== 'welcome' && !this.isWelcomed) return this.options.onUnread();
    this.isWelcomed = true;
    this.openLimit.cancel();
    this.options.onMessage(message);
  }
}

export function whyTokenFails(token: string | undefined): string {
  if (token !== sendable(token))
    return 'the token contains a line break or another character that HTTP does not allow (401)';
  return `it wants a token with the role agent, and ${token === undefined ? 'none is set' : 'does not know ours'} (401)`;
}

/** Returns what the user has to change, or null for an answer that may be temporary, such as 503. */
function whyRefused({ statusCode, statusMessage }: IncomingMessage, token: string | undefined): string | null {
  switch (statusCode ?? 0) {
    case 200:
    case 404:
      return `this address takes no agents (${statusCode}): list the coordinators themselves (port 8081 by default), not a gateway or proxy`;
    case 401:
      return whyTokenFails(token);
    case 403:
      if (statusMessage === LOCAL_ONLY) return WHY_LOCAL_ONLY;
      return statusMessage === CERTIFICATE_REQUIRED
        ? 'it wants to see a certificate of an authority that it trusts: set tls.certFile and tls.keyFile, or the option tls of the agent'
        : 'our token does not permit that (403)';
    default:
      return null;
  }
}
