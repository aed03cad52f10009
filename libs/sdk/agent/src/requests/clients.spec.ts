import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { findClient } from './clients.js';
import { ForwardedAddresses } from './forwarded-addresses.js';

type Headers = (at: number) => IncomingHttpHeaders;

const REQUESTS = 60;
const connectFrom = (address: string): object => ({
  _handle: { getpeername: (peer: object) => Object.assign(peer, { address }) },
});
let forwarded: ForwardedAddresses;
beforeEach(() => void (forwarded = new ForwardedAddresses()));

const find = (headers: object, socket = connectFrom('10.0.0.1')): number | undefined =>
  findClient({ headers, socket, httpVersionMajor: 1 } as IncomingMessage, forwarded);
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
  [
    'addresses before a Worker of Cloudflare',
    (at) => ({ 'cf-connecting-ip': '2a06:98c0:3600::103', ...from(`203.0.113.${at}, 2a06:98c0:3600::103`) }),
  ],
  [
    'signed cookies whose data ends alike',
    (at) => ({ cookie: `session=${btoa(`{"user":${at + 10},"theme":"${'dark'.repeat(20)}"}`)}; session.sig=s${at}` }),
  ],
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

test.each<[string, Headers, Headers]>([
  ['a proxy that appends', (at) => from(`84.1.1.${at}`), (at) => from(`203.0.113.${at}, 84.2.2.2`)],
  [
    'a proxy that appends, in a huge list',
    (at) => from(`84.1.1.${at}`),
    (at) => from(`${`9.9.9.${at},`.repeat(99)}84.2.2.2`),
  ],
  [
    'a balancer that appends itself too',
    (at) => from(`84.1.1.${at}, 198.51.100.1`),
    (at) => from(`203.0.113.${at}, 84.2.2.2, 198.51.100.1`),
  ],
  ['no CDN', (at) => from(`84.1.1.${at}`), (at) => ({ 'cf-connecting-ip': `203.0.113.${at}`, ...from('84.2.2.2') })],
  [
    'a proxy that sets X-Real-IP',
    (at) => ({ 'x-real-ip': `84.1.1.${at}` }),
    (at) => ({ 'x-real-ip': '84.2.2.2', ...from(`203.0.113.${at}`) }),
  ],
  [
    'a proxy that appends to Forwarded',
    (at) => ({ forwarded: `for=84.1.1.${at}` }),
    (at) => ({ forwarded: `for=203.0.113.${at}, for=84.2.2.2;proto=https` }),
  ],
])('one address that forges its headers is one client behind %s', (_, ofUsers, forged) => {
  expect(countClients(ofUsers)).toBe(REQUESTS);
  expect(countClients(forged)).toBe(1);
  expect(countClients(ofUsers)).toBe(REQUESTS);
});

test('one address that forges its headers is one client where users connect directly', () => {
  for (let at = 0; at < REQUESTS; at++) find({}, connectFrom(`84.1.1.${at}`));
  expect(find(from('203.0.113.1'), connectFrom('84.2.2.2'))).toBe(find({}, connectFrom('84.2.2.2')));
});

test.each<[string, Headers, string]>([
  ['a monitor', () => from('84.1.1.1'), '198.51.100.1'],
  ['other services', (at) => from(`10.1.0.${at}`), '198.51.100.1'],
  ['other users', (at) => from(`84.1.1.${at}`), '10.0.0.2'],
])('the users behind a further proxy stay apart beside %s', (_, ofOthers, proxy) => {
  countClients(ofOthers);
  expect(countClients((at) => from(`203.0.113.${at}, ${proxy}`))).toBe(REQUESTS);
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
