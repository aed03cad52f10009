import type { MemberStatusView } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';
import { memberOf } from '../../testing/members.js';
import { rumourOf } from '../../testing/rumours.js';
import { withGossip } from './gossip-overlay.js';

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
