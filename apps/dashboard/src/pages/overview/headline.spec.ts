import type { Brake, Problem } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import { someMembers } from '../../../testing/some-members.js';
import { headlineOf, type Situation, statusOf } from './headline.js';

const NOW = 1_766_000_000_000;
const calm: Situation = {
  members: someMembers(3, { changedAtUnixMs: NOW - 7_200_000 }),
  brakes: [],
  problems: [],
  hasQuorum: true,
  hasCoordinators: true,
  link: { state: 'open' },
  ageMs: 0,
  nowUnixMs: NOW,
};
const brake: Brake = {
  zone: 'zone-b',
  ...reasonFields({ kind: 'mass-silence', silent: 3, members: 4, zone: 'zone-b' }),
  sinceUnixMs: NOW - 1000,
  holdsUntilUnixMs: NOW + 1000,
  nodeIds: ['a-1', 'a-2', 'a-3'],
};
const [first, second, third] = calm.members;
const kafka = { title: 'Kafka fails', severity: 'warning' } as Problem;
const db = { title: 'db fails', severity: 'critical', affected: [{ name: 'a' }] } as Problem;

test.each<[string, Partial<Situation>, string]>([
  ['all well', {}, 'All 3 members are healthy.|All take requests. Nothing has changed for 2 h.'],
  [
    'members that cannot be judged',
    { members: someMembers(2, { isUnknown: true }) },
    'The state of 2 members is unknown. Requests are still routed.|The coordinator is lagging behind their heartbeats.',
  ],
  [
    'a silenced problem beside another',
    {
      problems: [
        {
          ...kafka,
          title: 'Redis fails',
          silenced: { id: 'a', kind: 'maintenance', by: 'ada', reason: '', createdAtUnixMs: 0 },
        },
        kafka,
      ],
    },
    '|',
  ],
  ['well members with a failing dependency', { problems: [kafka] }, '|'],
  [
    'members that are down by a cause',
    { members: someMembers(2, { status: 'DOWN' }), problems: [{ ...kafka, severity: 'critical' }, db] },
    'No member is available for a. 2 members are down.|',
  ],
  [
    'an outage that is newer than a warning',
    { members: someMembers(2, { status: 'DOWN' }), problems: [kafka] },
    'No member is available for a.|2 members are down. 0 of 2 members take requests.',
  ],
  ['a cause that is over', { problems: [{ ...db, kind: 'back', title: 'db is back' }] }, '|'],
  [
    'nobody there',
    { members: [] },
    'No service has joined yet.|The cluster is running, and is waiting for the first one.',
  ],
  [
    'coordinators alone',
    { members: someMembers(3, { service: 'coordinator' }) },
    'No service has joined yet.|The cluster is running, and is waiting for the first one.',
  ],
  [
    'gateways without their backend',
    { hasQuorum: false, hasCoordinators: false, ageMs: 9000 },
    'The shared backend is failing. Requests are still routed.|The Gateways page says why. The page and routing use the state from 9 s ago.',
  ],
  [
    'gossip among few',
    { hasQuorum: false, source: 'gossip', gossipNodes: 1, ageMs: 9000 },
    'The coordinators have no quorum. Gossip covers only 1 of 3 members.|For the others, the page and routing use the state from 9 s ago. Start the missing coordinators, or repair the network to them.',
  ],
  [
    'gossip among all',
    { hasQuorum: false, source: 'gossip', gossipNodes: 3, ageMs: 9000 },
    'The coordinators have no quorum. Gossip keeps the members up to date.|Requests go to the members that others can reach. Health scores are 9 s old. Start the missing coordinators, or repair the network to them.',
  ],
  [
    'one of three down',
    { members: [{ ...first, status: 'DOWN' }, second, third] as Situation['members'] },
    '1 member is down. All services are still available.|2 of 3 members take requests.',
  ],
  [
    'one suspected',
    { members: [{ ...first, status: 'SUSPECT' }, second, third] as Situation['members'] },
    '1 member may be down. All services are still available.|2 of 3 members take requests.',
  ],
  [
    'two degraded',
    {
      members: [first, second, third].map((one, at) => ({
        ...one,
        status: at === 0 ? 'HEALTHY' : 'DEGRADED',
      })) as Situation['members'],
    },
    '2 members are degraded. All services are still available.|3 of 3 members take requests.',
  ],
  [
    'a whole service down, without a quorum: what users suffer from comes first',
    { members: someMembers(2, { status: 'DOWN' }), hasQuorum: false },
    'No member is available for a. The coordinators have no quorum.|2 members are down. 0 of 2 members take requests.',
  ],
  [
    'all members of a service drained',
    { members: someMembers(2, { marks: ['draining'] }) },
    'No member is available for a.|0 of 2 members take requests.',
  ],
  [
    'a service that shut down by itself',
    {
      members: [
        ...someMembers(1, {}),
        { ...someMembers(1, { status: 'LEFT' })[0], nodeId: 'b-1', service: 'b', changedAtUnixMs: NOW },
      ] as Situation['members'],
    },
    'The only member is healthy.|All take requests. Nothing has changed for 5 h.',
  ],
  [
    'no quorum',
    { hasQuorum: false, ageMs: 48_000 },
    'The coordinators have no quorum. Requests are still routed.|Too few coordinators can reach each other. The page and routing use the state from 48 s ago.',
  ],
  [
    'a brake, whose members still get requests',
    { members: someMembers(3, { status: 'SUSPECT' }), brakes: [brake] },
    '3 of 4 members of zone-b stopped sending heartbeats at once. All services are still available.|A shared cause is more likely than separate failures, so none is marked down yet. Check what they share: a host, a network, power, a Kafka broker.',
  ],
  [
    'a lost gateway, whatever was known before',
    { link: { state: 'lost', sinceUnixMs: NOW, why: null }, ageMs: 24_000, hasQuorum: false },
    'This page has lost its connection to the gateway.|The gateway is not responding. What you see is 24 s old; the page keeps retrying.',
  ],
  [
    'a gateway that refuses',
    { link: { state: 'lost', sinceUnixMs: NOW, why: '1000 streams are open' }, ageMs: 5000 },
    'This page has lost its connection to the gateway.|1000 streams are open. What you see is 5 s old; the page keeps retrying.',
  ],
])('the first line with %s', (_, change, words) => {
  const { headline, rest, lead } = headlineOf({ ...calm, ...change });
  expect(`${[headline, rest].join(' ').trim()}|${lead}`).toBe(words);
});

test.each<[Partial<Situation>, string | undefined]>([
  [{}, 'healthy: healthy'],
  [{ problems: undefined }, undefined],
  [{ problems: [kafka] }, 'degraded: 1 problem'],
  [{ problems: [kafka, db] }, 'down: 2 problems'],
  [{ members: someMembers(2, { status: 'DOWN' }), problems: [kafka] }, 'down: 1 problem'],
  [{ members: someMembers(2, { status: 'DOWN' }) }, 'down: outage'],
  [{ members: someMembers(2, { status: 'DEGRADED' }) }, 'degraded: degraded'],
  [{ members: someMembers(2, { isUnknown: true }) }, 'unknown: unknown'],
  [{ hasQuorum: false }, 'down: no quorum'],
  [{ link: { state: 'lost', sinceUnixMs: NOW, why: null } }, 'unknown: offline'],
])('the badge claims only what is known: %#', (change, words) =>
  expect(statusOf({ ...calm, ...change })?.join(': ')).toBe(words),
);
