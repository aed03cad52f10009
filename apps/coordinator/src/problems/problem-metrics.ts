/** Metrics of problems and of their delivery. */
import type { Problem, Silence } from '@muster/contracts';
import { sumBy } from '@muster/reports';
import { Counter, Gauge, type Registry } from 'prom-client';

interface Observed {
  /** Null unless this coordinator leads. */
  readonly open: () => readonly Problem[] | null;
  readonly silences: () => readonly Silence[];
  readonly waiting: () => readonly (readonly [receiver: string, count: number])[];
}

/** Further problems are only counted. */
const NAMED_MAX = 200;

/** Returns a factory that creates the counter of each receiver. */
export function observeProblems(
  registry: Registry,
  { open, silences, waiting }: Observed,
): (receiver: string) => (outcome: 'delivered' | 'failed') => void {
  const registers = [registry];
  observeEach(registry, () => open()?.slice(0, NAMED_MAX) ?? []);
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
    name: 'cluster_silences',
    help: 'Silences other than mutes. Only the leader has them.',
    labelNames: ['kind'],
    registers,
    collect() {
      this.reset();
      for (const { kind } of silences()) this.inc({ kind });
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

export function observeRecords(registry: Registry, records: () => readonly { readonly bytes: number }[]): void {
  new Gauge({
    name: 'coordinator_problem_records',
    help: 'Records of closed problems on the disk of this coordinator.',
    registers: [registry],
    collect() {
      this.set(records().length);
    },
  });
  new Gauge({
    name: 'coordinator_problem_records_bytes',
    help: 'The size of those records, with their charts.',
    registers: [registry],
    collect() {
      this.set(sumBy(records(), ({ bytes }) => bytes));
    },
  });
}

function observeEach(registry: Registry, named: () => readonly Problem[]): void {
  new Gauge({
    name: 'cluster_problem_start_time_seconds',
    help: 'When an open problem was opened, in seconds since 1970. Only the leader has them.',
    labelNames: ['problem', 'kind', 'severity', 'cause'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { key, kind, severity, cause, openedAtUnixMs } of named()) {
        const name = cause === undefined || cause.kind === 'unknown' ? '' : cause.name;
        this.set({ problem: key.toWellFormed(), kind, severity, cause: name }, openedAtUnixMs / 1000);
      }
    },
  });
  new Gauge({
    name: 'cluster_problem_affected',
    help: 'Services and consumer groups that an open problem lists as affected. Only the leader has them.',
    labelNames: ['problem'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { key, affected = [] } of named()) this.set({ problem: key.toWellFormed() }, affected.length);
    },
  });
}
