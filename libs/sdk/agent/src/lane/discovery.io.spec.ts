import { Inbox } from '@muster/testing';
import { discover } from './discovery.js';

const viewOf = (httpUrl: string) => ({
  nodeId: 'one',
  servedBy: 'one',
  sharesHost: true,
  coordinators: [{ nodeId: 'one', httpUrl }],
});

test.each([
  { there: 'its coordinator', answer: viewOf, isFound: true, getsToken: true },
  { there: 'another cluster', answer: () => viewOf('http://other.invalid'), isFound: false, getsToken: true },
  { there: 'another program', answer: () => ({}), isFound: false, getsToken: false },
])("with $there on the gateway's host, the coordinator is found: $isFound", async ({ answer, isFound, getsToken }) => {
  const [gateway, beside] = await Promise.all([Inbox.open(), Inbox.open()]);
  const announced = beside.url.replace('127.0.0.1', 'container..invalid');
  gateway.answer = (response) => response.end(JSON.stringify(viewOf(announced)));
  beside.answer = (response) => response.end(JSON.stringify(answer(announced)));
  const urls = [`${beside.url}/`];
  const options = { token: 'token', tls: undefined, timeoutMs: 10_000 };
  const found = await discover({ urls: [gateway.url], isComplete: false }, options);
  await Promise.all([gateway.close(), beside.close()]);
  const missed = { fault: expect.stringContaining('open that port') };
  expect(found).toMatchObject(isFound ? { urls } : missed);
  expect(beside.received.some(({ headers }) => headers.authorization !== undefined)).toBe(getsToken);
});

test.each([
  { there: 'the coordinator', nodeId: 'one', isDirect: true },
  { there: 'another node', nodeId: 'two', isDirect: false },
  { there: 'a port that never answers', nodeId: null, isDirect: false },
])('a gateway that relays is enough; with $there at the named address, that is used: $isDirect', async (row) => {
  const [gateway, named] = await Promise.all([Inbox.open(), Inbox.open()]);
  gateway.answer = (response) => response.end(JSON.stringify({ ...viewOf(named.url), relays: true }));
  named.answer = (response) => row.nodeId && response.end(JSON.stringify({ ...viewOf(named.url), nodeId: row.nodeId }));
  const options = { token: 'token', tls: undefined, timeoutMs: row.nodeId === null ? 1500 : 10_000 };
  const found = await discover({ urls: [gateway.url], isComplete: false }, options);
  const urls = [...(row.isDirect ? [`${named.url}/`] : []), `${gateway.url}/cluster/via/one/`];
  await Promise.all([gateway.close(), named.close()]);
  expect(found).toEqual({ urls, fault: null });
  expect(named.received.some(({ headers }) => headers.authorization !== undefined)).toBe(row.isDirect);
});
