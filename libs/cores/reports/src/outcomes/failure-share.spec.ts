import { FailureShare } from './failure-share.js';

const BUG = { class: 'bug', code: '500', at: 'a (a.js:1)', via: '', failed: 1, streak: 0, streakMs: 0, lastMs: 0 };
const STEP = { count: 20, seconds: 2 };

let failures: FailureShare;

function play(seconds: number, share: number, error = BUG): void {
  for (let played = 0; played < seconds; played += STEP.seconds) {
    if (share > 0) failures.note(error);
    failures.advance(STEP.count, share * STEP.count, 1000 * STEP.seconds);
  }
}

beforeEach(() => {
  failures = new FailureShare();
  play(600, 0);
});

test('during a small rise of failures, one bad window counts as chance, but a burst of 20 s does not', () => {
  const window = [{ n: 100, failures: { ...BUG, failed: 22 } }];
  play(300, 0.07);
  expect(failures.isUsual(window)).toBe(true);
  play(20, 0.25);
  expect(failures.isUsual(window)).toBe(false);
});

test('an outage that has ended does not count towards a later rise of failures', () => {
  play(150, 1);
  play(30, 0);
  play(120, 0.05);
  expect(failures.rise?.isLasting).toBe(false);
});

test('when the error changes during a rise of failures, the new error is reported', () => {
  play(300, 0.25, { ...BUG, at: 'b (b.js:1)' });
  play(20, 0.25);
  expect(failures.leading).toEqual(BUG);
});

test('failures that are reported just after a repair do not count as ongoing', () => {
  play(60, 0.5);
  expect(failures.ongoing).toMatchObject({ steadyShare: 0.5 });
  play(2, 0.05);
  play(4, 0);
  expect(failures.ongoing).toBeUndefined();
});

test('a small rise of failures ends once 32 expected failures have not happened', () => {
  play(300, 0.04);
  play(70, 0);
  expect(failures.rise?.isLasting).toBe(true);
  play(14, 0);
  expect(failures.rise).toBeUndefined();
});
