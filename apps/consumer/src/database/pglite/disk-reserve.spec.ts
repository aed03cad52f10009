import { tmpdir } from 'node:os';
import { failureOf } from '@muster/testing';
import { faultOf, reasonOf } from '../error-facts.js';
import { isOfDatabase } from '../open-database.js';
import { refuseWithoutReserve } from './disk-reserve.js';

test('a disk without the reserve is an outage with a remedy, and no fault of the records', async () => {
  expect(() => refuseWithoutReserve(tmpdir(), 1)).not.toThrow();
  const error = await failureOf(Promise.resolve().then(() => refuseWithoutReserve(tmpdir(), 1e12)));
  expect([isOfDatabase(error), faultOf(error)]).toEqual([true, 'refused']);
  expect(reasonOf(error)).toMatch(/MB free, so records wait on the bus: free some space/);
});
