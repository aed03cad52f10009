/**
 * Counts the work of one process, and returns the results for its heartbeats.
 *
 * A shell hands finished work to `routes`, caught errors to `errors`, and sent records to `flows`. It counts finished
 * calls in a `TargetTable`, which may be older than the counter. For each heartbeat it calls `takeResults`. The shell
 * supplies every time, and all state lies in the instance, so one process can run several counters.
 */
import type { CallReport, Histogram, Results, RouteReport, Waiting } from '@muster/contracts';
import { withReportedVia } from './calls/target-table.js';
import { ErrorTable } from './work/error-table.js';
import type { Sight } from './sight.js';
import { FlowTable } from './work/flow-table.js';
import { RouteTable } from './work/route-table.js';

/** Holds what the shell contributes to one heartbeat. */
export interface Observed {
  /** The result of `RouteTable.report`. The shell asks for it after it has counted the work that hangs. */
  readonly routes: readonly RouteReport[];
  /** The result of `selectReports`. */
  readonly calls: readonly CallReport[];
  readonly callDurations: readonly Histogram[];
  readonly waiting?: readonly Waiting[];
  readonly failedChecks?: Results['failedChecks'];
}

export type CountedResults = Pick<
  Results,
  'routes' | 'waiting' | 'failedChecks' | 'durations' | 'calls' | 'errors' | 'flows' | 'hurt'
>;

export class Counter {
  readonly routes: RouteTable;
  readonly errors: ErrorTable;
  readonly flows: FlowTable;

  /** `maskRoute` returns the name of a route with those segments of its path masked that may be data. */
  constructor(sight: Sight, nowMs: number, maskRoute = (name: string): string => name) {
    this.errors = new ErrorTable(sight);
    this.flows = new FlowTable(sight, this.errors, nowMs);
    this.routes = new RouteTable({ sight, errors: this.errors, flows: this.flows, maskRoute });
  }

  /** Returns the parts of a heartbeat's results that are due. Parts that would be empty are left out. */
  takeResults(
    { routes, calls, callDurations, waiting = [], failedChecks = [] }: Observed,
    nowMs: number,
  ): CountedResults {
    const lists = {
      routes: routes.map((route) => ({ ...route, failures: withReportedVia(route.failures, calls) })),
      waiting: waiting.map((work) => withReportedVia(work, calls)),
      failedChecks: failedChecks.map((check) => withReportedVia(check, calls)).filter(({ via }) => via),
      durations: [...this.routes.durations.take(nowMs), ...callDurations],
      hurt: this.routes.hurt.take(this.routes.show),
      calls,
    };
    const errors = this.errors.take(
      nowMs,
      this.routes.show,
      calls.some(({ failures }) => failures?.failed),
    );
    const flows = this.flows.take(nowMs, this.routes.show);
    return {
      ...Object.fromEntries(Object.entries(lists).filter(([, { length }]) => length > 0)),
      ...(errors && { errors }),
      ...(flows && { flows }),
    };
  }
}
