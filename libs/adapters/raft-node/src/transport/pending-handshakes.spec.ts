/** A flood of connections evicts its own. */
import fc from 'fast-check';
import { PendingHandshakes } from './pending-handshakes.js';

test('as many as there is room for stay; then the oldest of the address that has most goes', () => {
  const handshakes = new PendingHandshakes<string>(3);
  expect([handshakes.came('a1', 'a'), handshakes.came('b1', 'b'), handshakes.came('b2', 'b')]).toEqual([
    null,
    null,
    null,
  ]);
  expect([handshakes.came('a2', 'a'), handshakes.came('b3', 'b'), handshakes.came('b4', 'b')]).toEqual([
    'a1',
    'b1',
    'b2',
  ]);
  expect(handshakes.all()).toEqual(['a2', 'b3', 'b4']);
});

test('room is free again when somebody leaves', () => {
  const handshakes = new PendingHandshakes<string>(1);
  handshakes.came('a1', 'a');
  handshakes.left('a1');
  expect(handshakes.came('b1', 'b')).toBeNull();
});

test('among many addresses with one each it is the one that has been silent for longest', () => {
  const handshakes = new PendingHandshakes<string>(2);
  expect([handshakes.came('a', 'a'), handshakes.came('b', 'b'), handshakes.came('c', 'c')]).toEqual([null, null, 'a']);
});

test('whoever comes alone from its address stays, however many come from fewer addresses than there is room', () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom('x', 'y', 'z'), { minLength: 20, maxLength: 60 }), fc.nat(19), (crowd, at) => {
      const handshakes = new PendingHandshakes<string | number>(8);
      for (const [position, address] of crowd.entries()) {
        if (position === at) handshakes.came('member', 'its own');
        handshakes.came(position, address);
      }
      expect(handshakes.all()).toContain('member');
      expect(handshakes.all()).toHaveLength(8);
    }),
  );
});
