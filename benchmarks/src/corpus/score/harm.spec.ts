import { whyInvalid } from './harm.js';

const WELL = { requests: 100, failed: 1, p90Ms: 20, jobsPerSecond: 1, crashes: 0 };

test.each([
  ['failures', { failed: 16 }],
  ['latency', { p90Ms: 320 }],
  ['backlog', { jobsPerSecond: 0.5 }],
  ['overdue jobs', { overdueJobs: 30 }],
  ['crashes', { crashes: 1 }],
] as const)('a fault that should cause %s counts only if it does', (harm, change) => {
  expect(whyInvalid([harm], WELL, { ...WELL, ...change })).toBeNull();
  expect(whyInvalid([harm], WELL, WELL)).toContain(`caused no ${harm}`);
});

test('jobs that cannot be counted are no backlog', () => {
  expect(whyInvalid(['backlog'], WELL, { ...WELL, jobsPerSecond: null })).toContain('caused no backlog');
});

test('a run does not count if the application fails before a fault, or in a harmless event', () => {
  const failing = { ...WELL, failed: 50 };
  expect(whyInvalid(['failures'], failing, failing)).toContain('failed before');
  expect(whyInvalid([], WELL, failing)).toContain('not harmless');
  expect(whyInvalid([], WELL, WELL)).toBeNull();
});
