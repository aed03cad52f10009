import type { FoundMark, Mark } from '../kafka/kafka-marks.js';
import type { Verdict } from '../shared/gate.js';
import { UNDECIDED } from './owner-rules.js';
import { TopicClaim } from './topic-claim.js';

const logger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

class FakeMarks {
  found: FoundMark = 'none';
  keepsMarks = true;
  read = async (): Promise<FoundMark> => this.found;
  write = async (mark: Mark): Promise<boolean> => {
    if (this.keepsMarks) this.found = mark;
    return true;
  };
}

/** Returns a function that lets the coordinator judge some times, and resolves with its verdict. */
function coordinator(
  marks: FakeMarks,
  clusterId: string | null,
  known: { configured?: string; remembered?: string } = {},
) {
  const claim = new TopicClaim({
    marks,
    memory: { owner: known.remembered, remember: () => {} },
    clusterId: () => clusterId,
    cluster: 'muster',
    configuredOwner: known.configured,
    logger,
  });
  let verdict = UNDECIDED;
  return async (times = 2): Promise<Verdict> => {
    for (let round = 0; round < times; round++) verdict = (await claim.judge(verdict)) ?? verdict;
    return verdict;
  };
}

let marks: FakeMarks;
beforeEach(() => void (marks = new FakeMarks()));

test('the first cluster gets the topics, for all its coordinators, and another of the same name is refused', async () => {
  expect((await coordinator(marks, 'first')()).state).toBe('open');
  expect((await coordinator(marks, 'second')()).reason).toMatch(/kafka\.prefix.*kafka\.owner: first$/);
  expect((await coordinator(marks, 'first')()).state).toBe('open');
});

test('a claim that another cluster overwrites at once never counts', async () => {
  const first = coordinator(marks, 'first');
  expect((await first(1)).state).toBe('undecided');
  marks.found = { owner: 'second', cluster: 'muster', clusterId: 'second' };
  expect((await first(1)).state).toBe('refused');
});

test('a coordinator without a group claims nothing', async () => {
  expect([(await coordinator(marks, null)()).state, marks.found]).toEqual(['undecided', 'none']);
});

test.each([{ remembered: 'first' }, { configured: 'first' }])(
  'a group that is founded anew keeps the owner by %j, which its other coordinators then do not need',
  async (known) => {
    await coordinator(marks, 'first')();
    expect((await coordinator(marks, 'anew', known)()).state).toBe('open');
    expect((await coordinator(marks, 'anew')()).state).toBe('open');
    expect(marks.found).toMatchObject({ owner: 'first', clusterId: 'anew' });
  },
);

test('a mark that Kafka loses is written again by its owner, and not by a cluster that was refused', async () => {
  const [first, second] = [coordinator(marks, 'first'), coordinator(marks, 'second')];
  await first();
  await second();
  marks.found = 'none';
  expect([(await second()).state, (await first(1)).state]).toEqual(['refused', 'open']);
  expect(marks.found).toMatchObject({ owner: 'first' });
});

test('a Kafka that hides marks, or keeps none, is still used', async () => {
  marks.keepsMarks = false;
  expect((await coordinator(marks, 'first')(20)).state).toBe('open');
  marks.found = 'hidden';
  expect((await coordinator(marks, 'first')()).state).toBe('open');
});
