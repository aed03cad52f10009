import { setImmediate as nextTurn } from 'node:timers/promises';
import { Precedence } from './precedence.js';

test('work waits until the running search ends, even by failing, and not for a later one', async () => {
  const precedence = new Precedence(3_600_000);
  const [running, later] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  precedence.grant(running.promise);
  const work = precedence.giveWay().then(() => 'goes on');
  precedence.grant(later.promise);
  expect(await Promise.race([work, nextTurn('waits')])).toBe('waits');
  running.reject(new Error('failed'));
  expect(await work).toBe('goes on');
  later.resolve();
});

test('a search that does not end loses its precedence', async () => {
  const precedence = new Precedence(1);
  precedence.grant(Promise.withResolvers().promise);
  await expect(precedence.giveWay()).resolves.toBeUndefined();
});
