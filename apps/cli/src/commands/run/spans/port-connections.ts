/** Lists the TCP connections of the program's port, from the tables that Linux keeps for each network namespace. */
import { createReadStream } from 'node:fs';
import { isIPv4 } from 'node:net';
import { endianness } from 'node:os';
import type { Connection } from '@muster/spans';

const TABLES = ['/proc/net/tcp', '/proc/net/tcp6'];
/** A port with more connections is not followed, because the wrapper shares its program's memory limit. */
const CONNECTIONS_MAX = 30_000;
const STATE = { established: '01', timeWait: '06', closeWait: '08', listen: '0A' };
/** Matches the end of an address, which is the same for IPv4 in both tables, with the ports, state and unread bytes. */
const ROW = /: \w*(\w{8}):(\w{4}) \w*(\w{8}):(\w{4}) (\w\w) \w{8}:(\w{8})/;
const ANY_ADDRESS = '00000000';
/** The end of `::1` on a little-endian machine. A server that listens on `localhost` has it beside 127.0.0.1. */
const IPV6_LOOPBACK = '01000000';

export interface Port {
  readonly host: string;
  readonly port: number;
}

const toHex = (number: number, length: number): string => number.toString(16).toUpperCase().padStart(length, '0');

function encodeHost(host: string): string | undefined {
  const bytes = isIPv4(host) ? host.split('.').map((byte) => toHex(Number(byte), 2)) : undefined;
  return (endianness() === 'LE' ? bytes?.toReversed() : bytes)?.join('');
}

/** Resolves with undefined if the system has no such tables, or if the port has too many connections. */
export async function readConnections(port: Port): Promise<Connection[] | undefined> {
  const [mark, rows] = [`:${toHex(port.port, 4)} `, [] as string[]];
  for (const table of TABLES) {
    let rest = '';
    try {
      for await (const chunk of createReadStream(table, 'latin1') as AsyncIterable<string>) {
        const lines = (rest + chunk).split('\n');
        rest = lines.pop() ?? '';
        rows.push(...lines.filter((line) => line.includes(mark)));
        if (rows.length > CONNECTIONS_MAX) return undefined;
      }
    } catch {
      // A system without IPv6 has only the first table.
      if (table === TABLES[0]) return undefined;
    }
  }
  return parseConnections(rows, port);
}

export function parseConnections(lines: readonly string[], { host, port }: Port): Connection[] {
  const own = toHex(port, 4);
  const rows = lines.flatMap((line) => {
    const [, local = '', localPort = '', remote = '', remotePort = '', state, unread = '0'] = ROW.exec(line) ?? [];
    if (localPort === own) return { address: local, peer: remote, peerPort: remotePort, state, unread };
    // The side that closes first keeps the row, which may be a client on this machine.
    const isOfClient = remotePort === own && state === STATE.timeWait && local === remote;
    return isOfClient ? { address: remote, peer: local, peerPort: localPort, state, unread } : [];
  });
  // Several programs may listen on one port, each at an address of its own.
  const listeners = new Set(rows.filter(({ state }) => state === STATE.listen).map(({ address }) => address));
  const isShared = [...listeners].filter((address) => address !== ANY_ADDRESS && address !== IPV6_LOOPBACK).length > 1;
  const ownAddress = encodeHost(host);
  return rows
    .filter(({ state, address }) => state !== STATE.listen && (!isShared || address === ownAddress))
    .map(({ peer, peerPort, state, unread }) => ({
      key: peer + peerPort,
      peerPort: parseInt(peerPort, 16),
      state: state === STATE.closeWait ? 'left' : state === STATE.established ? 'open' : 'closed',
      // The end of the client's stream counts as one byte.
      unreadBytes: Math.max(0, parseInt(unread, 16) - Number(state === STATE.closeWait)),
    }));
}
