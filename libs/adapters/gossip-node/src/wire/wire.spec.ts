/**
 * The encoding, checked against what agents of serf 0.8.2 sent.
 *
 * @slow
 */
import { readFileSync } from 'node:fs';
import { decode as decodeByOthers, encode as encodeByOthers } from '@msgpack/msgpack';
import type { Knowledge, Message } from '@muster/gossip';
import fc from 'fast-check';
import { bytesOf, decodePacket, encodePacket, type Secrecy } from './envelope.js';
import { ipFromBytes, ipToBytes } from './ip.js';
import { KeyRing } from './key-ring.js';
import { compress, expand } from './lzw.js';
import { encodeMessage } from './messages.js';
import { ForeignError, Packer, Unpacker, WireError } from './msgpack.js';
import { encodeExchange, encodeOnStream, StreamReader } from './stream.js';
import { decodeTags, encodeTags } from './tags.js';

const PLAIN: Secrecy = { keys: null, label: '' };
const golden = JSON.parse(readFileSync(new URL('../../testdata/serf-0.8.2.json', import.meta.url), 'utf8')) as {
  readonly packets: Readonly<Record<string, string>>;
  readonly exchange: string;
  readonly 'ping by TCP': string;
  readonly key: string;
  readonly sealed: string;
};
const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const packetOf = (kinds: string): Buffer => hex(golden.packets[kinds] ?? '');
const VERSIONS = [1, 5, 2, 2, 5, 5];
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

describe('of a real agent', () => {
  test.each(Object.entries(golden.packets))('%s is read', (kinds, packet) => {
    const { messages, problem } = decodePacket(hex(packet), PLAIN);
    expect(problem).toBeNull();
    expect(messages.map(({ kind }) => kind).join(' ')).toBe(kinds);
  });

  test('messages say what they said there', () => {
    const [dead] = decodePacket(packetOf('dead'), PLAIN).messages;
    expect(dead).toEqual({ kind: 'dead', node: 'serf-2', incarnation: 2, from: 'ours' });
    const [alive] = decodePacket(packetOf('alive'), PLAIN).messages;
    expect(alive).toMatchObject({
      node: 'serf-2',
      incarnation: 2,
      address: { host: '127.0.0.1', port: 7102 },
      versions: VERSIONS,
    });
    expect(decodeTags(alive?.kind === 'alive' ? alive.meta : utf8(''))).toEqual({ role: 'web', zone: 'ü-1' });
    expect(decodePacket(packetOf('event event'), PLAIN).messages).toEqual([
      { kind: 'event', time: expect.any(Number), name: 'deploy', payload: utf8('v1.2.3'), isCoalesced: true },
      { kind: 'event', time: expect.any(Number), name: 'restart', payload: utf8(''), isCoalesced: false },
    ]);
  });

  test.each(['ack', 'nack', 'suspect', 'alive', 'dead', 'leaves', 'query', 'alive joins'])(
    '%s is written again byte by byte',
    (kind) => {
      const packet = packetOf(kind);
      const isChecked = packet[0] === 12;
      const isCompressed = packet[isChecked ? 5 : 0] === 9;
      const { messages } = decodePacket(packet, PLAIN);
      const again = encodePacket(messages, isChecked, PLAIN);
      expect(decodePacket(again, PLAIN).messages).toEqual(messages);
      // We do not compress packets.
      expect(isCompressed || again.equals(packet)).toBe(true);
    },
  );

  test('everything that it knows is read from its stream, in whatever pieces it comes', () => {
    const bytes = hex(golden.exchange);
    for (const size of [1, 7, 100, bytes.length]) {
      const reader = new StreamReader(PLAIN);
      const answers = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
        reader.take(bytes.subarray(at * size, (at + 1) * size)),
      );
      expect(answers.slice(0, -1).every((answer) => answer === null)).toBe(true);
      const last = answers.at(-1);
      expect(last).toMatchObject({ kind: 'knowledge', knowledge: { isJoin: true, intents: [['serf-1', 0]] } });
    }
  });

  test('a ping by TCP is read', () => {
    const ping = new StreamReader(PLAIN).take(hex(golden['ping by TCP']));
    expect(ping).toMatchObject({ kind: 'message', message: { kind: 'ping', node: 'ours' } });
  });

  test('a sealed packet is opened with its key, and with no other', () => {
    const other = Buffer.alloc(32, 1).toString('base64');
    const open = (...keys: string[]): Message[] => [
      ...decodePacket(hex(golden.sealed), { keys: new KeyRing(keys), label: '' }).messages,
    ];
    expect(open(other, golden.key).length).toBeGreaterThan(0);
    expect(() => open(other)).toThrow(ForeignError);
    expect(() => decodePacket(hex(golden.sealed), { keys: new KeyRing([golden.key]), label: 'x' })).toThrow(
      ForeignError,
    );
  });
});

const name = fc.string({ unit: 'binary', minLength: 1, maxLength: 40 }).filter((text) => text.isWellFormed());
const uint32 = fc.nat({ max: 0xffffffff });
const time = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const bytes = fc.uint8Array({ maxLength: 300 });
const address = fc.record({
  host: fc.uint8Array({ minLength: 4, maxLength: 4 }).map((four) => four.join('.')),
  port: fc.nat({ max: 0xffff }),
});
const event = fc.record({ kind: fc.constant('event' as const), time, name, payload: bytes, isCoalesced: fc.boolean() });
const versions = fc.array(fc.nat({ max: 255 }), { minLength: 6, maxLength: 6 });
const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({ kind: fc.constant('ping' as const), seq: uint32, node: name }),
  fc.record({
    kind: fc.constant('ask-ping' as const),
    seq: uint32,
    node: name,
    target: address,
    wantsNack: fc.boolean(),
  }),
  fc.record({ kind: fc.constant('ack' as const), seq: uint32, payload: bytes }),
  fc.record({ kind: fc.constant('nack' as const), seq: uint32 }),
  fc.record({
    kind: fc.constantFrom('suspect' as const, 'dead' as const),
    node: name,
    incarnation: uint32,
    from: name,
  }),
  fc.record({ kind: fc.constant('alive' as const), node: name, incarnation: uint32, address, meta: bytes, versions }),
  fc.record({ kind: fc.constant('leaves' as const), time, node: name, isPruned: fc.boolean() }),
  fc.record({ kind: fc.constant('joins' as const), time, node: name, isPruned: fc.constant(false) }),
  event,
);
const secrecy: fc.Arbitrary<Secrecy> = fc.record({
  keys: fc.constantFrom(
    null,
    ...[16, 24, 32].map((size) => new KeyRing([Buffer.alloc(size, size).toString('base64')])),
  ),
  label: fc.constantFrom('', 'blue', 'grün'),
});

test('every packet is read as it was written', () => {
  fc.assert(
    fc.property(
      fc.array(message, { minLength: 1, maxLength: 20 }),
      fc.boolean(),
      secrecy,
      (messages, isChecked, secret) => {
        expect(decodePacket(encodePacket(messages, isChecked, secret), secret)).toEqual({ messages, problem: null });
      },
    ),
  );
});

test('everything that a member knows is read as it was written', () => {
  const condition = fc.constantFrom('alive' as const, 'suspect' as const, 'dead' as const, 'left' as const);
  const node = fc.record({ node: name, incarnation: uint32, address, meta: bytes, versions, condition });
  const knowledge: fc.Arbitrary<Knowledge> = fc.record({
    isJoin: fc.boolean(),
    nodes: fc.array(node),
    time,
    eventTime: time,
    queryTime: time,
    intents: fc.uniqueArray(fc.tuple(name, time), { selector: ([of]) => of }),
    left: fc.array(name),
    events: fc.uniqueArray(
      event.map((one) => ({ ...one, isCoalesced: false })),
      { selector: (one) => one.time },
    ),
  });
  fc.assert(
    fc.property(knowledge, secrecy, (told, secret) => {
      const read = new StreamReader(secret).take(encodeExchange(told, secret));
      // Names that are whole numbers move to the front, as in any object.
      const inOrder = (all: Knowledge): Knowledge => ({
        ...all,
        intents: all.intents.toSorted(([a], [b]) => (a < b ? -1 : 1)),
      });
      expect(read?.kind === 'knowledge' && inOrder(read.knowledge)).toEqual(inOrder(told));
    }),
  );
});

test('compressed text expands to what it was, also past the end of its codes', () => {
  const text = fc.oneof(fc.uint8Array({ maxLength: 20_000, size: 'max' }), fc.string({ maxLength: 5000 }).map(utf8));
  fc.assert(
    fc.property(text, (plain) => Buffer.from(plain).equals(expand(compress(plain), plain.length))),
    { numRuns: 50 },
  );
  const long = Buffer.from('the quick brown fox '.repeat(20_000));
  expect(expand(compress(long), long.length).equals(long)).toBe(true);
  expect(compress(long).length).toBeLessThan(long.length / 20);
});

test('a small packet that expands to a huge text is refused', () => {
  const bomb = compress(new Uint8Array(10_000_000));
  expect(bomb.length).toBeLessThan(30_000);
  expect(() => expand(bomb, 65_536)).toThrow('gives more than 65536 bytes');
});

test('values are read as others write them, and written so that others read them', () => {
  // The other decoder refuses this one key.
  const key = fc.string({ minLength: 1, maxLength: 300 }).filter((name) => name !== '__proto__');
  const number = fc.oneof(fc.maxSafeInteger(), fc.integer({ min: -200, max: 70_000 }));
  fc.assert(
    fc.property(fc.dictionary(key, fc.oneof(number, fc.boolean(), fc.constant(null), fc.array(number))), (all) => {
      expect(new Unpacker(Buffer.from(encodeByOthers(all))).next()).toEqual(new Map(Object.entries(all)));
      expect(decodeByOthers(Packer.pack(all))).toEqual(all);
    }),
  );
});

test.each([
  ['127.0.0.1', '127.0.0.1'],
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['fe80::1%eth0', 'fe80:0:0:0:0:0:0:1'],
  ['2001:db8::ff00:42:8329', '2001:db8:0:0:0:ff00:42:8329'],
])('the address %s is %s', (given, plain) => {
  expect(ipFromBytes(ipToBytes(given))).toBe(plain);
});

test.each([
  { meta: utf8(''), tags: {} },
  { meta: encodeTags({ zone: 'b' }), tags: { zone: 'b' } },
  { meta: utf8('web'), tags: { role: 'web' } },
  { meta: Uint8Array.of(0xff, 0xc1), tags: {} },
  { meta: Uint8Array.of(0xff, 0x81), tags: {} },
])('tags are read from what others write, too ($tags)', ({ meta, tags }) => {
  expect(decodeTags(meta)).toEqual(tags);
});

test('more tags than members pass on are refused', () => {
  expect(() => encodeTags({ note: 'x'.repeat(600) })).toThrow('members pass on 512');
});

test.each([
  { name: 'nothing', packet: Buffer.alloc(0), reason: 'nothing is in it' },
  { name: 'HTTP', packet: Buffer.from('GET / HTTP/1.1'), reason: 'a message of type 71' },
  { name: 'a wrong checksum', packet: Buffer.from([12, 0, 0, 0, 1, 0, 0x80]), reason: 'its checksum is wrong' },
  {
    name: 'half of several messages',
    packet: Buffer.from([7, 2, 0, 9, 0]),
    reason: 'a compound message is truncated',
  },
  {
    name: 'a label',
    packet: encodePacket([{ kind: 'nack', seq: 1 }], false, { keys: null, label: 'x' }),
    reason: "label 'x'",
  },
])('$name is refused with a reason', ({ packet, reason }) => {
  const read = (): void => {
    const { problem } = decodePacket(packet, PLAIN);
    if (problem !== null) throw problem;
  };
  expect(read).toThrow(WireError);
  expect(read).toThrow(reason);
});

test('one message that makes no sense does not spoil its neighbours', () => {
  const good = encodeMessage({ kind: 'nack', seq: 7 });
  const packet = Buffer.concat([Buffer.from([7, 2, 0, 1, 0, good.length, 99]), good]);
  const { messages, problem } = decodePacket(packet, PLAIN);
  expect(messages).toEqual([{ kind: 'nack', seq: 7 }]);
  expect(problem?.message).toBe('a message of type 99');
});

test('the same message is encoded once', () => {
  const one: Message = { kind: 'nack', seq: 7 };
  expect(bytesOf(one)).toBe(bytesOf(one));
  expect(new StreamReader(PLAIN).take(encodeOnStream(one, PLAIN))).toEqual({ kind: 'message', message: one });
});
