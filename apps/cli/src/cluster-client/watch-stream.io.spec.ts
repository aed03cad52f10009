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
  for (const each of [snapshot(1, 'a'), ...data]) response.write(`data: ${each}\n\n`);
};
const snapshot = (index: number, leaderId: string | null): string =>
  JSON.stringify({
    kind: 'snapshot',
    status: { hasQuorum: leaderId !== null, leaderId, index, term: 1, ageMs: 0, membership: {} },
  });
const removed = (nodeId: string): string => JSON.stringify({ kind: 'removed', index: 1, term: 1, nodeId });

/** A coordinator that pulses with the index that it has reached. */
const coordinator = (index: () => number, leaderId: string | null) =>
  serve((response) => {
    const pulse = { kind: 'pulse', hasQuorum: leaderId !== null, leaderId, term: 1, pulses: [] };
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write(`data: ${snapshot(index(), leaderId)}\n\n`);
    const pulses = setInterval(() => response.write(`data: ${JSON.stringify({ ...pulse, index: index() })}\n\n`), 100);
    response.once('close', () => clearInterval(pulses));
  });

/** Sends one snapshot at this index, and then refuses. */
function ending(index: number): Promise<string> {
  let turn = 0;
  return serve((response) =>
    ++turn > 1
      ? response.writeHead(503).end()
      : response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`data: ${snapshot(index, 'a')}\n\n`),
  );
}

/** Watches until `isEnough`, and returns the listener's calls in order. */
async function watched(urls: readonly string[], isEnough: (reported: readonly string[]) => boolean): Promise<string[]> {
  const reported: string[] = [];
  const end = new AbortController();
  const listener: WatchListener = {
    onMessage: (message) =>
      reported.push(
        message.kind === 'removed'
          ? message.nodeId
          : message.kind === 'snapshot'
            ? `at ${message.status.index}`
            : message.kind,
      ),
    onConnected: () => {},
    onLost: (_url, why) => reported.push(`lost: ${why}`),
  };
  const watching = watchCluster(urls, listener, end.signal);
  try {
    return await eventually('enough is told', () => reported, isEnough);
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
  expect(await watched([url], (reported) => reported.includes('b'))).toEqual(['at 1', 'a', 'brakes', 'b']);
});

test('a stream that ends is lost once, and opened again', async () => {
  let turn = 0;
  const url = await serve((response) => {
    open(response, removed(String(++turn)));
    if (turn === 1) response.end();
  });
  expect(await watched([url], (reported) => reported.includes('2'))).toEqual([
    'at 1',
    '1',
    'lost: it closed the stream',
    'at 1',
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
  expect(await watched([refuses, 'http://127.0.0.1:9', ends, streams], (reported) => reported.includes('b'))).toEqual([
    'at 1',
    'a',
    'at 1',
    'b',
  ]);
});

test('that nobody streams is told once, with what the last of them said, until somebody does', async () => {
  let turn = 0;
  const refuses = await serve((response) => {
    if (++turn < 4) response.writeHead(503).end();
    else open(response, removed('a'));
  });
  expect(await watched(['http://127.0.0.1:9', refuses], (reported) => reported.includes('a'))).toEqual([
    'lost: it answered 503',
    'at 1',
    'a',
  ]);
});

const snapshotsIn = (reported: readonly string[]): string[] => reported.filter((what) => what.startsWith('at '));

test('a coordinator that is cut off is left for one that has a quorum', async () => {
  const urls = [await coordinator(() => 7, null), await coordinator(() => 8, 'a')];
  expect(snapshotsIn(await watched(urls, (reported) => reported.includes('at 8')))).toEqual(['at 7', 'at 8']);
});

test('a coordinator with a quorum that lags is shown only once it has caught up', async () => {
  let messageCount = 0;
  const lagging = await coordinator(() => (++messageCount <= 5 ? 90 : 100), 'a');
  const reported = await watched([await ending(100), lagging], (all) => snapshotsIn(all).length === 2);
  expect(snapshotsIn(reported)).toEqual(['at 100', 'at 100']);
});

test('one that is cut off and knows less than was shown is not heard', async () => {
  const urls = [await ending(7), await coordinator(() => 6, null)];
  expect(await watched(urls, (reported) => reported.length > 1)).toEqual(['at 7', 'lost: it has no quorum']);
});

test('ends when told to, connected or not, however much there is still to be told', async () => {
  const talking: NodeJS.Timeout[] = [];
  const url = await serve((response) => {
    open(response, removed('a'));
    talking.push(setInterval(() => response.write(`data: ${removed('b')}\n\n`), 20));
  });
  try {
    expect(await watched([url], (reported) => reported.includes('b'))).toEqual(
      expect.arrayContaining(['at 1', 'a', 'b']),
    );
    expect(await watched(['http://127.0.0.1:9'], (reported) => reported.length > 0)).toEqual([
      expect.stringContaining('lost: '),
    ]);
  } finally {
    talking.forEach(clearInterval);
  }
});
