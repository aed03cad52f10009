import type { Socket } from 'node:net';
import { httpsAddressFor } from './to-https.js';

function addressFor(headers: Record<string, string>, socket = {}, httpVersion = '1.1'): string | null {
  const all = { host: 'muster.internal:9080', ...headers };
  return httpsAddressFor({
    url: '/login?next=%2Fproblems',
    httpVersion,
    // A gateway has dropped the forwarded headers of an unlisted proxy by now.
    headers: { host: all.host },
    rawHeaders: Object.entries(all).flat(),
    socket: { remoteAddress: '10.0.0.9', localAddress: '10.0.0.5', localPort: 8080, ...socket } as Socket,
  });
}

test.each([
  ['muster.internal:9080', 8080, 'https://muster.internal:9080'],
  ['[fd00::5]:8080', 8080, 'https://[fd00::5]:8080'],
  ['muster.internal', 80, 'https://muster.internal:80'],
])('a browser that asked for %s at port %d is sent to %s', (host, localPort, origin) => {
  expect(addressFor({ host }, { localPort })).toBe(`${origin}/login?next=%2Fproblems`);
});

test.each<[string, ...Parameters<typeof addressFor>]>([
  ['by HTTPS', {}, { encrypted: true }, '1.1'],
  ['from loopback', {}, { remoteAddress: '::ffff:127.0.0.1' }, '1.1'],
  ["from the machine's own address", {}, { remoteAddress: '10.0.0.5' }, '1.1'],
  ['through a proxy that names its client', { 'X-Forwarded-For': '10.1.1.1' }, {}, '1.1'],
  ['through nginx with only proxy_pass', {}, {}, '1.0'],
  ['through a proxy that ends TLS, and adds no header', { 'Sec-Fetch-Mode': 'navigate' }, {}, '1.1'],
  ['through a proxy on port 80 that keeps the host', { host: 'muster.example.com' }, {}, '1.1'],
  ['without a host', { host: '' }, {}, '1.1'],
])('a request %s stays where it is', (_, ...request) => {
  expect(addressFor(...request)).toBeNull();
});
