import { PlainErrors } from './plain-errors.js';

/** Plays answers (`.`) and plain errors (`x`) of one field, and returns how many of the errors are failures. */
function countFailures(events: string): number {
  const errors = new PlainErrors();
  return events.split('').filter((event) => (event === 'x' ? errors.noteError('f') : errors.noteAnswer('f'))).length;
}

const MANY = 'x'.repeat(30);

test.each([
  ['has stopped answering', `...${MANY}`, 20],
  ['stops answering a second time', `.${MANY}..${MANY}`, 40],
  ['turns some clients away', '.xx.x..xxx.'.repeat(20), 0],
  ['usually turns some clients away, and then many', `.xx.${MANY}`, 0],
  ['has never answered', MANY, 0],
])('a field that %s', (_, events, failures) => {
  expect(countFailures(events)).toBe(failures);
});

test('the answers of one field clear no other', () => {
  const errors = new PlainErrors();
  errors.noteAnswer('broken');
  const verdicts = Array.from({ length: 11 }, () => (errors.noteAnswer('other'), errors.noteError('broken')));
  expect(verdicts.at(-1)).toBe(true);
});
