/** A name server for the members, on UDP and TCP. It answers for its own domain and forwards nothing. */
import { pipeline } from 'node:stream/promises';
import { dnsReply, type DnsZone, instancesNamed, nameWithin } from '@muster/discovery';
import { memberResolver } from '@muster/net';
import type { ServiceHost } from '@muster/service-host';
import type { Catalogue } from './catalogue.js';
import { answerMessage, type Resolve, type Transport } from './dns-messages.js';
import { type Listening, listenTcp } from './listen-tcp.js';
import { listenUdp } from './listen-udp.js';

export interface DnsParts {
  readonly catalogue: Catalogue;
  readonly zone: DnsZone;
  readonly logger: ServiceHost['logger'];
}

type Answer = (message: Buffer, transport: Transport) => Promise<Buffer | null>;

/** Over TCP, each message follows its length. */
const LENGTH_BYTES = 2;

export async function serveDns(listening: Listening, parts: DnsParts): Promise<void> {
  const resolve = resolverOf(parts);
  const answer: Answer = async (message, transport) => {
    const reply = await answerMessage(message, transport, resolve);
    listening.count(reply?.rcode.toLowerCase() ?? 'dropped');
    return reply?.bytes ?? null;
  };
  // Bind TCP first: it fails if another gateway has the port, whereas the shared UDP sockets would not.
  const host = await listenTcp(listening, (socket) => {
    const chunks = socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
    pipeline(repliesTo(chunks, answer), socket).catch(() => socket.destroy());
  });
  await listenUdp({ ...listening, host }, (message) => answer(message, 'udp'));
}

function resolverOf({ catalogue, zone, logger }: DnsParts): Resolve {
  const ipsOf = (host: string): Promise<readonly string[]> =>
    memberResolver.recent(host, () =>
      logger.warn({ host }, 'the host name of a member does not resolve here: DNS answers may lack the member'),
    );
  return async ({ name, type }) => {
    const relative = nameWithin(name, zone.domain);
    if (relative === null) return { rcode: 'REFUSED' };
    const instances = catalogue.known();
    if (instances === null) return { rcode: 'SERVFAIL' };
    const located = instancesNamed(relative, instances)?.map(async (one) => ({
      ...one,
      ips: await ipsOf(one.address.host),
    }));
    return dnsReply(
      { name, type, draw: Math.random() },
      located === undefined ? null : await Promise.all(located),
      zone,
    );
  };
}

async function* repliesTo(chunks: AsyncIterable<Buffer>, answer: Answer): AsyncGenerator<Buffer> {
  let unread = Buffer.alloc(0);
  for await (const chunk of chunks) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= LENGTH_BYTES && unread.length >= LENGTH_BYTES + unread.readUInt16BE()) {
      const end = LENGTH_BYTES + unread.readUInt16BE();
      const reply = await answer(unread.subarray(LENGTH_BYTES, end), 'tcp');
      if (reply === null) return;
      unread = unread.subarray(end);
      const length = Buffer.alloc(LENGTH_BYTES);
      length.writeUInt16BE(reply.length);
      yield Buffer.concat([length, reply]);
    }
  }
}
