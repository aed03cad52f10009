/** Prometheus metrics of the calls that members report, read at scrape time. They hold no text of an error. */
import { type CallerFigures, type ClusterDependencies, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { Gauge, type Registry } from 'prom-client';

const WINDOW_S = TRAFFIC_WINDOW_MS / 1000;

const OF_CALLERS: readonly { name: string; help: string; of: (figures: CallerFigures) => number }[] = [
  {
    name: 'cluster_calls_per_second',
    help: 'Calls of a service to a target, over the last 10 s.',
    of: ({ count }) => count / WINDOW_S,
  },
  {
    name: 'cluster_call_failures_per_second',
    help: 'Failed calls of a service to a target, over the last 10 s.',
    of: ({ failed }) => failed / WINDOW_S,
  },
  {
    name: 'cluster_calls_overdue',
    help: 'Calls of a service to a target that have waited for too long.',
    of: ({ overdue }) => overdue,
  },
  {
    name: 'cluster_call_mean_seconds',
    help: 'Mean duration of the calls of a service to a target.',
    of: ({ meanMs }) => meanMs / 1000,
  },
  {
    name: 'cluster_call_pool_wait_seconds',
    help: 'Mean wait of those calls for a connection of the pool.',
    of: ({ poolWaitMs }) => poolWaitMs / 1000,
  },
];

export function observeCalls(registry: Registry, read: () => ClusterDependencies): void {
  for (const { name, help, of } of OF_CALLERS) {
    const gauge: Gauge = new Gauge({
      name,
      help,
      labelNames: ['member_service', 'target'],
      registers: [registry],
      collect: () => {
        const { dependencies, services } = read();
        gauge.reset();
        for (const { key, callers } of [...dependencies, ...services])
          for (const figures of callers) gauge.set({ member_service: figures.service, target: key }, of(figures));
      },
    });
  }
  const failing: Gauge = new Gauge({
    name: 'cluster_dependency_failing',
    help: '1 for a dependency whose callers fail, 0 for any other.',
    labelNames: ['target'],
    registers: [registry],
    collect: () => {
      failing.reset();
      for (const { key, state } of read().dependencies) failing.set({ target: key }, Number(state === 'failing'));
    },
  });
  const omitted: Gauge = new Gauge({
    name: 'cluster_call_targets_omitted',
    help: 'Targets beyond the 500 that have metrics.',
    registers: [registry],
    collect: () => omitted.set(read().omittedCount),
  });
}
