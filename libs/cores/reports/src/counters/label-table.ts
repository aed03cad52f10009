/** Rows of counters by their labels. What finds no room is counted in an overflow row, so that sums stay right. */

export type Labels = Readonly<Record<string, string>>;

export interface Row<T> {
  readonly service: string;
  readonly labels: Labels;
  readonly counters: T;
  usedAtMs: number;
}

/** Of one service, so that it leaves room for the others. */
const SHARE_MAX = 1 / 4;
/** Further services share one overflow row. */
const OVERFLOWS_MAX = 200;
/** No service can have this name. */
const OTHER_SERVICES = 'other services';
/** Rows go only when room is needed: Prometheus misses the first count of a new row, which is all of a rare job. */
const IDLE_MS = 3_600_000;
const SWEEP_EVERY_MS = 60_000;

export class LabelTable<T> {
  private readonly named = new Map<string, Row<T>>();
  private readonly overflows = new Map<string, Row<T>>();
  private readonly countByService = new Map<string, number>();
  private sweptAtMs = -Infinity;

  constructor(
    private readonly rowsMax: number,
    readonly overflow: Labels,
    private readonly create: () => T,
  ) {}

  get usedShare(): number {
    return this.named.size / this.rowsMax;
  }

  rows(): Row<T>[] {
    return [...this.named.values(), ...this.overflows.values()];
  }

  countersOf(service: string, labels: Labels, nowMs: number): T {
    const key = JSON.stringify([service, labels]);
    const row = this.named.get(key) ?? this.add(key, service, labels, nowMs) ?? this.overflowOf(service, nowMs);
    row.usedAtMs = nowMs;
    return row.counters;
  }

  private add(key: string, service: string, labels: Labels, nowMs: number): Row<T> | undefined {
    // Agents use the same names for their own overflow.
    if (Object.keys(labels).every((name) => labels[name] === this.overflow[name])) return undefined;
    const count = this.countByService.get(service) ?? 0;
    if (this.usedShare >= 1 || count >= SHARE_MAX * this.rowsMax) {
      if (nowMs - this.sweptAtMs < SWEEP_EVERY_MS) return undefined;
      this.sweep(nowMs);
      return this.add(key, service, labels, nowMs);
    }
    this.countByService.set(service, count + 1);
    return this.named.set(key, { service, labels, counters: this.create(), usedAtMs: nowMs }).get(key);
  }

  private overflowOf(wanted: string, nowMs: number): Row<T> {
    const { overflows, overflow: labels } = this;
    const service = overflows.has(wanted) || overflows.size < OVERFLOWS_MAX ? wanted : OTHER_SERVICES;
    const row = overflows.get(service) ?? { service, labels, counters: this.create(), usedAtMs: nowMs };
    overflows.set(service, row);
    return row;
  }

  private sweep(nowMs: number): void {
    const { named, overflows, countByService } = this;
    for (const rows of [named, overflows])
      for (const [key, { usedAtMs }] of rows) if (nowMs - usedAtMs > IDLE_MS) rows.delete(key);
    countByService.clear();
    for (const { service } of named.values()) countByService.set(service, (countByService.get(service) ?? 0) + 1);
    this.sweptAtMs = nowMs;
  }
}
