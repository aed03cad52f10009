import type { Finding } from '../verdict/verdict.js';
import { recordFinding } from './history.js';

const finding = (title: string, more: Partial<Finding>): Finding => ({
  key: 'dependency/db:5432',
  kind: 'failing',
  severity: 'critical',
  cause: { kind: 'dependency', name: 'PostgreSQL at db:5432' },
  title,
  reason: '',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: 0,
  ...more,
});

test("a server's fault is kept for the closing and the history, though more members were down before it was known", () => {
  const dropped = finding('It dropped its connections', { memberCount: 3, downCount: 3 });
  const stored = recordFinding(dropped, finding('It refuses the login', { fault: 'auth', memberCount: 2 }), 10_000);
  expect(stored).toMatchObject({
    title: 'It refuses the login',
    fault: 'auth',
    timeline: [{ atUnixMs: 10_000, kind: 'changed', text: 'It refuses the login' }],
  });
  expect(recordFinding(stored, dropped, 20_000)).toBe(stored);
});

test('the figures of an outage replace those before it, and outlast those of its recovery', () => {
  const at = (percent: number, more: Partial<Finding> = {}): Finding =>
    finding('It returns 500', {
      failedShare: percent / 100,
      impact: `${percent}% fail`,
      reason: `${percent}`,
      ...more,
    });
  const outage = recordFinding(at(93), at(100, { kind: 'down' }), 10_000);
  expect(recordFinding(outage, at(95), 20_000)).toMatchObject({ kind: 'failing', impact: '100% fail', reason: '100' });
});
