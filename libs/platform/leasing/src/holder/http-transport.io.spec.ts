import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTimers } from '@muster/base';
import type { LeaseAnswer, LeaseRequest } from '@muster/contracts';
import { ClientTls } from '@muster/net';
import { TestTimers, until } from '@muster/testing';
import { HttpTransport } from './http-transport.js';

const ATTEMPT_MS = 60_000;
const RENEWAL: LeaseRequest = {
  service: 's',
  nodeId: 'n',
  steps: [{ kind: 'renew', name: 'x', owner: 'o', ttlMs: 1 }],
};
const RENEWED: LeaseAnswer = { group: 'g', isForwarded: false, results: [{ kind: 'renewed' }] };
const server = createServer();
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => server.close().closeAllConnections());

const arrival = async (): Promise<ServerResponse> => (await once(server, 'request'))[1] as ServerResponse;

/** A renewal at the coordinator `a` whose attempt has failed. */
async function overdue() {
  const timers = new TestTimers();
  const urls = ['a', 'b'].map((name) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`);
  const transport = new HttpTransport({
    ...onTimers(timers),
    coordinators: () => urls,
    token: () => undefined,
    tls: new ClientTls(undefined),
  });
  const late: LeaseAnswer[] = [];
  const attempt = transport.steps(RENEWAL, ATTEMPT_MS, (answer) => late.push(answer)).catch(String);
  const response = await arrival();
  await timers.advance(ATTEMPT_MS);
  expect(await attempt).toMatch(/no answer within 60000 ms/);
  const renew = async () => {
    const [, { req }] = await Promise.all([
      transport.steps(RENEWAL, ATTEMPT_MS),
      arrival().then((next) => next.end(JSON.stringify(RENEWED))),
    ]);
    return req;
  };
  return { response, late, renew };
}

test('the late answer of a leader is delivered, and the next renewal uses the same connection', async () => {
  const { response, late, renew } = await overdue();
  response.end(JSON.stringify(RENEWED));
  expect(await until('the late answer', () => late[0])).toEqual(RENEWED);
  const { url, socket } = await renew();
  expect([url, socket === response.req.socket]).toEqual(['/a/cluster/leases/steps', true]);
});

test('an overdue renewal is closed once the next coordinator has answered', async () => {
  const { response, renew } = await overdue();
  const [{ url }] = await Promise.all([renew(), once(response, 'close')]);
  expect(url).toBe('/b/cluster/leases/steps');
});
