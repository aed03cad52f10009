import { checkResultSchema, type ConsumerVerdict } from '@muster/contracts';
import { checkNameOf, checkOf, reportIn } from './check.js';

const AT = { group: 'billing', topic: 'orders', partition: 3, offset: 731, stillMs: 12_000, waiting: 4211 };
const stuckCheck = (verdict: ConsumerVerdict) => ({
  name: checkNameOf(verdict.group),
  ...checkOf({ state: 'stuck', cause: 'failing', verdict }, null),
});

test.each([47, 249])('a topic whose name has %d characters arrives whole', (length) => {
  const verdict = { kind: 'hanging', ...AT, topic: 't'.repeat(length) } as const;
  expect(reportIn(checkResultSchema.parse(stuckCheck(verdict)))?.verdict).toEqual(verdict);
});

test('a long error and a long group are shortened, and the error is sent only once', () => {
  const check = stuckCheck({ kind: 'failing', ...AT, group: 'g'.repeat(300), count: 6, error: 'boom '.repeat(200) });
  expect(checkResultSchema.parse(check).verdict).toMatchObject({ error: expect.stringMatching(/^boom .{122}…$/) });
  expect(check.detail).not.toContain('boom');
});

test.each([null, 'kafkajs-1', 'shop as a client-1'])(
  'a consumer that works reports its state and the id %j',
  (memberId) => {
    const check = { name: checkNameOf('billing'), ...checkOf({ state: 'flowing' }, memberId) };
    expect(reportIn(check)).toMatchObject({ group: 'billing', state: 'flowing', memberId });
  },
);
