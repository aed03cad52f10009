import { BOX, type Edge, layoutOf } from './layout.js';

const edgesOf = (text: string): Edge[] => text.split(' ').map((pair) => ({ from: pair.charAt(0), to: pair.charAt(1) }));
const isTopic = (id: string): boolean => id === 'T';

test('a callee stands right of all its callers, and a topic right of its readers', () => {
  const { places } = layoutOf(edgesOf('ab ac bc cT'), isTopic);
  const byColumn = [...places].toSorted(([, one], [, other]) => one.x - other.x);
  expect(byColumn.map(([id]) => id)).toEqual(['a', 'b', 'c', 'T']);
  expect(new Set(byColumn.map(([, { x }]) => x)).size).toBe(4);
});

test('a cycle is drawn with one line that leads back, and a call of oneself is left out', () => {
  const { lines } = layoutOf(edgesOf('ab bc ca aa'), isTopic);
  expect(lines.map(({ isBack }) => isBack)).toEqual([false, false, true]);
});

test('boxes lie inside the picture and apart, and a line that skips a column passes none of them', () => {
  const { places, lines, width, height } = layoutOf(edgesOf('ab ac ad ae be ce de ea bT aT fd fe'), isTopic);
  const boxes = [...places.values()];
  for (const box of boxes) {
    expect(Math.min(box.x, box.y, width - box.x - BOX.width, height - box.y - BOX.height)).toBeGreaterThanOrEqual(0);
    expect(boxes.filter(({ x, y }) => x === box.x && Math.abs(y - box.y) < BOX.height)).toEqual([box]);
  }
  const passages = lines
    .flatMap(({ path }) => [...path.matchAll(/(-?[\d.]+)H([\d.]+)(?=C)/g)])
    .map(([, y, right]) => ({ x: Number(right) - BOX.width, y: Number(y) }));
  expect(passages.length).toBeGreaterThan(3);
  expect(passages.filter(({ y }) => y <= 0 || y >= height)).toEqual([]);
  for (const { x, y } of passages)
    expect(boxes.filter((box) => box.x === x && y >= box.y && y <= box.y + BOX.height)).toEqual([]);
});

test('no edges make an empty picture', () => {
  expect(layoutOf([], isTopic)).toMatchObject({ width: 0, height: 0, lines: [] });
});
