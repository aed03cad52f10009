/** Tests default node ids with real kernel locks and processes. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { launch } from '@muster/testing';
import { Agent } from '../agent.js';
import { type HeldNodeId, holdNodeId } from './held-node-id.js';
import { knowsAbstractNames } from '@muster/net';
import { lockByFile } from '../runtime/process-lock.js';

const held: HeldNodeId[] = [];
afterEach(() => {
  for (const one of held.splice(0)) one.release();
});
const hold = (host: string): string => {
  const one = holdNodeId('billing', host);
  held.push(one);
  return one.nodeId;
};
const ownHost = (): string => `h${randomUUID().slice(0, 8)}`;

/** Starts another process that holds a node id until it is killed. */
async function holder(host: string) {
  const program = `import { holdNodeId } from ${JSON.stringify(new URL('../../dist/identity/held-node-id.js', import.meta.url).href)};
    console.log(holdNodeId('billing', ${JSON.stringify(host)}).nodeId); process.stdin.resume();`;
  const child = launch(process.execPath, ['--input-type=module', '--eval', program], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const [nodeId] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  return {
    nodeId,
    kill: async () => {
      if (child.signalCode !== null) return;
      const ended = once(child, 'exit');
      child.kill('SIGKILL');
      await ended;
    },
  };
}

test('each further process of a service on a host gets the lowest free number, and a killed process frees its number', async () => {
  const host = ownHost();
  const first = await holder(host);
  const second = await holder(host);
  try {
    expect([first.nodeId, second.nodeId, hold(host)]).toEqual([
      `billing-${host}`,
      `billing-${host}-2`,
      `billing-${host}-3`,
    ]);
    await first.kill();
    expect(hold(host)).toBe(`billing-${host}`);
  } finally {
    await first.kill();
    await second.kill();
  }
});

test('another service on the same host, and the same service on another host, get an id without a number', () => {
  const host = ownHost();
  hold(host);
  const other = holdNodeId('search', host);
  held.push(other);
  expect([other.nodeId, hold(`${host}x`)]).toEqual([`search-${host}`, `billing-${host}x`]);
});

test('a node id with an appended number stays within the length limit', () => {
  const host = `${ownHost()}${'x'.repeat(200)}`;
  const [first, second] = [hold(host), hold(host)];
  expect([first.length, second.length, second.endsWith('x-2')]).toEqual([128, 128, true]);
});

test('on a system without locks, the node id gets no number', () => {
  expect(holdNodeId('billing', 'web', () => 'unsupported').nodeId).toBe('billing-web');
  expect(holdNodeId('billing', 'web', () => 'taken').nodeId).toBe('billing-web');
});

test('an agent locks its default node id until it stops, and never changes a configured id', () => {
  const make = (nodeId?: string): Agent =>
    new Agent({ service: 'billing', nodeId, coordinators: ['http://127.0.0.1:1'] });
  const [one, two, named, same] = [make(), make(), make('billing-7'), make('billing-7')];
  expect(two.nodeId).toBe(`${one.nodeId}-2`);
  expect([named.nodeId, same.nodeId]).toEqual(['billing-7', 'billing-7']);
  one.stop();
  const three = make();
  expect(three.nodeId).toBe(one.nodeId);
  for (const agent of [two, three, named, same]) agent.stop();
});

test('an agent whose constructor throws leaves no node id locked', () => {
  const make = (zone: string): Agent => new Agent({ service: 'billing', zone, coordinators: ['http://127.0.0.1:1'] });
  expect(() => make('')).toThrow(/zone/);
  const [one, two] = [make('a'), make('a')];
  expect(two.nodeId).toBe(`${one.nodeId}-2`);
  for (const agent of [one, two]) agent.stop();
});

test.each([
  ['20.7.1', false],
  ['20.8.0', true],
  ['18.20.0', false],
  ['24.1.0', true],
])('whether Node %s can hold node ids by abstract sockets of different names is %s', (version, isSo) =>
  expect(knowsAbstractNames(version)).toBe(isSo),
);

test.each([
  ['EAGAIN', 'taken'],
  ['EROFS', 'unsupported'],
  ['EACCES', 'unsupported'],
])('when a file is used as the lock, the error %s means: %s', (code, locking) => {
  const open = (): never => {
    throw Object.assign(new Error(code), { code });
  };
  expect(lockByFile('/var/tmp/x', open)).toBe(locking);
});
