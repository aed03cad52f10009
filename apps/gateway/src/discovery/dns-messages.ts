/** DNS messages on the wire: decodes a query, and encodes its reply within the size that the client accepts. */
import type { DnsReply } from '@muster/discovery';
import dns, { type OptAnswer, type Packet, type Question } from 'dns-packet';

export type Resolve = (question: Question) => Promise<DnsReply>;
export type Transport = 'udp' | 'tcp';

const RCODES = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;
const OPCODE_BITS = 0x7800;
/** For clients without EDNS (RFC 1035). */
const UDP_BYTES_MIN = 512;
/** HAProxy does not repeat a truncated query over TCP, so it needs large datagrams. */
const UDP_BYTES_MAX = 8192;
const TCP_BYTES_MAX = 65_535;
const OWN_EDNS: OptAnswer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: UDP_BYTES_MAX,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};

/** Null for a message that is not a query: answering those could make two servers talk to each other without end. */
export async function answerMessage(
  message: Buffer,
  transport: Transport,
  resolve: Resolve,
): Promise<{ readonly rcode: DnsReply['rcode']; readonly bytes: Buffer } | null> {
  const query = decoded(message);
  if (query?.type !== 'query') return null;
  const reply = await replyTo(query, resolve);
  return { rcode: reply.rcode, bytes: dns.encode(packetOf(query, reply, transport)) };
}

function decoded(message: Buffer): Packet | null {
  try {
    return dns.decode(message);
  } catch {
    return null;
  }
}

async function replyTo({ flags = 0, questions = [] }: Packet, resolve: Resolve): Promise<DnsReply> {
  const [question] = questions;
  if ((flags & OPCODE_BITS) !== 0) return { rcode: 'NOTIMP' };
  if (question === undefined || questions.length > 1) return { rcode: 'FORMERR' };
  if (question.class !== 'IN' || question.type === 'AXFR' || question.type === 'IXFR') return { rcode: 'REFUSED' };
  return resolve(question);
}

/** What does not fit is left out: first the additional records, which a client can ask for, then answers. */
function packetOf(query: Packet, reply: DnsReply, transport: Transport): Packet {
  const { rcode, answers = [], authorities = [], additionals = [] } = reply;
  const edns = query.additionals?.find((record) => record.type === 'OPT');
  const udpBytes = Math.min(UDP_BYTES_MAX, Math.max(UDP_BYTES_MIN, edns?.udpPayloadSize ?? 0));
  const bytesMax = transport === 'tcp' ? TCP_BYTES_MAX : udpBytes;
  const authority = rcode === 'NOERROR' || rcode === 'NXDOMAIN' ? dns.AUTHORITATIVE_ANSWER : 0;
  const bare = {
    type: 'response',
    id: query.id,
    flags: ((query.flags ?? 0) & (OPCODE_BITS | dns.RECURSION_DESIRED)) | authority | RCODES[rcode],
    questions: query.questions?.slice(0, 1),
    authorities: [...authorities],
    additionals: edns === undefined ? [] : [OWN_EDNS],
  } satisfies Packet;
  const whole = { ...bare, answers: [...answers], additionals: [...additionals, ...bare.additionals] };
  if (dns.encodingLength(whole) <= bytesMax) return whole;
  const headerBytes = dns.encodingLength({});
  let bytes = dns.encodingLength(bare);
  const fitting = answers.filter((one) => (bytes += dns.encodingLength({ answers: [one] }) - headerBytes) <= bytesMax);
  const isTruncated = transport === 'udp' && fitting.length < answers.length;
  return { ...bare, answers: fitting, flags: bare.flags | (isTruncated ? dns.TRUNCATED_RESPONSE : 0) };
}
