import { FailedWork } from './failed-work.js';

const BUG = { class: 'bug', code: '500', at: 'a (a.js:1)', via: '', failed: 1, streak: 0, streakMs: 0, lastMs: 0 };
const STEP = { count: 20, seconds: 2 };

let failures: FailedWork;

function play(seconds: number, share: number, error = BUG): void {
  for (let played = 0; played < seconds; played += STEP.seconds) {
    if (share > 0) failures.note({ failures: error, nodeId: 'a' });
    failures.advance({ count: STEP.count, failed: share * STEP.count, ms: 1000 * STEP.seconds });
  }
}

beforeEach(() => {
  failures = new FailedWork('failed');
  play(600, 0);
});

test('during a small rise of failures, one bad window counts as chance, but a burst of 20 s does not', () => {
  const window = [{ n: 100, failures: { ...BUG, failed: 22 } }];
  play(300, 0.07);
  expect(failures.isUsual(window)).toBe(true);
  play(20, 0.25);
  expect(failures.isUsual(window)).toBe(false);
});

test('a lasting burst is noticed even while the latest window happens to look usual', () => {
  const window = [{ n: 100, failures: { ...BUG, failed: 5 } }];
  play(300, 0.02);
  expect(failures.isUsual(window)).toBe(true);
  play(10, 0.25);
  expect(failures.isUsual(window)).toBe(false);
});

test('a brief burst that has ended is not added to the lost work of a later rise', () => {
  play(4, 0.5);
  play(30, 0);
  play(120, 0.05);
  expect(failures.loss?.lost).toBeLessThanOrEqual(60);
});

test('an outage that has ended does not count towards a later rise of failures', () => {
  play(150, 1);
  play(30, 0);
  play(120, 0.05);
  expect(failures.loss?.isLasting).toBe(false);
});

test('when the error changes during a rise of failures, the new error is reported', () => {
  play(300, 0.25, { ...BUG, at: 'b (b.js:1)' });
  play(20, 0.25);
  expect(failures.leading?.failures).toEqual(BUG);
});

test('failures that are reported just after a repair do not count as ongoing', () => {
  play(60, 0.5);
  expect(failures.loss).toMatchObject({ share: 0.5 });
  play(2, 0.05);
  play(4, 0);
  expect(failures.loss).toBeUndefined();
});

test('the last failures of a short outage do not count as a small loss that goes on', () => {
  play(10, 1);
  play(2, 0.1);
  expect(failures.loss).toBeUndefined();
});

test('a small rise of failures outlasts a pause that chance explains, and ends within 32 missing failures', () => {
  play(300, 0.04);
  play(10, 0);
  expect(failures.loss?.isLasting).toBe(true);
  play(70, 0);
  expect(failures.loss).toBeUndefined();
});

test('failures that come in short bursts are one loss, which outlasts their pauses', () => {
  for (let burst = 0; burst < 16; burst++) {
    play(2, 0.45);
    play(20, 0);
  }
  expect(failures.loss).toMatchObject({ isLasting: true, lost: 16 * 9 });
});

test('an open loss that an earlier release has stored goes on, and so is not sent again', () => {
  const period = { count: 300, failed: 15, ms: 30_000 };
  const held = Array.from({ length: 10 }, () => period);
  failures = new FailedWork('failed', { ...failures.stored, held, risenMs: 400_000 });
  play(2, 0.05);
  expect(failures.loss).toMatchObject({ isLasting: true, share: expect.closeTo(0.05) });
});

test.each([
  [0.015, false],
  [0.06, true],
])('after an outage, a share of %d that still fails goes on as its loss: %s', (share, isOpen) => {
  play(300, 1);
  play(120, share);
  expect(failures.isOpen).toBe(isOpen);
});
