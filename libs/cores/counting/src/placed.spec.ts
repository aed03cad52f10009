import fc from 'fast-check';
import { addPlaced, type Placed, removePlaced } from './placed.js';

test('the list holds what was added and not removed, and each item knows its place', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), fc.nat(7))), (steps) => {
      const items = Array.from({ length: 8 }, (): Placed => ({ place: -1 }));
      const list: Placed[] = [];
      const expected = new Set<Placed>();
      for (const [isAdded, at] of steps) {
        const item = items[at]!;
        if (!isAdded) removePlaced(list, item);
        else if (!expected.has(item)) addPlaced(list, item);
        expected[isAdded ? 'add' : 'delete'](item);
      }
      expect(list).toHaveLength(expected.size);
      for (const item of items) expect([item.place, item.place >= 0]).toEqual([list.indexOf(item), expected.has(item)]);
    }),
  );
});
