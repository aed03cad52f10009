/** A member whose heartbeats come from the counting core, as those of the agent do. */
import type { Beat, Results } from '@muster/contracts';
import {
  classOfStatus,
  CountedWork,
  Counter,
  deriveClientKey,
  type Sight,
  Statuses,
  Totals,
  WorkNames,
} from '@muster/counting';
import type { Watched } from '@muster/problems';
import { Process, START_UNIX_MS } from '../incidents/process.js';
import type { LoggedRequest } from './access-log.js';

/** Logs have no durations. */
const REQUEST_MS = 10;
const USAGE_EVERY_MS = 5000;
const NOT_FOUND = 404;

/** A log has statuses and no errors, so there is nothing to read or to redact. */
export const SIGHT: Sight = {
  names: new WorkNames(() => true),
  hasContext: () => true,
  usesKafka: () => false,
  errors: {
    hasMessages: false,
    readClass: () => '',
    readMessage: () => '',
    findPlace: () => undefined,
    identify: () => ({ name: '' }),
    isDuplicateKey: () => false,
    listCauses: () => [],
    describeFailure: ({ code }) => ({ code }),
    describeHandled: ({ source }) => ({ source, error: '' }),
  },
};

export class CountingMember {
  record: Watched;
  private readonly counter: Counter;
  private readonly totals = new Totals();
  private readonly statuses = new Statuses();
  private unmatched = 0;
  private seq = 0;
  private usageAtMs = -Infinity;

  constructor(
    nodeId: string,
    version: string,
    private readonly startedMs: number,
  ) {
    const { record } = new Process('web', nodeId, { version }, startedMs / 1000);
    this.record = { ...record, incarnation: record.changedAtUnixMs };
    this.counter = new Counter(SIGHT, startedMs);
  }

  answer({ client, route, status }: LoggedRequest, nowMs: number): void {
    const { routes } = this.counter;
    const work = new CountedWork(nowMs - REQUEST_MS);
    work.client = deriveClientKey(String(client));
    const hasFailed = status >= 500;
    this.totals.observe(!hasFailed, status);
    this.statuses.add(status);
    const name = route ?? 'GET /*';
    if (hasFailed) routes.failed(name, nowMs, work, { class: classOfStatus(status) ?? 'other', code: String(status) });
    else if (status === NOT_FOUND && (route === undefined || !routes.has(route))) {
      this.unmatched += 1;
      routes.unmatched(work);
    } else routes.succeeded(name, nowMs, work, status);
  }

  beat(nowMs: number, state: Beat['state'] = 'running'): Beat {
    const { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl } = this.record;
    const errorRate = this.totals.takeErrorRate();
    const identity = { nodeId, incarnation, service, zone, tags, resources, httpUrl, probeUrl };
    const times = { sentMonoMs: nowMs - this.startedMs, sentUnixMs: START_UNIX_MS + nowMs, intervalMs: 1000 };
    const vitals = { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs: 0, errorRate, checks: [] };
    return { v: 1, ...identity, ...times, state, seq: ++this.seq, mainLagMs: 0, vitals, results: this.report(nowMs) };
  }

  private report(nowMs: number): Results {
    const { counter, totals, statuses, unmatched } = this;
    counter.routes.keepBusiest(nowMs);
    const counted = counter.takeResults({ routes: counter.routes.report(nowMs), calls: [], callDurations: [] }, nowMs);
    const results = { count: 0, failed: 0, ...totals.totals(), ...statuses.totals(), unmatched, ...counted };
    if (nowMs - this.usageAtMs < USAGE_EVERY_MS) return results;
    this.usageAtMs = nowMs;
    const unused = { cpuMs: 0, runQueueMs: 0, gcMs: 0 };
    return { ...results, usage: { upMs: nowMs - this.startedMs, ...counter.routes.durations.totals(), ...unused } };
  }
}
