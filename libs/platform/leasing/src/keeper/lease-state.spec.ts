import { LeaseState } from './lease-state.js';

const rethrow = (error: unknown): never => {
  throw error;
};

test('a snapshot keeps the pause after a restore, also of a backup without any token', () => {
  const [state, copy] = [new LeaseState(rethrow), new LeaseState(rethrow)];
  expect(state.snapshot()).toBeUndefined();
  state.restored({ group: 'earlier', lastToken: 0 }, 1);
  copy.replace(state.snapshot());
  expect(copy.table.pause).toEqual({ index: 1, cause: 'restored' });
});
