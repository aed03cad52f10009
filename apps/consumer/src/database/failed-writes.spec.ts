import { FailedWrites } from './failed-writes.js';

test('what failed is made good by nobody else', () => {
  const failedWrites = new FailedWrites();
  expect(failedWrites.reason()).toBeNull();
  failedWrites.failed('a', 'disk full', 0);
  failedWrites.failed('b', 'disk still full', 1);
  expect(failedWrites.succeeded('c')).toBe(false);
  expect(failedWrites.succeeded('b')).toBe(false);
  expect(failedWrites.reason()).toBe('disk full');
  expect(failedWrites.succeeded('a')).toBe(true);
  expect(failedWrites.reason()).toBeNull();
});

test('they are forgotten when nobody has tried again for longer than the bus waits', () => {
  const failedWrites = new FailedWrites();
  expect(failedWrites.areForgotten(1e9)).toBe(false);
  failedWrites.failed('a', 'x', 0);
  failedWrites.failed('b', 'x', 20_000);
  expect(failedWrites.areForgotten(40_000)).toBe(false);
  expect(failedWrites.areForgotten(50_001)).toBe(true);
});

test('the failure of a writer that lost its partition is forgotten', () => {
  const failedWrites = new FailedWrites();
  failedWrites.failed('a', 'x', 0);
  failedWrites.failed('b', 'y', 1);
  failedWrites.only(new Set(['a', 'c']));
  expect(failedWrites.reason()).toBe('x');
  failedWrites.only(new Set());
  expect(failedWrites.reason()).toBeNull();
});
