/** Members on real sockets. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { eventually, until } from '@muster/testing';
import { GossipNode, type GossipNodeOptions } from './gossip-node.js';
import type { ErrorKind } from './errors.js';
import { encodePacket } from './wire/envelope.js';

const KEY = Buffer.alloc(32, 1).toString('base64');
const NEXT_KEY = Buffer.alloc(32, 2).toString('base64');

const open: GossipNode[] = [];
afterEach(() => {
  for (const node of open.splice(0)) node.close();
});

async function start(
  name: string,
  through: GossipNode | null,
  more: Partial<GossipNodeOptions> = {},
): Promise<GossipNode> {
  const node = await GossipNode.start({ name, host: '127.0.0.1', port: 0, ...more });
  open.push(node);
  if (through !== null) node.join([through.address]);
  return node;
}

const seenBy = (node: GossipNode): string =>
  node
    .members()
    .map(({ name, condition }) => `${name} ${condition}`)
    .toSorted()
    .join();

const sees = (node: GossipNode, members: string): Promise<unknown> =>
  eventually(
    members,
    () => seenBy(node),
    (seen) => seen === members,
  );

test('members find each other through one address, with their tags', async () => {
  const a = await start('a', null, { tags: { zone: 'north' } });
  const b = await start('b', a);
  const c = await start('c', b);
  for (const node of [a, b, c]) await sees(node, 'a alive,b alive,c alive');
  expect(c.member('a')?.tags).toEqual({ zone: 'north' });
  a.setTags({ zone: 'south' });
  await until('the new tag', () => c.member('a')?.tags['zone'] === 'south');
});

test('members that start before those they join find them later', async () => {
  const late = await start('late', null);
  const { address } = late;
  late.close();
  const early = await start('early', null);
  early.join([address]);
  await until('an attempt', () => early.errorCounts.unreachable > 0);
  await start('late', null, { port: address.port });
  await sees(early, 'early alive,late alive');
});

test('who leaves is seen to leave, and its port is free', async () => {
  const a = await start('a', null);
  const b = await start('b', a);
  for (const node of [a, b]) await sees(node, 'a alive,b alive');
  const { port } = b.address;
  await b.leave();
  await sees(a, 'a alive,b left');
  await start('again', a, { port });
  await sees(a, 'a alive,again alive,b left');
});

test('an event reaches everybody once', async () => {
  const heard: string[] = [];
  const listen = (name: string): Partial<GossipNodeOptions> => ({
    onReport: (report) => {
      if (report.kind === 'event')
        heard.push(`${name} ${report.event.name} ${Buffer.from(report.event.payload).toString()}`);
    },
  });
  const a = await start('a', null, listen('a'));
  const b = await start('b', a, listen('b'));
  await sees(a, 'a alive,b alive');
  await sees(b, 'a alive,b alive');
  b.publish('deploy', Buffer.from('v2'));
  await until('both', () => heard.length === 2);
  expect(heard.toSorted()).toEqual(['a deploy v2', 'b deploy v2']);
});

test('keys change while members go on', async () => {
  const a = await start('a', null, { keys: [KEY] });
  const b = await start('b', a, { keys: [KEY] });
  await sees(a, 'a alive,b alive');
  // First everybody can read the new one, then everybody uses it, then the old one goes.
  for (const keys of [[KEY, NEXT_KEY], [NEXT_KEY, KEY], [NEXT_KEY]]) for (const node of [a, b]) node.useKeys(keys);
  const c = await start('c', a, { keys: [NEXT_KEY] });
  for (const node of [a, b, c]) await sees(node, 'a alive,b alive,c alive');
  expect(a.errorCounts.foreign).toBe(0);
});

describe('is counted, told with a reason, and changes nothing:', () => {
  const alive = {
    kind: 'alive',
    node: 'stranger',
    incarnation: 1,
    address: { host: '127.0.0.1', port: 9 },
    meta: new Uint8Array(),
    versions: [1, 5, 2, 2, 5, 4],
  } as const;
  const packet = (keys: string[], label: string): Promise<Buffer> =>
    import('./wire/key-ring.js').then(({ KeyRing }) =>
      encodePacket([alive], false, { keys: keys.length === 0 ? null : new KeyRing(keys), label }),
    );
  test.each<[name: string, options: Partial<GossipNodeOptions>, sent: () => Promise<Buffer>, kind: ErrorKind]>([
    ['a packet with the label of another cluster', { label: 'blue' }, () => packet([], 'green'), 'foreign'],
    ['a packet without our label', { label: 'blue' }, () => packet([], ''), 'foreign'],
    ['a packet sealed with another key', { keys: [KEY] }, () => packet([NEXT_KEY], ''), 'foreign'],
    ['a packet that is not sealed', { keys: [KEY] }, () => packet([], ''), 'foreign'],
    ['a packet that makes no sense', {}, () => Promise.resolve(Buffer.from('hello')), 'broken'],
  ])('%s', async (_, options, sent, kind) => {
    const told: string[] = [];
    const node = await start('a', null, { ...options, onError: (...words) => told.push(words.join(' ')) });
    const socket = createSocket('udp4');
    try {
      // Several packets must give only one log line.
      for (let times = 0; times < 3; times += 1) socket.send(await sent(), node.address.port, '127.0.0.1');
      await until('three packets', () => node.errorCounts[kind] === 3);
    } finally {
      socket.close();
    }
    expect(told).toHaveLength(1);
    expect(told[0]).toMatch(new RegExp(`^${kind} 127\\.0\\.0\\.1:\\d+ .+`));
    expect(seenBy(node)).toBe('a alive');
  });
});

test('streams that say nothing are turned away past 128, and hold up nobody', async () => {
  const a = await start('a', null);
  const idle = Array.from({ length: 140 }, () => connect(a.address.port, '127.0.0.1').on('error', () => {}));
  try {
    await until('some are turned away', () => a.errorCounts.busy >= 12);
    for (const socket of idle) socket.destroy();
    const b = await start('b', a);
    await sees(b, 'a alive,b alive');
  } finally {
    for (const socket of idle) socket.destroy();
  }
});

test('the same port answers HTTP', async () => {
  const http = createServer((_, response) => response.end('hello'));
  const a = await start('a', null, { http });
  const answer = await fetch(`http://127.0.0.1:${a.address.port}/`);
  expect(await answer.text()).toBe('hello');
  const b = await start('b', a);
  await sees(b, 'a alive,b alive');
  http.closeAllConnections();
});

test('a port that is taken is an error', async () => {
  const a = await start('a', null);
  await expect(start('b', null, { port: a.address.port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  const udp = createSocket('udp4').bind(0, '127.0.0.1');
  await once(udp, 'listening');
  await expect(start('b', null, { port: udp.address().port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  udp.close();
});
