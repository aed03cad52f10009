/** Fuzzes a member with randomly corrupted packets of real serf agents. */
import { readFileSync } from 'node:fs';
import { Gossip, type GossipOptions } from '@muster/gossip';
import {
  decodePacket,
  type Secrecy,
  KeyRing,
  WireError,
  CORE_CODECS,
  StreamReader,
} from '@muster/gossip-node/protocol';
import { SeededRandom } from '../seeded-random.js';

export const MEMBERS_MAX = 500;

export interface FuzzResult {
  /** Messages that were read, and packets that were refused with a reason. Counts. */
  readonly read: number;
  readonly refused: number;
  /** Number of incomplete streams. */
  readonly waiting: number;
  readonly members: number;
}

const golden = JSON.parse(
  readFileSync(new URL('../../../../adapters/gossip-node/testdata/serf-0.8.2.json', import.meta.url), 'utf8'),
) as {
  readonly packets: Readonly<Record<string, string>>;
  readonly exchange: string;
};
const PACKETS_OF_SERF = Object.values(golden.packets).map((packet) => withoutChecksum(Buffer.from(packet, 'hex')));
const EXCHANGE = Buffer.from(golden.exchange, 'hex');

/** With a checksum, nearly every corrupted packet would be rejected early. */
function withoutChecksum(packet: Buffer): Buffer {
  return packet[0] === 12 ? packet.subarray(5) : packet;
}

/** Real ones with some bytes changed, removed or doubled, and now and then nothing but noise. */
function damaged(bytes: Buffer, draw: (below: number) => number): Buffer {
  if (draw(10) === 0) return Buffer.from(Array.from({ length: draw(200) }, () => draw(256)));
  let packet: Buffer = Buffer.from(bytes);
  for (let changes = 1 + draw(4); changes > 0 && packet.length > 0; changes -= 1) {
    const at = draw(packet.length);
    const kind = draw(4);
    if (kind === 0) packet = packet.subarray(0, at);
    else if (kind === 1) packet = Buffer.concat([packet.subarray(0, at), packet.subarray(draw(packet.length))]);
    else if (kind === 2) packet[at] = draw(256);
    else packet[at] = (packet[at] ?? 0) ^ (1 << draw(8));
  }
  return packet;
}

/** Feeds corrupted packets to a member. Any exception from it is a bug. */
export function feedDamagedPackets(packets: number, seed: number): FuzzResult {
  const random = new SeededRandom(seed);
  const draw = (below: number): number => random.nextInt(below);
  const options: GossipOptions = {
    name: 'ours',
    address: { host: '127.0.0.1', port: 7001 },
    meta: new Uint8Array(),
    incarnation: 1,
    random: () => random.next(),
    ...CORE_CODECS,
    membersMax: MEMBERS_MAX,
  };
  const member = new Gossip(options, 0);
  const secrets: readonly Secrecy[] = [
    { keys: null, label: '' },
    { keys: new KeyRing([Buffer.alloc(32).toString('base64')]), label: '' },
  ];
  const counts = { read: 0, refused: 0, waiting: 0 };
  const read = (give: () => void): void => {
    try {
      give();
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      counts.refused += 1;
    }
  };
  let alarmAtMs = 0;
  for (let at = 0; at < packets; at += 1) {
    const secret = secrets[at % 50 === 0 ? 1 : 0] as Secrecy;
    const from = { host: `10.0.0.${draw(250)}`, port: 7946 };
    read(() => {
      const packet = damaged(PACKETS_OF_SERF[draw(PACKETS_OF_SERF.length)] ?? EXCHANGE, draw);
      const { messages, problem } = decodePacket(packet, secret);
      counts.read += messages.length;
      // The member itself reads the payload only of an ack that it waits for.
      for (const message of messages) if (message.kind === 'ack') CORE_CODECS.coordinates.decode(message.payload);
      for (const effect of member.step({ kind: 'packet', from, messages }, at)) {
        if (effect.kind === 'arm') alarmAtMs = effect.atMs;
      }
      if (problem !== null) throw problem;
    });
    if (at % 10 === 0)
      read(() => {
        const decoded = new StreamReader(secret).take(damaged(EXCHANGE, draw));
        if (decoded === null) counts.waiting += 1;
        else if (decoded.kind === 'knowledge') member.step({ kind: 'told-all', knowledge: decoded.knowledge }, at);
      });
    if (alarmAtMs <= at)
      for (const effect of member.step({ kind: 'alarm' }, at)) if (effect.kind === 'arm') alarmAtMs = effect.atMs;
  }
  return { ...counts, members: member.members(packets).length };
}
