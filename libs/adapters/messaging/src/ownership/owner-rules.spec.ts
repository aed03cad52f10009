import type { Mark } from '../kafka/kafka-marks.js';
import { OPEN, type Verdict } from '../shared/gate.js';
import type { KafkaUse } from './kafka-use.js';
import { chooseMark, judgeCommand, judgeMember, type MemberFacts, ownerToMark, UNDECIDED } from './owner-rules.js';

const MARK: Mark = { owner: 'production', cluster: 'muster', clusterId: 'group-1' };
const use = (state: KafkaUse['state'], owner: string | null = null, prefix = ''): KafkaUse => ({
  state,
  owner,
  prefix,
});
const REFUSED: Verdict = { state: 'refused', reason: 'earlier' };

function judge(facts: Partial<MemberFacts>, current = UNDECIDED): Verdict {
  return (
    judgeMember(
      { found: MARK, cluster: 'muster', prefix: '', knownOwners: [], answer: 'unanswered', ...facts },
      current,
    ) ?? current
  );
}

test.each<[string, Partial<MemberFacts>, Verdict['state']]>([
  ['its coordinators own the topics', { answer: use('open', 'production') }, 'open'],
  ['it remembers the owner, and no coordinator answers', { knownOwners: ['production'] }, 'open'],
  [
    'it remembers the owner, and its coordinators lost their disks',
    { knownOwners: ['production'], answer: use('refused') },
    'open',
  ],
  ['its coordinators are still starting', { answer: use('undecided') }, 'undecided'],
  ['nobody has marked the topics, and no coordinator answers', { found: 'none' }, 'open'],
  ['its coordinators use no Kafka', { found: 'none', answer: 'unaware' }, 'open'],
  ['its coordinators are about to mark the topics', { found: 'none', answer: use('undecided') }, 'undecided'],
  ['its coordinators were refused before Kafka lost the mark', { found: 'none', answer: use('refused') }, 'refused'],
  [
    'it may not read the mark, and its coordinators own the topics',
    { found: 'hidden', answer: use('open', 'x') },
    'open',
  ],
  ['it may not read the mark, and has used the topics before', { found: 'hidden', knownOwners: ['x'] }, 'open'],
  ['it may not read the mark, and knows nothing', { found: 'hidden' }, 'refused'],
  [
    'it may not read the mark, and lacks the prefix of its coordinators',
    { found: 'hidden', answer: use('open', 'x', 'a.') },
    'refused',
  ],
])('where %s, a service with %j is %s', (_, facts, state) => {
  expect(judge(facts).state).toBe(state);
});

test('no answer of its coordinators and no earlier verdict lets a service use the topics of another owner', () => {
  const answers = [
    'unanswered',
    'unaware',
    use('open', 'staging'),
    use('open'),
    use('refused'),
    use('undecided'),
  ] as const;
  for (const answer of answers)
    for (const knownOwners of [[], ['staging']])
      for (const current of [OPEN, UNDECIDED, REFUSED]) {
        const { state, reason } = judge({ answer, knownOwners }, current);
        expect(state).not.toBe('open');
        expect(reason).toMatch(state === 'refused' ? /kafka\.prefix/ : /checking/);
      }
});

test('when Kafka loses the mark and no coordinator answers, every service goes on as before', () => {
  for (const current of [OPEN, REFUSED]) expect(judge({ found: 'none' }, current)).toBe(current);
});

describe('without coordinators', () => {
  const found: Mark = { owner: 'gateways.production', cluster: 'production', clusterId: '' };

  test.each<[string, Partial<MemberFacts>, Verdict['state']]>([
    ['its gateways name the owner', { found, answer: use('unused', found.owner) }, 'open'],
    ['its gateways name another', { found, answer: use('unused', 'gateways.staging') }, 'refused'],
    ['its gateways have no prefix', { found: 'none', prefix: 'a.', answer: use('unused', found.owner) }, 'open'],
    ['its gateways are not upgraded', { found, cluster: 'production', answer: 'unaware' }, 'open'],
    ['those of another cluster are not upgraded', { found, cluster: 'staging', answer: 'unaware' }, 'refused'],
    ['it has coordinators itself', { found, answer: use('refused') }, 'refused'],
  ])('where %s, a service with %j is %s', (_, facts, state) => {
    expect(judge(facts).state).toBe(state);
  });

  test('new coordinators take the topics only when they are told to', () => {
    const facts = { found, cluster: 'production', clusterId: 'new', rememberedOwner: undefined };
    expect(chooseMark({ ...facts, configuredOwner: undefined })).toMatchObject({ state: 'refused' });
    expect(chooseMark({ ...facts, configuredOwner: found.owner })).toMatchObject({ owner: found.owner });
  });

  test('a producer never marks the topics for coordinators', () => {
    for (const answer of ['unaware', 'unanswered', use('open', 'x'), use('undecided')] as const)
      expect([ownerToMark('none', answer), ownerToMark(MARK, answer)]).toEqual([null, null]);
    expect(ownerToMark('none', use('unused', found.owner))).toBe(found.owner);
  });
});

test.each<[string | undefined, MemberFacts['answer'], boolean | null]>([
  [undefined, use('open', 'production'), true],
  ['production', 'unanswered', true],
  [undefined, use('open', 'staging', 'staging.'), false],
  [undefined, use('refused'), false],
  ['staging', 'unanswered', false],
  [undefined, 'unanswered', null],
  [undefined, use('undecided'), null],
])('for a command with kafka.owner %s and the answer %j, the topics are its own: %s', (owner, answer, isOwn) => {
  expect(judgeCommand(MARK, owner, answer)).toBe(isOwn);
});
