import type { MemberStatusView } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';
import { memberOf } from '../../testing/members.js';
import { rumourOf } from '../../testing/rumours.js';
import { withExclusions, withGossip } from './gossip-overlay.js';

type Facts = Partial<MemberStatusView>;
const shown = (agreed: Facts | null, rumour: Partial<Rumour>): MemberStatusView | null =>
  withGossip(agreed === null ? null : memberOf('a', agreed), rumourOf('a', rumour), 1000);

test.each<[string, Facts | null, Partial<Rumour>, Facts]>([
  ['a member that gossip lost is SUSPECT, not DOWN', {}, { is: 'failed' }, { status: 'SUSPECT' }],
  ['one that said so has LEFT', {}, { is: 'left' }, { status: 'LEFT' }],
  ['one that drains is marked', {}, { isDraining: true }, { status: 'HEALTHY', marks: ['draining'] }],
  ['a newcomer is JOINING', null, {}, { status: 'JOINING', service: 'consumer', isAuthenticated: false }],
  [
    'a new boot keeps the cordon of its node, and neither drain nor token',
    { status: 'DOWN', marks: ['cordoned', 'draining'], isAuthenticated: true },
    { incarnation: 2 },
    { status: 'JOINING', incarnation: 2, marks: ['cordoned'], isAuthenticated: false },
  ],
  [
    'a new boot that failed does not bring the old one back',
    {},
    { incarnation: 2, is: 'failed' },
    { status: 'SUSPECT' },
  ],
])('%s', (_, agreed, rumour, expected) => {
  expect(shown(agreed, rumour)).toMatchObject(expected);
});

test.each<[string, Facts | null, Partial<Rumour>]>([
  ['a member that is alive', { status: 'DEGRADED' }, {}],
  ['an evicted boot that still runs', { status: 'DOWN' }, {}],
  ['the end of an earlier boot', { incarnation: 2 }, { is: 'failed' }],
  ['another address for the same boot', {}, { httpUrl: 'http://elsewhere.invalid' }],
  ['a newcomer whose address is not HTTP', null, { httpUrl: 'ftp://a.invalid' }],
  ['a newcomer without a boot number', null, { incarnation: Number.NaN }],
])('nothing changes by %s', (_, agreed, rumour) => {
  expect(shown(agreed, rumour)).toBeNull();
});

const inEnvironment = (name: string): Facts => ({ tags: { 'muster-environment': name } });
const STRAY: Facts = {
  ...inEnvironment('qa'),
  excluded: { cause: 'environment', detail: '', environment: 'production' },
};
const ADDRESS: Facts = { httpUrl: 'http://a.invalid' };

test.each<[string, Facts | null, Facts, string | undefined]>([
  ['another environment', { status: 'DOWN', ...inEnvironment('prod') }, inEnvironment('staging'), 'environment'],
  ['the environment of a listed stray', STRAY, inEnvironment('qa'), 'environment'],
  ['the environment that only a listed stray still tells', STRAY, inEnvironment('production'), undefined],
  ['the same environment', inEnvironment('prod'), inEnvironment('Production'), undefined],
  ['no environment', inEnvironment('prod'), {}, undefined],
  ['an environment for a new service', null, inEnvironment('staging'), undefined],
])('a newcomer by gossip that names %s', (_, agreed, newcomer, cause) => {
  const [member] = withExclusions([memberOf('b', newcomer)], agreed === null ? [] : [memberOf('a', agreed)], false);
  expect(member?.excluded?.cause).toBe(cause);
});

test.each<[string, string, Facts, Facts, string | undefined]>([
  ['a stranger is excluded', 'b', {}, {}, 'token'],
  ['a new boot at another address is excluded', 'a', {}, { incarnation: 9, httpUrl: 'http://b.invalid' }, 'token'],
  [
    'a member without a token stays excluded',
    'a',
    { excluded: { cause: 'token', detail: '' } },
    { incarnation: 9 },
    'token',
  ],
  ['a new boot at the same address gets requests', 'a', {}, { incarnation: 9 }, undefined],
  ['the same process gets requests', 'a', {}, { status: 'SUSPECT' }, undefined],
])('with tokens and only gossip, %s', (_, nodeId, agreed, rumoured, cause) => {
  const [before, after] = [memberOf('a', { ...ADDRESS, ...agreed }), memberOf(nodeId, { ...ADDRESS, ...rumoured })];
  expect(withExclusions([after], [before], true)[0]?.excluded?.cause).toBe(cause);
});

test.each([
  ['http://a.invalid', 'address'],
  ['http://b.invalid', undefined],
])('with only gossip, a new boot of a member with a foreign address announces %s: %s', (httpUrl, cause) => {
  const before = memberOf('a', { ...ADDRESS, excluded: { cause: 'address', detail: '' } });
  expect(withExclusions([memberOf('a', { httpUrl, incarnation: 9 })], [before], false)[0]?.excluded?.cause).toBe(cause);
});
