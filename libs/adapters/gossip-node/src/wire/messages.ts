/** Encodes and decodes memberlist's messages, and serf's inside its user message. */
import type { Address, Intent, Message, Query, UserEvent } from '@muster/gossip';
import { Fields } from './fields.js';
import { ipFromBytes, ipToBytes } from './ip.js';
import { Packer, type PackableMap, WireError } from './msgpack.js';

/** First byte of each message. */
export const TYPE = {
  ping: 0,
  askPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  exchange: 6,
  compound: 7,
  user: 8,
  compressed: 9,
  encrypted: 10,
  nack: 11,
  checksum: 12,
  error: 13,
  label: 244,
} as const;

/** The type of an empty message. */
const NONE = -1;

/** First byte of serf's messages. */
export const SERF = { leave: 0, join: 1, knowledge: 2, event: 3, query: 4 } as const;

export const NAME_BYTES_MAX = 256;
/** Size limit of a member's metadata. Serf has the same limit. */
export const META_BYTES_MAX = 512;
/** Size limit of an event's payload. Serf can be configured for up to 9 KiB. */
export const PAYLOAD_BYTES_MAX = 9 * 1024;
const INCARNATION_MAX = 0xffffffff;
const PASSED_ON_NOT = 2;

const typed = (type: number, fields: PackableMap): Buffer => Buffer.concat([Buffer.of(type), Packer.pack(fields)]);
const serf = (type: number, fields: PackableMap): Buffer =>
  Buffer.concat([Buffer.of(TYPE.user, type), Packer.pack(fields)]);

/** Fields are in alphabetical order, as serf writes them. */
export function encodeMessage(message: Message): Buffer {
  switch (message.kind) {
    case 'ping':
      return typed(TYPE.ping, { Node: message.node, SeqNo: message.seq });
    case 'ask-ping': {
      const { seq, node, target, wantsNack } = message;
      const Target = ipToBytes(target.host);
      return typed(TYPE.askPing, { Nack: wantsNack, Node: node, Port: target.port, SeqNo: seq, Target });
    }
    case 'ack':
      return typed(TYPE.ack, { Payload: message.payload, SeqNo: message.seq });
    case 'nack':
      return typed(TYPE.nack, { SeqNo: message.seq });
    case 'suspect':
    case 'dead': {
      const { kind, incarnation, node, from } = message;
      return typed(TYPE[kind], { From: from, Incarnation: incarnation, Node: node });
    }
    case 'alive': {
      const { incarnation, node, address, meta, versions } = message;
      return typed(TYPE.alive, {
        Addr: ipToBytes(address.host),
        Incarnation: incarnation,
        Meta: meta,
        Node: node,
        Port: address.port,
        Vsn: Uint8Array.from(versions),
      });
    }
    case 'leaves':
      return serf(SERF.leave, { LTime: message.time, Node: message.node, Prune: message.isPruned });
    case 'joins':
      return serf(SERF.join, { LTime: message.time, Node: message.node });
    case 'event': {
      const { time, name, payload, isCoalesced } = message;
      return serf(SERF.event, { CC: isCoalesced, LTime: time, Name: name, Payload: payload });
    }
    case 'query':
      return Buffer.concat([Buffer.of(TYPE.user, SERF.query), message.bytes]);
  }
}

/** Null for a serf message that we do not use. Throws `WireError` for invalid input. */
export function decodeMessage(bytes: Buffer): Message | null {
  const type = bytes[0] ?? NONE;
  const body = bytes.subarray(1);
  switch (type) {
    case TYPE.ping: {
      const fields = Fields.of(body);
      return { kind: 'ping', seq: seqOf(fields), node: fields.text('Node', NAME_BYTES_MAX) };
    }
    case TYPE.askPing: {
      const fields = Fields.of(body);
      return {
        kind: 'ask-ping',
        seq: seqOf(fields),
        node: fields.text('Node', NAME_BYTES_MAX),
        target: addressOf(fields, 'Target'),
        wantsNack: fields.flag('Nack'),
      };
    }
    case TYPE.ack: {
      const fields = Fields.of(body);
      return { kind: 'ack', seq: seqOf(fields), payload: fields.bytes('Payload', META_BYTES_MAX) };
    }
    case TYPE.nack:
      return { kind: 'nack', seq: seqOf(Fields.of(body)) };
    case TYPE.suspect:
    case TYPE.dead: {
      const fields = Fields.of(body);
      const from = fields.text('From', NAME_BYTES_MAX);
      const kind = type === TYPE.dead ? 'dead' : 'suspect';
      return { kind, node: nameOf(fields, 'Node'), incarnation: incarnationOf(fields), from };
    }
    case TYPE.alive: {
      const fields = Fields.of(body);
      return { kind: 'alive', node: nameOf(fields, 'Node'), ...aliveOf(fields) };
    }
    case TYPE.user:
      return decodeSerf(body);
    default:
      throw new WireError(type === NONE ? 'nothing is in it' : `a message of type ${type}`);
  }
}

/** The fields that `alive` messages and exchange entries share. */
export const aliveOf = (
  fields: Fields,
): Pick<Message & { kind: 'alive' }, 'incarnation' | 'address' | 'meta' | 'versions'> => ({
  incarnation: incarnationOf(fields),
  address: addressOf(fields, 'Addr'),
  meta: fields.bytes('Meta', META_BYTES_MAX),
  versions: [...fields.bytes('Vsn', 6)],
});

export function nameOf(fields: Fields, field: string): string {
  const name = fields.text(field, NAME_BYTES_MAX);
  if (name === '') throw new WireError('a member without a name');
  return name;
}

const seqOf = (fields: Fields): number => fields.uint('SeqNo', 0xffffffff);
const incarnationOf = (fields: Fields): number => fields.uint('Incarnation', INCARNATION_MAX);
const addressOf = (fields: Fields, field: string): Address => ({
  host: ipFromBytes(fields.bytes(field, 16)),
  port: fields.uint('Port', 0xffff),
});

function decodeSerf(bytes: Buffer): Intent | UserEvent | Query | null {
  const body = bytes.subarray(1);
  switch (bytes[0] ?? NONE) {
    case SERF.leave:
    case SERF.join: {
      const fields = Fields.of(body);
      const kind = bytes[0] === SERF.join ? 'joins' : 'leaves';
      return { kind, time: fields.uint('LTime'), node: nameOf(fields, 'Node'), isPruned: fields.flag('Prune') };
    }
    case SERF.event:
      return eventOf(Fields.of(body));
    case SERF.query: {
      const fields = Fields.of(body);
      const isPassedOn = (fields.uint('Flags') & PASSED_ON_NOT) === 0;
      return { kind: 'query', time: fields.uint('LTime'), id: fields.uint('ID'), isPassedOn, bytes: Buffer.from(body) };
    }
    default:
      return null;
  }
}

export const eventOf = (fields: Fields, time = fields.uint('LTime')): UserEvent => ({
  kind: 'event',
  time,
  name: fields.text('Name', NAME_BYTES_MAX),
  payload: fields.bytes('Payload', PAYLOAD_BYTES_MAX),
  isCoalesced: fields.flag('CC'),
});
