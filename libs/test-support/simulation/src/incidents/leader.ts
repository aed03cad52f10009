/** The leader's part, from the real cores: marks, reports, problems and notifications. Only the verdict on a crash is given. */
import { faultOf, isSameFault, ResultHistory } from '@muster/evidence';
import { MemoryLeader, type ProblemNotification } from '@muster/problems';
import type { Beat } from '@muster/contracts';
import type { Fleet, Service } from './fleet.js';
import { type Process, START_UNIX_MS } from './process.js';

type Running = Pick<Service, 'agent' | 'processes'>;
type Observed = Pick<Fleet, 'second' | 'random' | 'step'> & { readonly services: readonly Running[] };

const LOST_HEARTBEATS = 0.1;

export class Leader {
  private readonly problems = new MemoryLeader({ receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 0 });
  private readonly histories = new Map<Process, ResultHistory>();
  private readonly services: readonly Running[];

  constructor(private readonly fleet: Observed) {
    this.services = fleet.services.filter(({ agent }) => agent !== 'none');
  }

  get messages(): { readonly second: number; readonly notifications: readonly ProblemNotification[] }[] {
    return this.problems.messages.map((one) => ({ ...one, second: (one.atUnixMs - START_UNIX_MS) / 1000 }));
  }

  private get nowUnixMs(): number {
    return START_UNIX_MS + this.fleet.second * 1000;
  }

  run(seconds: number): void {
    const { fleet } = this;
    for (let left = seconds; left > 0; left--) {
      fleet.step();
      for (const service of this.services) for (const process of service.processes) this.hear(service, process);
      this.evaluate();
    }
  }

  /** The next leader has the agreed state, and its own reports. */
  handOver(): void {
    this.problems.take({ kind: 'election' });
  }

  evaluate(): void {
    const { nowUnixMs } = this;
    const members = this.services.flatMap(({ processes }) => processes.map(({ record }) => record));
    const facts = {
      sinceUnixMs: 0,
      members,
      brakes: [],
      groups: [],
      kafkas: [],
      bus: null,
      minMembers: {},
      graceMs: 60_000,
    };
    this.problems.tick({ nowMs: nowUnixMs, nowUnixMs, facts });
  }

  private hear(service: Running, process: Process): void {
    const { record, isDead } = process;
    if (isDead !== (record.status === 'DOWN'))
      process.record = {
        ...record,
        status: isDead ? 'DOWN' : 'HEALTHY',
        reason: isDead ? 'process is gone: connection refused' : '',
        failing: undefined,
        changedAtUnixMs: this.nowUnixMs,
      };
    if (isDead || this.fleet.random.chance(LOST_HEARTBEATS)) return;
    const beat = process.beat(this.fleet.second, service.agent === 'old');
    this.problems.take({ kind: 'beat', beat, nowMs: this.nowUnixMs });
    this.mark(service, process, beat);
  }

  private mark({ processes }: Running, process: Process, { results = { count: 0, failed: 0 } }: Beat): void {
    const { nowUnixMs, histories } = this;
    const history = histories.get(process) ?? new ResultHistory(results, nowUnixMs);
    histories.set(process, history);
    const peers = () =>
      processes
        .flatMap((other) => (other === process ? [] : (histories.get(other)?.within(30_000) ?? [])))
        .reduce(
          (sum, one) => ({ members: sum.members + 1, count: sum.count + one.count, failed: sum.failed + one.failed }),
          { members: 0, count: 0, failed: 0 },
        );
    history.take(results, peers, nowUnixMs);
    const before = process.record.failing ?? null;
    const fault = faultOf({
      checks: [],
      unreached: '',
      episode: history.episode,
      own: null,
      peers,
      reports: [],
      gateways: 1,
      before,
    });
    if (isSameFault(fault, before)) return;
    const failing = fault === null ? undefined : { ...fault, sinceUnixMs: before?.sinceUnixMs ?? nowUnixMs };
    process.record = {
      ...process.record,
      failing,
      status: fault === null ? 'HEALTHY' : 'DEGRADED',
      changedAtUnixMs: nowUnixMs,
    };
  }
}
