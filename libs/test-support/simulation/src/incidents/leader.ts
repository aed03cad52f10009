/** The leader's part, from the real cores: marks, reports, problems and notifications. Only the verdict on a crash is given. */
import { MemoryLeader, type ProblemNotification } from '@muster/problems';
import { reasonFields } from '@muster/wording';
import { Marks } from '../member/marks.js';
import type { Member } from '../member/member.js';
import { unixMsOf } from '../week/calendar.js';
import type { Fleet, Service } from './fleet.js';

type Running = Pick<Service, 'agent' | 'processes'>;
type Observed = Pick<Fleet, 'second' | 'random' | 'step'> & { readonly services: readonly Running[] };

const LOST_HEARTBEATS = 0.1;

export class Leader {
  private readonly marks = new Marks();
  private readonly services: readonly Running[];

  constructor(
    private readonly fleet: Observed,
    private readonly problems = new MemoryLeader({ receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 0 }),
  ) {
    this.services = fleet.services.filter(({ agent }) => agent !== 'none');
  }

  get messages(): { readonly second: number; readonly notifications: readonly ProblemNotification[] }[] {
    return this.problems.messages.map((one) => ({ ...one, second: (one.atUnixMs - unixMsOf(0)) / 1000 }));
  }

  private get nowUnixMs(): number {
    return unixMsOf(this.fleet.second);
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

  private hear(service: Running, process: Member): void {
    const { record } = process;
    const isDead = !process.isServing;
    if (isDead !== (record.status === 'DOWN'))
      process.record = {
        ...record,
        status: isDead ? 'DOWN' : 'HEALTHY',
        ...(isDead ? reasonFields({ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }) : { reason: '' }),
        failing: undefined,
        changedAtUnixMs: this.nowUnixMs,
      };
    if (isDead) return;
    const beat = process.beat({ from: this.fleet.second - 1, until: this.fleet.second });
    if (this.fleet.random.chance(LOST_HEARTBEATS)) return;
    const { count = 0, failed = 0, status } = beat.results ?? {};
    if (service.agent === 'old') beat.results = { count, failed, status };
    this.problems.take({ kind: 'beat', beat, nowMs: this.nowUnixMs });
    this.marks.take(process, service.processes, beat, this.nowUnixMs);
  }
}
