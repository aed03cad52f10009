/** Lets a test act, or wait, at the calls that a follower makes on its open file. */
import { open } from 'node:fs/promises';

/** Does something once, between the next such call on any open file and its caller's next step. */
export async function afterNext(call: 'stat' | 'read', act: () => void): Promise<void> {
  const handle = await open(import.meta.filename);
  const prototype = Object.getPrototypeOf(handle) as Record<typeof call, (...args: unknown[]) => Promise<unknown>>;
  await handle.close();
  const original = prototype[call];
  await new Promise<void>((resolve) => {
    prototype[call] = async function (...args) {
      prototype[call] = original;
      const result = await original.apply(this, args);
      act();
      resolve();
      return result;
    };
  });
}

/** Waits until the follower has looked at its file so many times. */
export async function polls(count: number): Promise<void> {
  for (let poll = 0; poll < count; poll++) await afterNext('stat', () => undefined);
}
