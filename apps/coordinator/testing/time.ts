/** The time on which a spec file runs its coordinators and the members that `beating` makes: real, or virtual. */
import { systemTimers, type Timers } from '@muster/base';
import type { RaftGroup } from '@muster/raft-node';
import type { RunningService } from '@muster/service-host';
import { eventually, TestTimers } from '@muster/testing';
import { RAFT_CONTROL } from '../src/leader/raft-control.js';

let virtual: TestTimers | null = null;

/**
 * To be called at the top of a spec file. The waits of the harness and of the result then move time on, so an agent in
 * that file needs these timers too (`onTimers`). Raft's thread, probes and watched files stay on real time: wait for them
 * with the plain `until` or `eventually`.
 */
export function useVirtualTime(): TestTimers {
  const timers = (virtual = new TestTimers());
  beforeAll(() => timers.play());
  return timers;
}

export const currentTimers = (): Timers => virtual ?? systemTimers;

export const eventuallyInTime: typeof eventually = (...wait) => (virtual?.eventually ?? eventually)(...wait);

/** For work that only waits out a time limit, such as a shutdown that no test looks at. */
export const hurried = <T>(work: Promise<T>): Promise<T> => virtual?.result(work) ?? work;

/** Keeps virtual time from running ahead of the disk and the thread of this coordinator's Raft group. */
export function syncTimeWith({ app }: RunningService): void {
  const timers = virtual;
  if (timers === null) return;
  const group = app.get<RaftGroup>(RAFT_CONTROL);
  const [propose, read, transfer] = [group.propose.bind(group), group.read.bind(group), group.transfer.bind(group)];
  group.propose = (...request) => timers.hold(propose(...request));
  group.read = (...request) => timers.hold(read(...request));
  group.transfer = (...request) => timers.hold(transfer(...request));
}
