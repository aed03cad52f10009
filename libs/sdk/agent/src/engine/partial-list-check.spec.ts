import { PartialListCheck } from './partial-list-check.js';

const WARNING = 'this node knows 1 of 3 coordinators, and is no member while another one leads: list them all';

test.each([
  ['one of three', [1, 1, 1, 1], 3, [null, null, WARNING, null]],
  ['a list that fills in time', [1, 3, 3, 3], 3, [null, null, null, null]],
  ['a list that was whole', [3, 2, 2, 2], 3, [null, null, null, null]],
  ['the five lanes that it may have', [5, 5, 5, 5], 7, [null, null, null, null]],
  ['coordinators that do not tell their number', [1, 1, 1, 1], null, [null, null, null, null]],
])('%s', (_, lengths, running, told) => {
  const list = new PartialListCheck();
  expect(lengths.map((listed, at) => list.poll(listed, running, 5000 * at))).toEqual(told);
});
