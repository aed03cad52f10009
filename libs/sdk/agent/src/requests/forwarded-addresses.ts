/**
 * Finds the address of a request's client among those that its headers name.
 *
 * A client can put anything before the addresses that proxies append, and can send the header of a CDN that is not
 * there. It cannot remove what a proxy adds. So the place of the first address in ordinary requests is learned, and a
 * request that names more is read at that place.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { type ClientAddress, readClientAddress } from '@muster/counting';

/** The headers of CDNs come first, because a proxy behind a CDN may replace `X-Forwarded-For` with the CDN's address. */
const HEADERS = [
  'cf-connecting-ip',
  'true-client-ip',
  'fastly-client-ip',
  'x-original-forwarded-for',
  'x-forwarded-for',
  'x-real-ip',
  'forwarded',
];
const FORWARDED_FOR = /\bfor=([^;,]+)/i;
/** Cloudflare names this one address as the client of all requests that pass through a Worker. */
const CLOUDFLARE_WORKERS = '2a06:98c0:3600:';
/** Only the end of a header is read, so that a huge header costs no more than a usual one. */
const PARSED_LENGTH_MAX = 256;
const ENTRIES_MAX = 8;
/**
 * A place is usual once so many clients, and this share of the requests, have their first address there. A monitor or a
 * few scanners that bypass a proxy must not turn all users behind it into one client.
 */
const USUAL = { clients: 5, share: 0.2 };
/** The counts are halved at this number of requests, so that a new proxy is learned. */
const COUNT_MAX = 10_000;

interface Place {
  /** The index in `HEADERS`. The peer of the connection comes after all headers. */
  readonly header: number;
  /** The position in that header, counted from its end, beginning with 1. */
  readonly depth: number;
  count: number;
  readonly hosts: Set<number>;
}

type FindPeer = () => ClientAddress | undefined;

const NO_ENTRIES: readonly string[] = [];
const isPublic = (address: ClientAddress | undefined): address is ClientAddress => Boolean(address?.network);
const isNearer = (place: Place, other: Place): boolean =>
  place.header === other.header ? place.depth < other.depth : place.header > other.header;

function listEntries(headers: IncomingHttpHeaders, header: number): readonly string[] {
  const value = headers[HEADERS[header] ?? ''];
  if (typeof value !== 'string') return NO_ENTRIES;
  const entries = value.includes(',') ? value.slice(-PARSED_LENGTH_MAX).split(',').slice(-ENTRIES_MAX) : [value];
  return HEADERS[header] === 'forwarded'
    ? entries.map((entry) => FORWARDED_FOR.exec(entry.slice(0, PARSED_LENGTH_MAX))?.[1] ?? '')
    : entries;
}

function readEntry(entry = ''): ClientAddress | undefined {
  const text = entry.trimStart();
  return text.startsWith(CLOUDFLARE_WORKERS) ? undefined : readClientAddress(text);
}

export class ForwardedAddresses {
  private readonly places = new Map<number, Place>();
  private count = 0;
  private usual: Place | undefined;

  find(headers: IncomingHttpHeaders, findPeer: FindPeer): ClientAddress | undefined {
    const first = this.findFirst(headers, findPeer);
    const { usual } = this;
    if (usual === undefined || first.place === usual) return first.address;
    const atUsual =
      usual.header === HEADERS.length ? findPeer() : readEntry(listEntries(headers, usual.header).at(-usual.depth));
    // A private address may be that of a proxy, which many clients share.
    return isNearer(usual, first.place) && isPublic(atUsual) ? atUsual : first.address;
  }

  private findFirst(
    headers: IncomingHttpHeaders,
    findPeer: FindPeer,
  ): { readonly place: Place; readonly address: ClientAddress | undefined } {
    for (let header = 0; header < HEADERS.length; header++) {
      const entries = listEntries(headers, header);
      for (let depth = entries.length; depth > 0; depth--) {
        const address = readEntry(entries.at(-depth));
        if (address !== undefined) return { place: this.learn(header, depth, address), address };
      }
    }
    const address = findPeer();
    return { place: this.learn(HEADERS.length, 1, address), address };
  }

  /** Callers with private addresses pass other proxies than users do, so they teach nothing. */
  private learn(header: number, depth: number, address: ClientAddress | undefined): Place {
    const { places } = this;
    const id = header * ENTRIES_MAX + depth;
    let place = places.get(id);
    if (place === undefined) places.set(id, (place = { header, depth, count: 0, hosts: new Set() }));
    if (!isPublic(address)) return place;
    place.count += 1;
    if (place.hosts.size < USUAL.clients) place.hosts.add(address.host);
    if (++this.count >= COUNT_MAX) {
      this.count /= 2;
      for (const known of places.values()) known.count /= 2;
    }
    if (this.usual !== undefined && !this.isUsual(this.usual)) this.usual = undefined;
    if (this.isUsual(place) && (this.usual === undefined || isNearer(place, this.usual))) this.usual = place;
    return place;
  }

  private isUsual({ hosts, count }: Place): boolean {
    return hosts.size >= USUAL.clients && count >= USUAL.share * this.count;
  }
}
