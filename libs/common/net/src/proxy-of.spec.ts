import { proxyFaults, proxyOf } from './proxy-of.js';

const BOTH = { HTTP_PROXY: 'http://plain:3128', HTTPS_PROXY: 'http://secure:3128' };

test.each([
  ['https://a.example', BOTH, 'http://secure:3128/'],
  ['http://a.example', BOTH, 'http://plain:3128/'],
  ['https://a.example', { HTTP_PROXY: 'http://plain:3128' }, undefined],
  ['https://a.example', { ...BOTH, https_proxy: 'http://lower:1' }, 'http://lower:1/'],
  ['https://a.example', { ...BOTH, https_proxy: '' }, 'http://secure:3128/'],
  ['https://a.example', { HTTPS_PROXY: ' "me:pw@bare:3128"\r' }, 'http://bare:3128/'],
  ['https://a.example', { ...BOTH, no_proxy: 'a.example' }, undefined],
  ['http://10.0.0.1', BOTH, 'http://plain:3128/'],
  ['http://[fd00::1]', BOTH, 'http://plain:3128/'],
])('%s with %j takes the proxy %s', (url, env, expected) => {
  expect(proxyOf(new URL(url), env)?.url.href).toBe(expected);
});

test.each(['localhost', '127.0.0.2', '[::1]', 'alertmanager', 'am.monitoring.svc', 'am.monitoring.svc.cluster.local.'])(
  '%s is inside the cluster, and is called directly',
  (host) => expect(proxyOf(new URL(`http://${host}:9093`), BOTH)).toBeNull(),
);

test.each([
  ['*', 'a.example', true],
  ['other, Corp.Example', 'a.corp.example', true],
  ['.corp.example', 'corp.example', true],
  ['*.corp.example', 'a.corp.example', true],
  ['corp.example', 'notcorp.example', false],
  ['a.example:443', 'a.example', true],
  ['a.example:8443', 'a.example', false],
  ['10.0.0.0/8', '10.2.3.4', true],
  ['10.0.0.0/8,3.4,10.0.0.0/99,,', '11.2.3.4', false],
  ['10.2.3.4:443', '10.2.3.4', true],
  ['fd00::/8', '[fd00::1]', true],
  ['[fd00:0::1]:443', '[fd00::1]', true],
  ['', 'a.example', false],
])('NO_PROXY=%s exempts %s: %s', (NO_PROXY, host, isExempt) => {
  expect(proxyOf(new URL(`https://${host}`), { ...BOTH, NO_PROXY }) === null).toBe(isExempt);
});

test.each([
  ['p%40ss', 'p@ss'],
  ['p@ss', 'p@ss'],
  ['100%', '100%'],
])('the password %s is sent as %s', (written, sent) => {
  const proxy = proxyOf(new URL('https://a.example'), { HTTPS_PROXY: `http://me:${written}@proxy:1` });
  expect(proxy?.headers).toEqual({ 'proxy-authorization': `Basic ${btoa(`me:${sent}`)}` });
});

test.each(['socks5://me:T0PSECRET@proxy:1', 'http://me:T0PSECRET/x@proxy:1', 'http://me:12#T0PSECRET@proxy:1'])(
  'the proxy %s is refused without being repeated',
  (HTTPS_PROXY) => {
    const read = (): unknown => proxyOf(new URL('https://a.example'), { HTTPS_PROXY });
    expect(read).toThrow('HTTPS_PROXY');
    expect(read).not.toThrow('T0PSECRET');
    expect(proxyFaults({ ...BOTH, HTTPS_PROXY })).toEqual([expect.stringMatching(/^HTTPS_PROXY /)]);
  },
);
