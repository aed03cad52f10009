/** The multi-window burn-rate alerts of Google's SRE Workbook ("Alerting on SLOs"), on the failed work of each service. */
import { DAY, HOUR, MINUTE } from './calendar.js';
import type { Alert } from './score.js';

const RULES = [
  { isPage: true, times: 14.4, windows: [HOUR, 5 * MINUTE] },
  { isPage: true, times: 6, windows: [6 * HOUR, 30 * MINUTE] },
  { isPage: false, times: 1, windows: [3 * DAY, 6 * HOUR] },
];
/** An alert that fires again within this time is not sent again. */
const HELD = 5 * MINUTE;

interface Totals {
  count: number;
  failed: number;
}

export class BurnRate {
  private readonly times = [0];
  private readonly services = new Map<string, Totals & { readonly counts: number[]; readonly failures: number[] }>();

  constructor(services: readonly string[]) {
    for (const one of services) this.services.set(one, { count: 0, failed: 0, counts: [0], failures: [0] });
  }

  add(service: string, count: number, hasFailed: boolean): void {
    const totals = this.services.get(service)!;
    totals.count += count;
    if (hasFailed) totals.failed += count;
  }

  sample(now: number): void {
    this.times.push(now);
    for (const { count, failed, counts, failures } of this.services.values()) {
      counts.push(count);
      failures.push(failed);
    }
  }

  alerts(objective: number): Alert[] {
    const alerts: Alert[] = [];
    const rules = RULES.map((rule) => ({ ...rule, starts: rule.windows.map((seconds) => this.startsOf(seconds)) }));
    for (const [service, { counts, failures }] of this.services) {
      const key = `service/${service}`;
      const firedAt = new Map<boolean, number>();
      for (const [at, now] of this.times.entries())
        for (const { isPage, times, starts } of rules) {
          const burns = (from: number): boolean =>
            failures[at]! - failures[from]! > times * (1 - objective) * (counts[at]! - counts[from]!);
          if (!starts.every((all) => burns(all[at]!))) continue;
          if (now - (firedAt.get(isPage) ?? -Infinity) > HELD)
            alerts.push({ at: now, isPage, change: 'opened', id: key, keys: [key], title: `burn rate ${times}` });
          firedAt.set(isPage, now);
        }
    }
    return alerts.sort((a, b) => a.at - b.at);
  }

  /** For each sample, the one with which its window begins. */
  private startsOf(seconds: number): number[] {
    let start = 0;
    return this.times.map((now) => {
      while (this.times[start]! < now - seconds) start += 1;
      return start;
    });
  }
}
