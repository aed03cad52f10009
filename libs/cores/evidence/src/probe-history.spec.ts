import {
  withProbe,
  answeredOf,
  areAllUnanswered,
  areMostlyUnanswered,
  isRecoveryUnproven,
  type ProbeHistory,
  NO_PROBES,
} from './probe-history.js';

/** `1` answered, `.` silent, `|` a beat came, so a new investigation begins. One probe every 200 ms. */
function play(probeResults: string): { readonly probeResults: ProbeHistory; readonly nowMs: number } {
  let [after, nowMs, isAnotherTime] = [NO_PROBES, 0, true];
  for (const poll of probeResults) {
    if (poll === '|') isAnotherTime = true;
    else {
      nowMs += 200;
      after = withProbe(after, { isAnswered: poll === '1', isNewSilence: isAnotherTime }, nowMs);
      isAnotherTime = false;
    }
  }
  return { probeResults: after, nowMs };
}

test.each([
  ['nine in vain', '.........', true],
  ['eight are too few', '........', false],
  ['two of twelve answered', '1....1......', true],
  ['three of twelve answered', '1..1..1.....', false],
  ['what was longer ago than twelve does not count', '1111............', true],
])('looks are in vain: %s', (_, text, expected) => {
  const { probeResults, nowMs } = play(text);
  expect(areMostlyUnanswered(probeResults, nowMs)).toBe(expected);
});

test('after ten seconds without a look those before are about another time', () => {
  const { probeResults, nowMs } = play('............');
  expect(areMostlyUnanswered(probeResults, nowMs + 10_000)).toBe(true);
  expect(areMostlyUnanswered(probeResults, nowMs + 10_001)).toBe(false);
  expect(withProbe(probeResults, { isAnswered: false, isNewSilence: true }, nowMs + 10_001).count).toBe(1);
});

test.each([
  ['one outage, however long', '...........................', false],
  ['one outage of exactly as many looks as are remembered', '............', false],
  ['two of them', '......|......', true],
  ['two of them, one answer', '...1..|......', true],
  ['two of them, two answers', '...1..|.1....', false],
  ['two of them, too few looks', '.....|......', false],
])('looks are in vain again and again: %s', (_, text, expected) => {
  expect(areAllUnanswered(play(text).probeResults)).toBe(expected);
});

test('three answers in a row, and three seconds, make up for silence before', () => {
  const mixed = (text: string, answeringMs: number): boolean => {
    const { probeResults, nowMs } = play(text);
    return isRecoveryUnproven(probeResults, answeringMs, nowMs);
  };
  expect(mixed('....11', 3000)).toBe(true);
  expect(mixed('....111', 3000)).toBe(false);
  expect(mixed('....111', 2999)).toBe(true);
  expect(mixed('....1.11', 3000)).toBe(true);
});

test('a node that always answered need not prove its recovery', () => {
  const { probeResults, nowMs } = play('1');
  expect(isRecoveryUnproven(probeResults, 0, nowMs)).toBe(false);
  expect(isRecoveryUnproven(NO_PROBES, 0, nowMs)).toBe(false);
});

test('it counts how many of the last were answered', () => {
  expect(answeredOf(play('1..1').probeResults)).toBe(2);
});
