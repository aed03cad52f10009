/**
 * This file keeps a limited number of rows of counters, each identified by a service and its labels. When the table is
 * full, further work is counted in an overflow row of its service, so that sums over all rows stay correct.
 */

export type Labels = Readonly<Record<string, string>>;

export interface Row<T> {
  readonly service: string;
  readonly labels: Labels;
  readonly counters: T;
  usedAtMs: number;
}

/** One service may use at most this share of the rows, so that there is room left for other services. */
const SERVICE_SHARE_MAX = 1 / 4;
/** At most this many services get an overflow row of their own. All further services share a single overflow row. */
const OVERFLOWS_MAX = 200;
/**
 * The shared overflow row uses this name as its service. No real service can have this name, because
 * it contains a space.
 */
const OTHER_SERVICES = 'other services';
/**
 * A row may be dropped after being unused for this long, but only when room is needed. Rows are otherwise
 * kept, because Prometheus misses the first count of a new row. A rare job whose row was dropped after each
 * run would never be counted.
 */
const IDLE_MS = 3_600_000;
const SWEEP_EVERY_MS = 60_000;

export class LabelTable<T> {
  private readonly rowsByKey = new Map<string, Row<T>>();
  private readonly overflowByService = new Map<string, Row<T>>();
  private readonly rowCountByService = new Map<string, number>();
  private sweptAtMs = -Infinity;

  constructor(
    private readonly rowsMax: number,
    readonly overflow: Labels,
    private readonly createCounters: () => T,
  ) {}

  get usedShare(): number {
    return this.rowsByKey.size / this.rowsMax;
  }

  rows(): Row<T>[] {
    return [...this.rowsByKey.values(), ...this.overflowByService.values()];
  }

  /**
   * Returns the counters for these labels. A missing row is added, or the overflow row is used if the table is full.
   */
  countersOf(service: string, labels: Labels, nowMs: number): T {
    const key = JSON.stringify([service, labels]);
    const row =
      this.rowsByKey.get(key) ?? this.addRow(key, service, labels, nowMs) ?? this.findOrAddOverflow(service, nowMs);
    row.usedAtMs = nowMs;
    return row.counters;
  }

  private addRow(key: string, service: string, labels: Labels, nowMs: number): Row<T> | undefined {
    // If the labels equal those of the overflow row, that row is used and no second row is added. Such labels occur
    // because an agent uses the same names for what exceeds its own limits.
    const isOverflow = Object.keys(labels).every((name) => labels[name] === this.overflow[name]);
    if (isOverflow) return undefined;
    if (!this.hasRoom(service) && nowMs - this.sweptAtMs >= SWEEP_EVERY_MS) this.sweep(nowMs);
    if (!this.hasRoom(service)) return undefined;
    const row = { service, labels, counters: this.createCounters(), usedAtMs: nowMs };
    this.rowsByKey.set(key, row);
    this.countRow(service);
    return row;
  }

  private hasRoom(service: string): boolean {
    const rowCount = this.rowCountByService.get(service) ?? 0;
    return this.usedShare < 1 && rowCount < SERVICE_SHARE_MAX * this.rowsMax;
  }

  private countRow(service: string): void {
    this.rowCountByService.set(service, (this.rowCountByService.get(service) ?? 0) + 1);
  }

  private findOrAddOverflow(wantedService: string, nowMs: number): Row<T> {
    const { overflowByService, overflow: labels } = this;
    const hasOwnRow = overflowByService.has(wantedService) || overflowByService.size < OVERFLOWS_MAX;
    const service = hasOwnRow ? wantedService : OTHER_SERVICES;
    const row = overflowByService.get(service) ?? { service, labels, counters: this.createCounters(), usedAtMs: nowMs };
    overflowByService.set(service, row);
    return row;
  }

  private sweep(nowMs: number): void {
    for (const rows of [this.rowsByKey, this.overflowByService]) {
      for (const [key, { usedAtMs }] of rows) {
        if (nowMs - usedAtMs > IDLE_MS) rows.delete(key);
      }
    }
    this.rowCountByService.clear();
    for (const { service } of this.rowsByKey.values()) this.countRow(service);
    this.sweptAtMs = nowMs;
  }
}
