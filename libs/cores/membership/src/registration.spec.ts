import { applying, command, action, profile, rules, T0 } from '../testing/fixtures.js';
import type { Command, Registered } from './command.js';
import { Membership } from './membership.js';

const base = { term: 1, atUnixMs: T0, nodeId: 'a', reason: { kind: 'text', text: 'asked' } as const };
const check = {
  name: 'http',
  url: 'http://127.0.0.1:8082/health',
  intervalMs: 5000,
  timeoutMs: 2000,
  method: 'GET',
  headers: {},
  verifyTls: true,
  passesMin: 1,
  failuresMin: 1,
  isPassing: false,
} as const;
const register = (more: Partial<Registered> = {}): Command => ({
  ...base,
  kind: 'register',
  profile,
  checked: { source: 'api', checks: [{ name: 'http', url: check.url, everyMs: 5000 }] },
  registration: { checks: [check], isAuthenticated: false },
  ...more,
});
const maintain = (isOn: boolean): Command => ({ ...base, kind: 'maintain', isOn });
const deregister: Command = { ...base, kind: 'deregister' };

function cluster() {
  const { membership, apply } = applying();
  membership.raise(3);
  const report = (it: Command): string => {
    const outcome = apply(it);
    return outcome.kind === 'rejected' ? outcome.rejection.kind : 'taken';
  };
  return { membership, report, record: () => membership.member('a')?.record };
}

test('a new registration joins, and gets no requests before its checks pass', () => {
  const { report, record } = cluster();
  expect(report(register())).toBe('taken');
  expect(record()).toMatchObject({ status: 'JOINING', checked: { source: 'api' }, failing: { isOut: true } });
});

test('a repetition changes nothing, other tags keep the boot, and another address is a new boot', () => {
  const { report, record } = cluster();
  report(register());
  const incarnation = record()?.incarnation ?? 0;
  expect(report(register())).toBe('already');
  report(register({ profile: { ...profile, tags: { version: '2' } } }));
  expect(record()).toMatchObject({ incarnation, tags: { version: '2' } });
  report(register({ profile: { ...profile, httpUrl: 'http://127.0.0.1:9' } }));
  expect(record()?.incarnation).toBeGreaterThan(incarnation);
});

test('a member with an agent cannot be registered, deregistered or put into maintenance', () => {
  const { report } = cluster();
  report(command('join'));
  expect([register(), deregister, maintain(true)].map(report)).toEqual([
    'has-agent',
    'unknown-member',
    'unknown-member',
  ]);
});

test('deregistration makes it LEFT and ends its maintenance; it may register again', () => {
  const { report, record, membership } = cluster();
  for (const it of [register(), maintain(true), deregister]) report(it);
  expect(record()).toMatchObject({ status: 'LEFT', marks: [] });
  expect(membership.member('a')?.registration).toBeUndefined();
  report(register());
  expect(record()?.status).toBe('JOINING');
});

test("maintenance lifts its own cordon and not an operator's", () => {
  const { report, record } = cluster();
  report(register());
  const marksAfter = (...commands: Command[]) => (commands.forEach(report), record()?.marks);
  expect(marksAfter(maintain(true))).toEqual(['cordoned']);
  expect(marksAfter(maintain(false))).toEqual([]);
  expect(marksAfter(action('cordon'), maintain(true), maintain(false))).toEqual(['cordoned']);
  expect(marksAfter(action('uncordon'), maintain(true), action('cordon'), maintain(false))).toEqual(['cordoned']);
  expect(marksAfter(action('uncordon'), maintain(true), action('uncordon'), action('cordon'), maintain(false))).toEqual(
    ['cordoned'],
  );
});

test('a snapshot keeps the registration and the maintenance', () => {
  const { report, membership } = cluster();
  for (const it of [register(), maintain(true)]) report(it);
  const restored = new Membership(rules, JSON.parse(JSON.stringify(membership.snapshot())));
  expect(restored.member('a')).toEqual(membership.member('a'));
});
