import fc from 'fast-check';
import { mergePages, type Place, type SortedPage } from './merge.js';

const isOlder = (a: Place, b: Place): boolean =>
  a.timeUnixMs < b.timeUnixMs || (a.timeUnixMs === b.timeUnixMs && a.id < b.id);

function pageOf(records: readonly Place[], cursor: Place | null, length: number): SortedPage<Place> {
  const rest = records.filter((record) => cursor === null || isOlder(record, cursor));
  return { items: rest.slice(0, length), next: rest.length > length ? (rest[length - 1] ?? null) : null };
}

test('paging gives every record once and in order, from overlapping databases with short pages', () => {
  const stored = fc.array(fc.record({ timeUnixMs: fc.nat(5), where: fc.subarray([0, 1, 2], { minLength: 1 }) }), {
    maxLength: 40,
    size: 'max',
  });
  const length = fc.integer({ min: 1, max: 8 });
  fc.assert(
    fc.property(stored, length, fc.tuple(length, length, length), (given, limit, lengths) => {
      const records = given.map((one, at) => ({ ...one, id: `id-${at}` })).toSorted((a, b) => (isOlder(a, b) ? 1 : -1));
      const found: Place[] = [];
      const pagesAt = (cursor: Place | null) =>
        lengths.map((most, at) =>
          pageOf(
            records.filter(({ where }) => where.includes(at)),
            cursor,
            Math.min(most, limit),
          ),
        );
      let cursor: Place | null = null;
      do {
        const page: SortedPage<Place> = mergePages(pagesAt(cursor), limit, (item) => item);
        expect(page.items.length).toBeLessThanOrEqual(limit);
        found.push(...page.items);
        cursor = page.next;
      } while (cursor !== null);
      expect(found).toEqual(records);
    }),
  );
});
