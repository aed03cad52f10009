import { PlainErrors } from './plain-errors.js';

/**
 * Plays the answers (`.`) and plain errors (letters) of one field, one each `everyMs`, and returns how many of the errors
 * are failures. By default, 61 clients take turns.
 */
function countFailures(
  events: string,
  clientOf = (_event: string, at: number): number | undefined => at % 61,
  everyMs = 250,
): number {
  const errors = new PlainErrors();
  return events.split('').filter((kind, at) => {
    const client = clientOf(kind, at);
    return kind === '.' ? errors.noteAnswer('f', client) : errors.noteError('f', { kind, client, atMs: at * everyMs });
  }).length;
}

const MANY = 'x'.repeat(30);
const WELL = '.'.repeat(400);
const HALF = 'x.'.repeat(100);

test.each([
  ['has stopped answering', `...${MANY}`, 20],
  ['stops answering a second time', `.${MANY}..${MANY}`, 40],
  ['turns some clients away', '.xx.x..xxx.'.repeat(20), 0],
  ['usually turns some clients away, and then many', `.xx.${MANY}`, 0],
  ['has never answered', MANY, 0],
  ['loses half of its work to a new error', WELL + HALF, 91],
  ['usually turns clients away, and loses half of its work to another error', 'y...'.repeat(100) + HALF, 91],
  ['has always turned one client in a hundred away', `${'.'.repeat(300)}x${`${'.'.repeat(99)}x`.repeat(200)}`, 0],
])('a field that %s', (_, events, failures) => {
  expect(countFailures(events)).toBe(failures);
});

test('a new error of one client among many is a refusal', () => {
  expect(countFailures(WELL + HALF, (event, at) => (event === 'x' ? 7 : at % 61))).toBe(0);
});

test.each([[undefined], [7]])('where every client is %s, a new error is judged by its count', (client) => {
  expect(countFailures(WELL + HALF, () => client)).toBe(91);
});

test('a new error that meets a client now and then is a refusal', () => {
  expect(countFailures(WELL + HALF, undefined, 60_000)).toBe(0);
});

test('an error that has ceased is a refusal when it comes back alone', () => {
  expect(countFailures(`${WELL}${HALF}${'.'.repeat(3000)}x.`)).toBe(91);
});

test('the answers of one field clear no other', () => {
  const errors = new PlainErrors();
  errors.noteAnswer('broken', 1);
  const error = { kind: 'x', client: 1, atMs: 0 };
  const verdicts = Array.from({ length: 11 }, () => (errors.noteAnswer('other', 1), errors.noteError('broken', error)));
  expect(verdicts.at(-1)).toBe(true);
});
