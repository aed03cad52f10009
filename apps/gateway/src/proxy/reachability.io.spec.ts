import { memberOf } from '../../testing/members.js';
import { proxyTo, upstream } from '../../testing/opened.js';
import { says } from '../../testing/upstream.js';
import type { AttemptResult } from './attempt-types.js';
import { reachabilityOf } from './reachability.js';

test('of each attempt is told whether the member could be connected to', async () => {
  const well = await upstream(says('here'));
  const failing = await upstream((request) => request.socket.destroy());
  const at = (nodeId: string, httpUrl: string) => memberOf(nodeId, { httpUrl });
  const proxy = await proxyTo([at('gone', 'http://127.0.0.1:1'), at('well', well.url), at('failing', failing.url)]);
  for (let asked = 0; asked < 40; asked++) await proxy.ask('/api/logs');
  expect([...new Set(proxy.ways)].toSorted()).toEqual(['failing open', 'gone refused', 'well open']);
});

const failed = (code: string, wasSent = false): AttemptResult => ({
  kind: 'failed',
  wasSent,
  code,
  isTimeout: false,
  fault: code,
});
test.each([
  ['ENOTFOUND', 'no-name'],
  ['EAI_AGAIN', 'no-name'],
  ['ECONNREFUSED', 'refused'],
  ['CONNECT_TIMEOUT', 'timeout'],
  ['EHOSTUNREACH', 'unreachable'],
  ['UND_ERR_INVALID_ARG', null],
])('an attempt that ended with %s says of the way: %s', (code, way) => {
  expect(reachabilityOf(failed(code))).toBe(way);
});

test('once a request was sent the way was open, and a client that went away says nothing of it', () => {
  expect(reachabilityOf(failed('ETIMEDOUT', true))).toBe('open');
  expect(reachabilityOf({ kind: 'client-gone' })).toBeNull();
  expect(reachabilityOf({ kind: 'called-off', wasSent: false, isFault: true, fault: 'silent' })).toBeNull();
});
