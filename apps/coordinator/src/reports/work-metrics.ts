/** Prometheus counters and histograms of work and calls. Every coordinator counts all of it, whoever leads. */
import {
  BOUNDS_MS,
  type Counters,
  type Labels,
  type LabelTable,
  type Row,
  type TimeSeries,
  type WorkCounters,
} from '@muster/charts';
import { type Baselines, exceededMs } from '@muster/reports';
import { Gauge, type Metric, type Registry } from 'prom-client';

type Emit = (value: number, labels?: Labels, metricName?: string) => void;

interface Family<T> {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  /** Besides those of the row. */
  readonly labelNames?: readonly string[];
  readonly upperBounds?: readonly number[];
  readonly read: (row: Row<T>, emit: Emit) => void;
}

/** `/metrics` formats so many rows between two chances for other work. */
const PART_ROWS = 50;

const BOUNDS = BOUNDS_MS.map((ms) => ({ le: ms === Infinity ? '+Inf' : String(ms / 1000) }));

const counter = <T>(name: string, help: string, of: (counters: T) => number): Family<T> => ({
  name,
  type: 'counter',
  help,
  read: ({ counters }, emit) => emit(of(counters)),
});

function histogram(name: string, help: string): Family<Counters> {
  const bucketName = `${name}_bucket`;
  const read = ({ counters }: Row<Counters>, emit: Emit): void => {
    let count = 0;
    counters.buckets.forEach((more, at) => emit((count += more), BOUNDS[at], bucketName));
    emit(counters.ms / 1000, {}, `${name}_sum`);
    emit(count, {}, `${name}_count`);
  };
  return { name, type: 'histogram', help, read, upperBounds: BOUNDS_MS.slice(0, -1).map((ms) => ms / 1000) };
}

export function observeWork(registry: Registry, { routes, calls, waits }: WorkCounters, baselines: Baselines): void {
  register(registry, routes, [
    counter('cluster_work_total', 'Requests, messages and jobs that have ended.', ({ count }) => count),
    counter('cluster_work_failures_total', 'Requests, messages and jobs that have failed.', ({ failed }) => failed),
    {
      name: 'cluster_work_unknown_total',
      type: 'counter',
      help: 'Requests, messages and jobs whose outcome was not seen. Only routes with such work have a series.',
      read: ({ counters: { unknown } }, emit) => {
        if (unknown > 0) emit(unknown);
      },
    },
    histogram('cluster_work_duration_seconds', 'Duration of work, without streams, long polls and most failures.'),
    {
      name: 'cluster_work_spent_seconds_total',
      type: 'counter',
      help: 'Where the duration of work goes: calls, pool, event-loop or other.',
      labelNames: ['part'],
      read: ({ counters }, emit) => {
        for (const [part, ms] of Object.entries<number>(counters.partsMs ?? {})) emit(ms / 1000, { part });
      },
    },
    {
      name: 'cluster_work_usual_seconds',
      type: 'gauge',
      help: 'The usual duration of work, from its baseline.',
      labelNames: ['percentile'],
      read: ({ service, labels: { route = '' } }, emit) => {
        const usual = baselines.services.get(service)?.series.get(route)?.usual;
        if (!usual?.n) return;
        emit(exceededMs(usual, 0.5) / 1000, { percentile: '50' });
        emit(exceededMs(usual, 0.05) / 1000, { percentile: '95' });
      },
    },
  ]);
  register(registry, waits, [
    counter('cluster_work_wait_seconds_total', 'Time that work has waited for a target.', ({ ms }) => ms / 1000),
  ]);
  register(registry, calls, [
    counter('cluster_calls_total', 'Calls of a service to a target that have ended.', ({ count }) => count),
    counter('cluster_call_failures_total', 'Calls of a service to a target that have failed.', ({ failed }) => failed),
    histogram('cluster_call_duration_seconds', 'Duration of the calls of a service to a target.'),
  ]);
}

export function observeLimits(
  registry: Registry,
  counters: WorkCounters,
  baselines: Baselines,
  history: TimeSeries,
  otherShares: () => Readonly<Record<string, number>> = () => ({}),
): void {
  new Gauge({
    name: 'coordinator_history_bytes',
    help: 'Memory of the charts of the last 24 hours.',
    registers: [registry],
    collect() {
      this.set(history.byteCount);
    },
  });
  new Gauge({
    name: 'coordinator_limit_used_ratio',
    help: 'How much of a limit of members, lanes, baselines, history or labels is used, 0 to 1.',
    labelNames: ['limit'],
    registers: [registry],
    collect() {
      const used = baselines.usedShares();
      const shares = {
        ...otherShares(),
        'baseline-processes': used.processes,
        'baseline-series': used.series,
        'baseline-series-of-service': used.ofService,
        'baseline-histograms': used.ofAllProcesses,
        'history-bytes': history.byteCount / history.bytesMax,
        'metric-routes': counters.routes.usedShare,
        'metric-calls': counters.calls.usedShare,
        'metric-waits': counters.waits.usedShare,
      };
      for (const [limit, share] of Object.entries(shares)) this.set({ limit }, Math.min(1, share));
    },
  });
}

/** prom-client's histogram takes only single observations. Its registry needs just `get`, and escapes the labels. */
function register<T>(registry: Registry, table: LabelTable<T>, families: readonly Family<NoInfer<T>>[]): void {
  for (const { read, ...head } of families) {
    const readRows = (rows: readonly Row<T>[]): object => {
      const values: object[] = [];
      for (const row of rows) {
        // The registry formats these once for all samples of the row.
        const sharedLabels = { member_service: row.service, ...row.labels };
        read(row, (value, labels = {}, metricName) => values.push({ value, labels, sharedLabels, metricName }));
      }
      return { ...head, values };
    };
    const get = (): object => readRows(table.rows());
    function* listParts(): Generator<object> {
      const rows = table.rows();
      do yield readRows(rows.splice(0, PART_ROWS));
      while (rows.length > 0);
    }
    const labelNames = ['member_service', ...Object.keys(table.overflow), ...(head.labelNames ?? [])];
    registry.registerMetric({ ...head, labelNames, get, listParts } as unknown as Metric);
  }
}
