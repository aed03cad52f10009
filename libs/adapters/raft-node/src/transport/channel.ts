/** Opens and accepts connections over TCP or mutual TLS. */
import { connect as connectTcp, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer, type Server as TlsServer, TLSSocket } from 'node:tls';

/** PEM texts. Each side presents a certificate signed by `ca`, with its node id as a subject alternative name. */
export interface TlsOptions {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  /** Also talks to members without TLS, while a group migrates to it. Cannot be changed at run time. */
  readonly allowPlain?: boolean;
}

/** Members authenticate each other with these. */
export interface Credentials {
  /** The first is used to authenticate; all are accepted. */
  readonly secrets: readonly string[];
  readonly tls: TlsOptions | null;
}

const tlsOf = ({ cert, key, ca }: TlsOptions) => ({ cert, key, ca, minVersion: 'TLSv1.3' }) as const;
/** First byte of a TLS connection (RFC 8446, section 5.1). No valid frame length starts with this byte. */
const HANDSHAKE = 0x16;

export function dial(address: string, nodeId: string, tls: TlsOptions | null): Socket {
  const { host, port } = addressOf(address);
  // The certificate names the member, not the host: members may move.
  if (tls !== null) return connectTls({ host, port, ...tlsOf(tls), servername: nodeId });
  return connectTcp({ host, port });
}

export interface Arrivals {
  /** A new, unauthenticated connection. */
  readonly onConnection: (connection: Socket) => void;
  /** `socket` is ready for I/O. `connection` is its underlying TCP socket. */
  readonly onSocket: (socket: Socket, connection: Socket) => void;
}

export function listener(tls: TlsOptions | null, { onConnection, onSocket }: Arrivals): Server {
  if (tls === null) {
    return createTcpServer((socket) => {
      onConnection(socket);
      onSocket(socket, socket);
    });
  }
  // The key is unique among open connections.
  const byCaller = new Map<string, Socket>();
  const callerOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
  const server = createTlsServer({ ...tlsOf(tls), requestCert: true, rejectUnauthorized: true }, (socket) => {
    const connection = byCaller.get(callerOf(socket));
    if (connection === undefined) socket.destroy();
    else onSocket(socket, connection);
  });
  const [takeTls] = server.listeners('connection') as ((this: Server, connection: Socket) => void)[];
  server.removeAllListeners('connection');
  return server.on('connection', (connection: Socket) => {
    const caller = callerOf(connection);
    byCaller.set(caller, connection);
    connection.once('close', () => byCaller.delete(caller));
    onConnection(connection);
    if (tls.allowPlain !== true) return takeTls?.call(server, connection);
    firstByteOf(connection, (byte) => {
      if (byte === HANDSHAKE) takeTls?.call(server, connection);
      else onSocket(connection, connection);
    });
  });
}

/** Replaces the certificates for new connections. Open ones are unaffected. */
export function renewListener(server: Server, tls: TlsOptions): void {
  (server as TlsServer).setSecureContext(tlsOf(tls));
}

/** Peeks at the first byte without consuming it. */
function firstByteOf(connection: Socket, take: (byte: number | undefined) => void): void {
  const fail = (): void => void connection.destroy();
  connection.on('error', fail);
  connection.once('data', (first: Buffer) => {
    connection.pause().off('error', fail);
    connection.unshift(first);
    take(first[0]);
    process.nextTick(() => connection.resume());
  });
}

/** Whether a TLS connection failed because the peer does not use TLS. */
export const speaksNoTls = (fault: Error | null): boolean =>
  /wrong version number|packet length too long|unexpected message|record layer failure/.test(fault?.message ?? '');

/** What went wrong, for an operator. */
export const problemOf = (fault: Error): string =>
  speaksNoTls(fault)
    ? 'it speaks no TLS: give it a certificate, and set tls.allowPlain at all coordinators until each has one'
    : fault.message;

/** Whether the peer's certificate, already verified against `ca`, names this member. Always true without TLS. */
export function isCertifiedAs(socket: Socket, nodeId: string): boolean {
  if (!(socket instanceof TLSSocket)) return true;
  const names = socket.getPeerCertificate().subjectaltname ?? '';
  return names.split(', ').includes(`DNS:${nodeId}`);
}

export function addressOf(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':');
  const port = Number(address.slice(colon + 1));
  if (colon < 1 || !Number.isInteger(port) || port < 1 || port > 65_535)
    throw new RangeError(`'${address}' is no address of a member: write host:port`);
  return { host: address.slice(0, colon).replace(/^\[(.*)\]$/, '$1'), port };
}
