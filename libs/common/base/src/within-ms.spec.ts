import { withinMs, withinMsOrThrow } from './within-ms.js';

const never = new Promise<never>(() => {});
const late = (): Error => new Error('late');
const timers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;

test.each([
  ['withinMs', (work: Promise<number>) => withinMs(work, 60_000)],
  ['withinMsOrThrow', (work: Promise<number>) => withinMsOrThrow(work, 60_000, late)],
])('%s passes on a result or a failure, and leaves no timer', async (_name, limited) => {
  const before = timers();
  await expect(limited(Promise.resolve(7))).resolves.toBe(7);
  await expect(limited(Promise.reject(new Error('broken')))).rejects.toThrow('broken');
  expect(timers()).toBe(before);
});

test('work that takes too long gives undefined, or the error', async () => {
  await expect(withinMs(never, 1)).resolves.toBeUndefined();
  await expect(withinMsOrThrow(never, -1, late)).rejects.toThrow('late');
});

test.each([true, false])('the timer keeps the process alive as holdsProcess says: %s', async (holdsProcess) => {
  const before = timers();
  const waited = withinMs(Promise.resolve(), 60_000, { holdsProcess });
  expect(timers() - before).toBe(Number(holdsProcess));
  await waited;
});
