import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { findClient } from './clients.js';

type Headers = (at: number) => IncomingHttpHeaders;

const REQUESTS = 60;
const connectFrom = (address: string): object => ({
  _handle: { getpeername: (peer: object) => Object.assign(peer, { address }) },
});
const find = (headers: object, socket = connectFrom('10.0.0.1')): number | undefined =>
  findClient({ headers, socket, httpVersionMajor: 1 } as IncomingMessage);
const countClients = (headersOf: Headers): number =>
  new Set(Array.from({ length: REQUESTS }, (_, at) => find(headersOf(at)))).size;
const basic = (credentials: string): string => `Basic ${btoa(credentials)}`;
const from = (address: string): IncomingHttpHeaders => ({ 'x-forwarded-for': address });

const SESSIONS = `connect.sid sid session sessionid session_id JSESSIONID PHPSESSID appSession __session token jwt
  __Host-session __Secure-next-auth.session-token.0 better-auth.session_token sb-shop-auth-token koa.sess`.split(/\s+/);
const NO_SESSIONS = `_ga _ga_X1 _hjSession _uetsid __stripe_sid ai_session sbjs_session csrftoken XSRF-TOKEN AWSALB
  __Host-next-auth.csrf-token __cf_bm aws-waf-token session.sig`.split(/\s+/);

test.each<[string, Headers]>([
  ['tokens', (at) => ({ authorization: `Bearer ${'eyJ'.repeat(300)}.${at}` })],
  ['tokens without a scheme', (at) => ({ authorization: `t${at}` })],
  ['tokens in one office', (at) => ({ authorization: `Token t${at}`, ...from('203.0.113.9') })],
  ['accounts', (at) => ({ authorization: basic(`user${at}:secret`) })],
  ['API keys', (at) => ({ 'x-api-key': `k${at}` })],
  ['sessions beside one token', (at) => ({ authorization: 'Bearer app', cookie: `_ga=1; sid=${at}; theme=dark` })],
  ['tokens beside one API key', (at) => ({ authorization: `Bearer t${at}`, 'x-api-key': 'app' })],
  ['addresses beside one account', (at) => ({ authorization: basic('app:secret'), ...from(`203.0.113.${at}`) })],
  ['addresses beside one API key', (at) => ({ 'x-api-key': 'app', ...from(`10.1.0.${at}`) })],
  ['networks beside one token', (at) => ({ authorization: 'Bearer null', ...from(`84.${at}.1.1`) })],
  ['addresses beside an empty session', (at) => ({ cookie: 'sid=; a=1', ...from(`203.0.113.${at}`) })],
  ['addresses before those of proxies', (at) => from(`203.0.113.${at}, 198.51.100.1, 10.0.0.2`)],
  ['addresses that a CDN has seen', (at) => ({ 'cf-connecting-ip': `203.0.113.${at}`, ...from('172.70.0.1') })],
  ['addresses after an unknown one', (at) => ({ ...from('unknown'), 'x-real-ip': `203.0.113.${at}` })],
  ['addresses in Forwarded', (at) => ({ forwarded: `proto=https;For="[2001:db8:${at}::1]:4711", for=10.0.0.2` })],
  ['mapped addresses', (at) => from(`::ffff:203.0.113.${at}`)],
  ['prefixes of IPv6', (at) => from(`2001::${at}:1:2:3:4`)],
  ...SESSIONS.map((name): [string, Headers] => [`cookies ${name}`, (at) => ({ cookie: `a=b=; ${name}=${at}` })]),
])('different %s are different clients', (_, headersOf) => {
  expect(countClients(headersOf)).toBe(REQUESTS);
});

test.each<[string, Headers]>([
  ['port', (at) => from(`203.0.113.9:${40_000 + at}`)],
  ['path through proxies', (at) => from(`203.0.113.9, 172.70.0.${at}`)],
  [
    'address inside its /64',
    (at) => from([`2001:db8::${at}`, `2001:db8:0:0:${at}::`, `[2001:0DB8:0:0:${at}::1]:443`][at % 3] ?? ''),
  ],
  ['address inside its network', (at) => ({ authorization: 'Bearer t', ...from(`203.0.${at}.9`) })],
  ['private proxy', (at) => ({ cookie: 'sid=1', ...from(`10.${at}.0.1`) })],
  ['signature of AWS', (at) => ({ authorization: `AWS4-HMAC-SHA256 Credential=AKID/x, Signature=${at}` })],
  ['signature without a scheme', (at) => ({ authorization: `id:${at}` })],
  ['password', (at) => ({ authorization: basic(`ada:guess${at}`) })],
  ...NO_SESSIONS.map((name): [string, Headers] => [`cookie ${name}`, (at) => ({ cookie: `${name}=${at}; sid=1` })]),
])('a client whose %s changes stays one client', (_, headersOf) => {
  expect(countClients(headersOf)).toBe(1);
});

test('a request without such headers has the client of its connection, or none on a Unix socket', () => {
  expect(find({}, connectFrom('::ffff:203.0.113.9'))).toBe(find(from('203.0.113.9')));
  expect(find({}, { _handle: {} })).toBeUndefined();
});

test.each([['='.repeat(100_000)], ['a=;'.repeat(100_000)], [':'.repeat(100_000)], [''], [['a', 'b']], [7]])(
  'headers that hold nonsense still give a client (%#)',
  (value) => {
    const names = ['authorization', 'cookie', 'x-api-key', 'x-forwarded-for', 'forwarded'];
    for (const name of names) expect(find({ [name]: value })).toEqual(expect.any(Number));
  },
);
