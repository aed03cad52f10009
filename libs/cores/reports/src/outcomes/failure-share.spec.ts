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

test('a burst that lasts is not taken for chance during a small rise, although one window could be', () => {
  const window = [{ n: 100, failures: { ...BUG, failed: 22 } }];
  play(300, 0.07);
  expect(failures.isUsual(window)).toBe(true);
  play(20, 0.25);
  expect(failures.isUsual(window)).toBe(false);
});

test('an outage that is over is no part of a later rise', () => {
  play(150, 1);
  play(30, 0);
  play(120, 0.05);
  expect(failures.rise?.isLasting).toBe(false);
});

test('a rise has the error that has replaced its first one', () => {
  play(300, 0.25, { ...BUG, at: 'b (b.js:1)' });
  play(20, 0.25);
  expect(failures.leading).toEqual(BUG);
});

test('the last failures before a repair do not count as going on', () => {
  play(60, 0.5);
  expect(failures.ongoing).toMatchObject({ steadyShare: 0.5 });
  play(2, 0.05);
  play(4, 0);
  expect(failures.ongoing).toBeUndefined();
});

test('a small rise ends once 32 of its failures are missing', () => {
  play(300, 0.04);
  play(70, 0);
  expect(failures.rise?.isLasting).toBe(true);
  play(14, 0);
  expect(failures.rise).toBeUndefined();
});
