import type { MemberChange, MemberHistory, MembersAt } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { monthOf, timeOf } from '../../options/time-option.js';

const visit = new Visit();
const local = (text: string): number => new Date(text).getTime();
const iso = (text: string): string => new Date(text).toISOString();

const atUnixMs = local('2026-01-03T03:12');
const crash: MemberChange = {
  atUnixMs,
  nodeId: 'shop-1',
  service: 'shop',
  zone: 'a',
  from: 'HEALTHY',
  to: 'DOWN',
  marks: [],
  ...reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }),
};
const durations = { upMs: 999_000, downMs: 1000, offMs: 0, unknownMs: 60_000 };
const period = { fromUnixMs: atUnixMs, toUnixMs: atUnixMs + 1000 };
const history: MemberHistory = {
  ...period,
  ...durations,
  name: 'shop-1',
  availability: 0.999,
  failureCount: 1,
  betweenFailuresMs: 999_000,
  recoveryMs: null,
  steps: [durations],
  outages: [{ ...period, cause: crash, next: null }],
  outageCount: 1,
  changes: [crash],
  changeCount: 3,
};
const moment: MembersAt = {
  atUnixMs,
  isKnown: true,
  members: [
    { nodeId: 'mail-1', service: 'mail', condition: 'unknown', change: null },
    { nodeId: 'shop-1', service: 'shop', condition: 'down', change: crash },
  ],
};

async function muster(...args: string[]): ReturnType<Visit['muster']> {
  const url = await visit.serve(({ path }) => {
    if (path.includes('2999'))
      return [400, { code: 'QUERY_INVALID', message: 'time: is "2999": must not be in the future' }];
    if (path.includes('/at?')) return [200, moment];
    if (path.includes('/services?'))
      return [200, { ...period, services: [{ ...history, name: 'shop', memberFailureCount: 2 }] }];
    return path.includes('/members/shop-1?') ? [200, history] : [404, { code: 'HISTORY_UNKNOWN' }];
  });
  return visit.muster(['history', ...args, '--url', url]);
}

test('without a name every service is listed', async () => {
  expect((await muster()).out).toMatch(/^shop +99\.90% +1\.0 s +60 s +1 +17 min +█$/m);
});

test('the list of services names the failures of their members', async () => {
  expect((await muster()).out).toContain('Member failures: 2 in shop.');
});

test('a name that is no service is looked up as a member', async () => {
  const { out } = await muster('shop-1');
  expect(out).toContain('shop-1 was up 99.90% of the known time.');
  expect(out).toMatch(/^2026-01-03 03:12:00 +at least 1\.0 s +shop-1 +its process has ended$/m);
  expect(out).toContain('and 2 more');
  expect(JSON.parse((await muster('shop-1', '--json')).out)).toEqual(history);
});

test('--at lists the members of that moment, or those of one name', async () => {
  expect((await muster('--at', '03:12')).out).toContain('0 of 2 members were up. The state of 1 is unknown.');
  expect((await muster('shop', '--at', '03:12')).out).not.toContain('mail-1');
});

test.each([
  [['shpo'], EXIT.failed, "service or member named 'shpo'"],
  [['--at', '2999-06-06'], EXIT.usage, '--at is "2999"'],
  [['--since', '2026-02-30'], EXIT.usage, 'Give it a duration'],
  [['--month', '13'], EXIT.usage, 'such as 2026-11'],
  [['--at', '1h', '--since', '2h'], EXIT.usage, 'cannot be used with'],
])('%j is refused with the cause', async (args, code, text) => {
  expect(await muster(...args)).toMatchObject({ code, err: expect.stringContaining(text) });
});

test('times without a zone are local, and a time of day is never in the future', () => {
  const now = local('2026-01-03T10:00');
  expect(['3:12', '23:00:05', '2026-01-01', '2h'].map((text) => timeOf(text, now))).toEqual([
    iso('2026-01-03T03:12'),
    iso('2026-01-02T23:00:05'),
    iso('2026-01-01T00:00'),
    iso('2026-01-03T08:00'),
  ]);
  expect(monthOf('last', now)).toEqual({ from: iso('2025-12-01T00:00'), to: iso('2026-01-01T00:00') });
});
