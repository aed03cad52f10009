import { drawRows, rank, type Timing } from './ranking.js';

const time = (feature: string, usualMs: number, largeMs: number, more: Partial<Timing> = {}): Timing[] => [
  { feature, size: 'usual', cpuMs: usualMs, wallMs: 10, memoryBytes: 0 },
  { feature, size: 'large', cpuMs: largeMs, wallMs: 10, memoryBytes: 2 ** 20, ...more },
];

test('the worst gap comes first, whether it is to a peer, to linear growth or to a short wait', () => {
  const rows = rank([
    ...time('linear', 1, 10),
    ...time('behind its peer', 4, 8, { peer: { name: 'grep', cpuMs: 2 } }),
    ...time('quadratic', 1, 100),
    ...time('slow', 1, 1, { wallMs: 3000 }),
    ...time('steady', 100, 500, { wallMs: 1000, isSteady: true }),
  ]);
  expect(rows.map(({ feature, gap }) => [feature, gap])).toEqual([
    ['quadratic', 10],
    ['behind its peer', 4],
    ['slow', 3],
    ['linear', 1],
    ['steady', 0.5],
  ]);
  expect(drawRows(rows)[3]).toMatch(/^behind its peer +grep +4 +4 +8 +2 +4 +10 +1$/);
});
