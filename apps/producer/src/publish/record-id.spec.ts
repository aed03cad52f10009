import fc from 'fast-check';
import { z } from 'zod';
import { placedId, timeOrderedId, unplacedId } from './record-id.js';

const uuid = z.uuid();

test('new ids sort as they were made, also within a millisecond', () => {
  const ids = Array.from({ length: 1000 }, timeOrderedId);
  expect([...new Set(ids)].toSorted()).toEqual(ids);
});

const place = fc.integer({ min: 0, max: 2 ** 48 - 2 });

test('ids of places are UUIDs, equal for equal places and texts and different for different ones', () => {
  fc.assert(
    fc.property(place, fc.string(), fc.string(), (position, a, b) => {
      const [idOfA, idOfB] = [placedId(position, '[]', a), placedId(position, '[]', b)];
      expect(uuid.safeParse(idOfA).success).toBe(true);
      expect(idOfA === idOfB).toBe(a === b);
      expect(idOfA).not.toBe(placedId(position, '[1]', a));
    }),
  );
});

test('a later place sorts behind, whatever stands there', () => {
  fc.assert(
    fc.property(place, fc.string(), fc.string(), (position, a, b) =>
      expect(placedId(position, '[]', a) < placedId(position + 1, '[]', b)).toBe(true),
    ),
  );
});

test('the ids of release 0.1.0 are still known', () => {
  const parts = ['producer-1', '/var/log/app.log', '2049', '17', 3, 42, 'für\ttwo'];
  expect(unplacedId(parts)).toBe('b72c4973-7edb-88db-9b37-001a868d6152');
});
