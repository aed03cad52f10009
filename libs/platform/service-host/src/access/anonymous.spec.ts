import type { IncomingMessage } from 'node:http';
import type { HostedConfig } from '../service-host.js';
import { anonymousCheck } from './anonymous.js';
import type { GuardedAudience } from './route-rule.js';

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const HERE = { remoteAddress: '::ffff:127.0.0.1', localAddress: '::ffff:127.0.0.1' };
const THERE = { remoteAddress: '203.0.113.9', localAddress: '203.0.113.1' };

function codeOf(settings: object, allow: GuardedAudience, socket: object, headers = {}, method = 'GET') {
  const config = {
    http: { host: '::', port: 0, names: ['muster.example'] },
    node: {},
    ...settings,
  } as unknown as HostedConfig;
  return anonymousCheck(config, 'gateway', silent)(allow, { method, socket, headers } as IncomingMessage)?.code ?? null;
}

test.each([
  ['loopback', HERE, {}],
  ['another loopback address', { ...HERE, remoteAddress: '127.0.0.2' }, {}],
  ['its own address', { ...THERE, remoteAddress: THERE.localAddress }, {}],
  ['a local client of a local proxy', HERE, { 'x-forwarded-for': '::1, 127.0.0.1' }],
])('a service without tokens serves %s', (_, socket, headers) =>
  expect(codeOf({}, 'operator', socket, headers)).toBeNull(),
);

test.each([
  ['another machine', THERE, {}],
  ['another machine that claims to be local', THERE, { 'x-forwarded-for': '127.0.0.1' }],
  ['a remote client of a local proxy', HERE, { 'x-forwarded-for': '127.0.0.1, 203.0.113.9' }],
  ['a remote client in X-Real-IP', HERE, { 'x-real-ip': '203.0.113.9' }],
  ['a client in Forwarded', HERE, { forwarded: 'for=unknown' }],
  ['the sidecar of a mesh', { ...THERE, remoteAddress: '127.0.0.6' }, {}],
  ['a connection that has ended', {}, {}],
])('a service without tokens refuses %s', (_, socket, headers) =>
  expect(codeOf({}, 'reader', socket, headers)).toBe('LOCAL_ONLY'),
);

test('an exception opens its own kind of route, and no other', () => {
  const settings = { access: { openMetrics: true } };
  expect([codeOf(settings, 'scraper', THERE), codeOf(settings, 'reader', THERE)]).toEqual([null, 'LOCAL_ONLY']);
});

test('an open network is served, but no other, and not where certificates are required', () => {
  const access = { openNetworks: ['172.18.0.0/16', 'fd00::/64'] };
  const codes = (settings: object) =>
    ['::ffff:172.18.0.5', 'fd00::5', '172.19.0.5'].map((remoteAddress) =>
      codeOf(settings, 'poster', { ...THERE, remoteAddress }, { 'x-forwarded-for': '172.18.0.1' }),
    );
  expect(codes({ access })).toEqual([null, null, 'LOCAL_ONLY']);
  expect(codes({ access, tls: { clientCerts: 'require' } })).not.toContain(null);
});

test('where certificates are required, only a caller with one is served, also under access.open', () => {
  const settings = { tls: { clientCerts: 'require' }, access: { open: true } };
  const codes = [true, false].map((authorized) => codeOf(settings, 'scraper', { ...THERE, authorized }));
  expect(codes).toEqual([null, 'LOCAL_ONLY']);
});

test.each([
  ['localhost:8080', null],
  ['[::1]:8080', null],
  ['gateway', null],
  ['host.docker.internal:8080', null],
  ['muster-gateway.muster.svc.cluster.local', null],
  ['Muster.Example.:8080', null],
  ['one.corp.example:8081', null],
  ['other.example', 'FOREIGN_PAGE'],
  ['host.docker.internal.other.example', 'FOREIGN_PAGE'],
  ['127.0.0.1.other.example', 'FOREIGN_PAGE'],
])('a read for the host %s gives %s', (host, code) => {
  const settings = { cluster: { coordinators: ['dns+http://one.corp.example:8081'] } };
  expect(codeOf(settings, 'reader', HERE, { host })).toBe(code);
});

test('no host is foreign over HTTPS, or for a program that posts', () => {
  const headers = { host: 'other.example' };
  expect(codeOf({}, 'reader', { ...HERE, encrypted: true }, headers)).toBeNull();
  expect(codeOf({}, 'poster', HERE, headers, 'POST')).toBeNull();
});
