/** Metrics of problems and of their delivery. */
import type { Problem } from '@muster/contracts';
import { Counter, Gauge, type Registry } from 'prom-client';

interface Observed {
  /** Null unless this coordinator leads. */
  readonly open: () => readonly Problem[] | null;
  readonly waiting: () => readonly (readonly [receiver: string, count: number])[];
}

/** Returns a factory that creates the counter of each receiver. */
export function observeProblems(
  registry: Registry,
  { open, waiting }: Observed,
): (receiver: string) => (outcome: 'delivered' | 'failed') => void {
  const registers = [registry];
  new Gauge({
    name: 'cluster_problems',
    help: 'Open problems, muted ones included. Only the leader has them.',
    labelNames: ['severity'],
    registers,
    collect() {
      this.reset();
      const problems = open();
      if (problems === null) return;
      for (const severity of ['critical', 'warning'])
        this.set({ severity }, problems.filter((one) => one.severity === severity).length);
    },
  });
  new Gauge({
    name: 'coordinator_notifications_waiting',
    help: 'Changes of problems that are due and have not reached a receiver.',
    labelNames: ['receiver'],
    registers,
    collect() {
      for (const [receiver, count] of waiting()) this.set({ receiver }, count);
    },
  });
  const attempts = new Counter({
    name: 'coordinator_notifications_total',
    help: 'Attempts to reach a receiver of notifications: delivered or failed.',
    labelNames: ['receiver', 'outcome'],
    registers,
  });
  return (receiver) => {
    for (const outcome of ['delivered', 'failed']) attempts.inc({ receiver, outcome }, 0);
    return (outcome) => attempts.inc({ receiver, outcome });
  };
}
