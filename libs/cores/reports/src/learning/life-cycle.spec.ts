import fc from 'fast-check';
import { type Finding, LifeCycle } from './life-cycle.js';

const ACCEPTED_AFTER_MS = 10_000;
const findings = fc.array(fc.constantFrom<Finding>('usual', 'doubtful', 'doubtful', 'trouble', 'explained'), {
  maxLength: 80,
  size: 'max',
});

/** Plays a detector that holds its findings, one each second, and lists what it was told to do with them. */
function play(all: readonly Finding[]) {
  const cycle = new LifeCycle();
  let held: Finding[] = [];
  return all.map((finding) => {
    held = [...held, finding];
    const step = { action: cycle.advance(finding, 1000, ACCEPTED_AFTER_MS), held, isOpen: cycle.isOpen };
    if (step.action !== 'hold') held = [];
    return step;
  });
}

test('trouble is never learned as usual, and is accepted only after it has lasted long enough', () => {
  const property = fc.property(findings, (all) => {
    const steps = play(all);
    const learned = steps.filter(({ action }) => action === 'learn').flatMap(({ held }) => held);
    expect(learned.filter((finding) => finding === 'trouble' || finding === 'explained')).toEqual([]);
    const accepted = steps.filter(({ action }) => action === 'accept');
    expect(accepted.filter(({ held }) => 1000 * held.length < ACCEPTED_AFTER_MS)).toEqual([]);
  });
  fc.assert(property);
});

test('trouble is open from its first evidence until it ends, and doubt neither opens nor ends it', () => {
  const property = fc.property(findings, (all) => {
    for (const { action, held, isOpen } of play(all))
      expect(isOpen).toBe(action === 'hold' && held.includes('trouble'));
  });
  fc.assert(property);
});

test('trouble that lasts is accepted, and what follows is learned', () => {
  const steps = play([...Array.from({ length: 10 }, (): Finding => 'trouble'), 'usual']);
  expect(steps.slice(-3).map(({ action }) => action)).toEqual(['hold', 'accept', 'learn']);
});
