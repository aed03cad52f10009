/** A holder is killed or stopped while another client waits for each of its leases. */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { IpcProcess, until } from '@muster/testing';
import type { HolderWord } from './holder-main.js';
import { contend, type Variant } from './systems.js';

export const STOP_MS = 10_000;
const WAIT_MS_MAX = 120_000;
/** For the waiters to be waiting, and after a stop for the renewals that were due. */
const SETTLE_MS = 2000;
const TRIES_MAX = 4;

interface Stage {
  readonly holder: IpcProcess;
  readonly said: readonly HolderWord[];
  /** When each waiter got its lease. */
  readonly takenMs: ReadonlyMap<string, number>;
}

/** Seconds from `kill -9` until a lease has a new holder, for each trial. */
export async function afterKill(variant: Variant, trials: number): Promise<number[]> {
  if (variant.isPrompt !== true) return afterOneKill(variant, trials);
  const seconds: number[] = [];
  while (seconds.length < trials) seconds.push(...(await afterOneKill(variant, 1)));
  return seconds;
}

function afterOneKill(variant: Variant, leases: number): Promise<number[]> {
  return staged(variant, leases, async ({ holder, takenMs }) => {
    const killedMs = performance.now();
    holder.signal('SIGKILL');
    await until(`new holders at ${variant.label}`, () => takenMs.size === leases, WAIT_MS_MAX);
    return [...takenMs.values()].map((atMs) => (atMs - killedMs) / 1000);
  });
}

/** How many leases a holder still has after it was stopped. */
export function keptThroughStop(variant: Variant, leases: number): Promise<number> {
  return staged(variant, leases, async ({ holder, said, takenMs }) => {
    holder.pause();
    await pause(STOP_MS);
    holder.resume();
    await pause(SETTLE_MS + variant.renewMs);
    const lost = said.filter(({ kind }) => kind === 'lost').map(({ name }) => name);
    return leases - new Set([...lost, ...takenMs.keys()]).size;
  });
}

/** A stall of the machine can end a peer's short lease before the trial begins. Ours must last. */
async function staged<T>(variant: Variant, leases: number, harm: (stage: Stage) => Promise<T>): Promise<T> {
  for (let left = variant.peer === undefined ? 1 : TRIES_MAX; left > 0; left--) {
    const result = await stagedOnce(variant, leases, harm);
    if (result !== null) return result;
  }
  throw new Error(`${variant.label} lost a lease without any harm`);
}

/** Null if a lease was lost before the harm. */
async function stagedOnce<T>(variant: Variant, leases: number, harm: (stage: Stage) => Promise<T>): Promise<T | null> {
  const names = Array.from({ length: leases }, () => randomUUID());
  const [said, takenMs, over] = [[] as HolderWord[], new Map<string, number>(), new AbortController()];
  const { signal } = over;
  const holder = IpcProcess.start({
    name: variant.label,
    args: [join(import.meta.dirname, 'holder-main.js'), JSON.stringify({ variant, names })],
    onSaid: (word) => void said.push(word as HolderWord),
  });
  setMaxListeners(0, signal);
  try {
    await until(`a holder at ${variant.label}`, () => said.length >= leases, WAIT_MS_MAX);
    const waiters = names.map(async (name) => {
      await contend(variant, { name, signal, onLost: () => undefined });
      takenMs.set(name, performance.now());
    });
    const run = async (): Promise<T | null> => {
      await pause(SETTLE_MS + Math.random() * 1000);
      if (takenMs.size > 0 || said.length > leases) return null;
      return harm({ holder, said, takenMs });
    };
    // A waiter that fails ends the trial.
    const running = run();
    return await Promise.race([running, Promise.all(waiters).then(() => running)]);
  } finally {
    over.abort();
    await holder.kill();
  }
}
