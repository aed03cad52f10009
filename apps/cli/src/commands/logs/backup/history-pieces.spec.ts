import { historyPieces } from './history-pieces.js';

test('a long history is sent in pieces that hold each snapshot once, and the terms last', () => {
  const history = { terms: [1], retention: {}, snapshots: Array.from({ length: 4001 }, (_, at) => at) };
  const pieces = historyPieces(history) as (typeof history)[];
  expect(pieces.flatMap(({ snapshots }) => snapshots)).toEqual(history.snapshots);
  expect(pieces.map(({ terms }) => terms)).toEqual([[], [], [1]]);
  expect(historyPieces({ snapshots: [] })).toEqual([{ snapshots: [] }]);
});
