import type { OperatorAction } from '@muster/contracts';
import { someMembers } from '../../../testing/some-members.js';
import type { Member } from '../../live/brief-message.js';
import { reachOf } from './reach.js';

const fleet = (...facts: Partial<Member>[]): Member[] =>
  someMembers(facts.length, { httpUrl: 'http://a' }).map((member, at) => ({ ...member, ...facts[at] }));
const inEnvironment = (name: string): Partial<Member> => ({ tags: { 'muster-environment': name } });
const stray = {
  ...inEnvironment('staging'),
  excluded: { cause: 'environment', detail: '', environment: 'production' },
};

test.each<[OperatorAction, Member[], string, boolean]>([
  ['drain', fleet({}, {}, {}), 'The work of a will go to 2 members instead of 3: a-2 and a-3.', false],
  ['cordon', fleet({ status: 'DOWN' }, {}), 'The traffic of a does not change.', false],
  [
    'drain',
    fleet({}, { status: 'DOWN' }),
    'No other member of a can take over, so its requests will still go to a-1.',
    true,
  ],
  ['drain', fleet({ httpUrl: null }), 'No member of a will be left to take its work.', true],
  ['evict', fleet({}), 'No member of a will be left to take its work.', true],
  [
    'evict',
    fleet({}, { marks: ['cordoned'] }),
    'No member of a will be in rotation. Its requests will go to a-2 as a last resort.',
    true,
  ],
  [
    'adopt',
    fleet(stray, inEnvironment('production'), {}),
    'a moves from production to staging. All its work will go to a-1 and a-3. a-2 will get no more requests or leases.',
    true,
  ],
])('%s of a-1 says its reach: %#', (action, members, text, isDrastic) =>
  expect(reachOf(action, new Set(['a-1']), members, [])).toEqual([{ text, isDrastic }]),
);
