import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { eventually } from '@muster/testing';
import { watchCluster, type WatchListener } from './watch-stream.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serve(answer: (response: ServerResponse, path: string) => void): Promise<string> {
  const server = createServer((request, response) => answer(response, request.url ?? ''));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
const open = (response: ServerResponse, ...data: string[]): void => {
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  for (const each of data) response.write(`data: ${each}\n\n`);
};
const removed = (nodeId: string): string => JSON.stringify({ kind: 'removed', index: 1, term: 1, nodeId });

/** A coordinator that pulses, and answers what it thinks of the cluster. */
const coordinator = (index: number, leaderId: string | null): Promise<string> => {
  const word = {
    hasQuorum: leaderId !== null,
    leaderId,
    index,
    term: 1,
    totalNodes: 1,
    healthyNodes: 1,
    membership: {},
  };
  return serve((response, path) => {
    if (path !== '/cluster/watch') return response.end(JSON.stringify(word));
    open(response, JSON.stringify({ kind: 'snapshot', status: word }));
    const pulse = setInterval(() => response.write(`data: ${JSON.stringify({ kind: 'pulse', ...word })}\n\n`), 100);
    return response.once('close', () => clearInterval(pulse));
  });
};

/** Watches until `isEnough`, and returns the listener's calls in order. */
async function watched(urls: readonly string[], isEnough: (told: readonly string[]) => boolean): Promise<string[]> {
  const told: string[] = [];
  const end = new AbortController();
  const listener: WatchListener = {
    onMessage: (message) => told.push(message.kind === 'removed' ? message.nodeId : message.kind),
    onConnected: () => told.push('connected'),
    onLost: (_url, why) => told.push(`lost: ${why}`),
  };
  const watching = watchCluster(urls, listener, end.signal);
  try {
    return await eventually('enough is told', () => told, isEnough);
  } finally {
    end.abort();
    await watching;
  }
}

test('messages come in their order; kinds that nobody knows and what is no JSON are skipped', async () => {
  const url = await serve((response) =>
    open(
      response,
      removed('a'),
      '{"kind":"of tomorrow"}',
      'nonsense',
      'null',
      '{"kind":"brakes","index":1,"term":1,"brakes":[]}',
      removed('b'),
    ),
  );
  expect(await watched([url], (told) => told.includes('b'))).toEqual(['connected', 'a', 'brakes', 'b']);
});

test('a stream that ends is lost once, and opened again', async () => {
  let turn = 0;
  const url = await serve((response) => {
    open(response, removed(String(++turn)));
    if (turn === 1) response.end();
  });
  expect(await watched([url], (told) => told.includes('2'))).toEqual([
    'connected',
    '1',
    'lost: closed the stream',
    'connected',
    '2',
  ]);
});

test('while another address streams nothing is lost: it is tried when one refuses, does not stream or ends', async () => {
  const refuses = await serve((response) => response.writeHead(404).end());
  const ends = await serve((response) => {
    open(response, removed('a'));
    response.end();
  });
  const streams = await serve((response) => open(response, removed('b')));
  expect(await watched([refuses, 'http://127.0.0.1:9', ends, streams], (told) => told.includes('b'))).toEqual([
    'connected',
    'a',
    'connected',
    'b',
  ]);
});

test('that nobody streams is told once, with what the last of them said, until somebody does', async () => {
  let turn = 0;
  const refuses = await serve((response) => {
    if (++turn < 4) response.writeHead(503).end();
    else open(response, removed('a'));
  });
  expect(await watched(['http://127.0.0.1:9', refuses], (told) => told.includes('a'))).toEqual([
    'lost: answered 503',
    'connected',
    'a',
  ]);
});

test('a coordinator that is cut off is left for one that has a quorum', async () => {
  const [alone, behind, leader] = [await coordinator(7, null), await coordinator(6, 'a'), await coordinator(7, 'a')];
  const twice = (told: readonly string[]): boolean => told.filter((what) => what === 'snapshot').length === 2;
  const told = await watched([alone, leader], twice);
  expect(told.filter((what) => what !== 'pulse')).toEqual(['connected', 'snapshot', 'connected', 'snapshot']);
  expect(told.indexOf('pulse')).toBeLessThan(told.lastIndexOf('connected'));
  // Switching to a coordinator that is behind would show stale data.
  const pulses = (wanted: number) => (all: readonly string[]) =>
    all.filter((what) => what === 'pulse').length >= wanted;
  expect((await watched([alone, behind], pulses(15))).filter((what) => what === 'connected')).toHaveLength(1);
});

test('one that is cut off and knows less than was shown is not heard', async () => {
  let turn = 0;
  const ends = await serve((response) => {
    if (++turn > 1) return response.writeHead(503).end();
    open(response, JSON.stringify({ kind: 'pulse', hasQuorum: true, leaderId: 'a', index: 7, term: 1, pulses: [] }));
    return response.end();
  });
  expect(await watched([ends, await coordinator(6, null)], (told) => told.length > 2)).toEqual([
    'connected',
    'pulse',
    'lost: is cut off from the others and knows less than was shown',
  ]);
});

test('ends when told to, connected or not, however much there is still to be told', async () => {
  const talking: NodeJS.Timeout[] = [];
  const url = await serve((response) => {
    open(response, removed('a'));
    talking.push(setInterval(() => response.write(`data: ${removed('b')}\n\n`), 20));
  });
  try {
    expect(await watched([url], (told) => told.includes('b'))).toEqual(expect.arrayContaining(['connected', 'a', 'b']));
    expect(await watched(['http://127.0.0.1:9'], (told) => told.length > 0)).toEqual([
      expect.stringContaining('lost: '),
    ]);
  } finally {
    talking.forEach(clearInterval);
  }
});
