import { hasPaged, listSurplusRecords } from './records.js';

const DAY_MS = 86_400_000;
const record = (day: number, isPaged: boolean) => ({ closedAtUnixMs: day * DAY_MS, hasPaged: isPaged, bytes: 10 });
const records = [record(1, true), record(2, true), record(3, false), record(4, false)];

test('a record is kept for thirty days', () => {
  expect(listSurplusRecords(records, 31 * DAY_MS)).toEqual([]);
  expect(listSurplusRecords(records, 31 * DAY_MS + 1)).toEqual([records[0]]);
});

test.each([
  [{ countMax: 3, bytesMax: 99 }, [3]],
  [{ countMax: 9, bytesMax: 25 }, [4, 3]],
  [{ countMax: 1, bytesMax: 99 }, [1, 4, 3]],
])('at the limits %j, warnings give way before a problem that paged', (limits, days) =>
  expect(listSurplusRecords(records, 5 * DAY_MS, limits).map(({ closedAtUnixMs }) => closedAtUnixMs / DAY_MS)).toEqual(
    days,
  ),
);

test('a problem that was downgraded to a warning has paged', () => {
  const timeline = [{ atUnixMs: 1, kind: 'improved', text: '' }];
  expect([hasPaged({ severity: 'warning', timeline }), hasPaged({ severity: 'warning' })]).toEqual([true, false]);
});
