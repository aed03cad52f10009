/**
 * A UDP port that replies from the address that was queried, because resolvers drop a reply from any other.
 *
 * Node does not tell a wildcard socket where a datagram was sent. So each address of the machine gets its own socket,
 * and a datagram that still reaches the wildcard socket starts a search for new addresses.
 */
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Listening } from './listen-tcp.js';

/** Null: no reply. */
export type Reply = (message: Buffer) => Promise<Buffer | null>;

const SEARCH_PAUSE_MS = 500;
const IS_LINUX = process.platform === 'linux';
/** Linux answers on all of 127.0.0.0/8, and lists only 127.0.0.1. Debian gives 127.0.1.1 to the host name. */
const LOOPBACKS = IS_LINUX ? [...Array.from({ length: 254 }, (_, at) => `127.0.0.${at + 1}`), '127.0.1.1'] : [];
/** On Linux, only processes of the same user can share a port by `reusePort`. Most other systems lack it. */
const SHARED = IS_LINUX ? { reusePort: true } : { reuseAddr: true };
const WILDCARDS = new Map([
  ['0.0.0.0', ['0.0.0.0']],
  ['::', ['0.0.0.0', '::']],
]);

export async function listenUdp(listening: Listening, reply: Reply, addresses = ownAddresses): Promise<void> {
  await new UdpPort(listening, reply, addresses).open();
}

class UdpPort {
  private readonly sockets = new Set<Socket>();
  private readonly byAddress = new Map<string, Socket>();
  private readonly wildcards: readonly string[];
  /** The addresses that the latest search has added. */
  private added: Promise<readonly string[]> = Promise.resolve([]);
  private searchAtMs = 0;

  constructor(
    private readonly listening: Listening,
    private readonly reply: Reply,
    private readonly addresses: () => readonly string[],
  ) {
    this.wildcards = WILDCARDS.get(listening.host) ?? [];
    listening.signal.addEventListener('abort', () => this.sockets.forEach((socket) => this.close(socket)));
  }

  async open(): Promise<void> {
    if (this.wildcards.length === 0) return void (await this.bind(this.listening.host));
    for (const wildcard of this.wildcards) await this.bind(wildcard);
    await this.search();
  }

  private async bind(address: string): Promise<Socket> {
    const { port, signal, count } = this.listening;
    signal.throwIfAborted();
    const type = isIPv6(address) ? 'udp6' : 'udp4';
    const socket = createSocket({ type, ipv6Only: type === 'udp6', ...(this.wildcards.length > 0 && SHARED) });
    const answer = async (message: Buffer, from: RemoteInfo): Promise<void> => {
      const bytes = await this.reply(message);
      if (bytes === null) return;
      const newer = this.wildcards.includes(address) ? await this.newSocket(address) : undefined;
      (newer ?? socket).send(bytes, from.port, from.address);
    };
    socket.on('message', (message, from) => void answer(message, from).catch(() => count('dropped')));
    this.sockets.add(socket);
    try {
      const bound = once(socket, 'listening');
      socket.bind(port, address);
      await bound;
    } catch (error) {
      this.close(socket);
      throw error;
    }
    return socket.on('error', () => count('dropped'));
  }

  /**
   * If exactly one address of this IP family is new, the query went to it. Otherwise the resolver's retry reaches the
   * right socket.
   */
  private async newSocket(wildcard: string): Promise<Socket | undefined> {
    if (performance.now() >= this.searchAtMs) {
      this.searchAtMs = Number.POSITIVE_INFINITY;
      this.added = this.search().finally(() => (this.searchAtMs = performance.now() + SEARCH_PAUSE_MS));
    }
    const [address, other] = (await this.added).filter((one) => isIPv6(one) === isIPv6(wildcard));
    return address === undefined || other !== undefined ? undefined : this.byAddress.get(address);
  }

  private async search(): Promise<string[]> {
    const wanted = new Set(this.addresses().filter((one) => this.wildcards.includes(isIPv6(one) ? '::' : '0.0.0.0')));
    for (const [address, socket] of this.byAddress)
      if (!wanted.has(address) && this.byAddress.delete(address)) this.close(socket);
    const added: string[] = [];
    for (const address of wanted) {
      if (this.byAddress.has(address)) continue;
      // A new IPv6 address cannot be bound while the system tests it for duplicates. The next search tries again.
      const socket = await this.bind(address).catch(() => null);
      if (socket === null) continue;
      this.byAddress.set(address, socket);
      added.push(address);
    }
    return added;
  }

  private close(socket: Socket): void {
    if (this.sockets.delete(socket)) socket.close();
  }
}

function ownAddresses(): readonly string[] {
  const listed = Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
    all.map(({ address, scopeid = 0 }) => (scopeid === 0 ? address : `${address}%${name}`)),
  );
  return [...listed, ...LOOPBACKS];
}
