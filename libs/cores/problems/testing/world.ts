/** Simulates a leader in virtual time. The leader evaluates the facts once a second, and notifies one receiver. */
import type { Beat, ConsumerGroup, MemberStatus, Problem, Reason } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import { type Facts, listed, MemoryLeader, type Watched } from '../src/index.js';
import { crashed, silent } from './reasons.js';

export const T0 = 1_700_000_000_000;
export const CRASH = crashed();
export const SILENCE = silent(3000);

export const groupIn = (state: ConsumerGroup['state'], more: Partial<ConsumerGroup> = {}): ConsumerGroup => ({
  kafka: 'main',
  group: 'orders',
  state,
  detail: '',
  lagRecords: 0,
  lagSeconds: 0,
  stuckPartitions: 0,
  members: [],
  ...more,
});

export const SETTINGS = { receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };

export class World extends MemoryLeader {
  /** A test sets this to change the heartbeats of worlds that it does not create itself, such as those of examples. */
  static alterInNewWorlds = (beat: Beat): Beat => beat;
  nowUnixMs = T0;
  facts: Omit<Facts, 'members' | 'nowUnixMs'> = {
    sinceUnixMs: T0 - 3_600_000,
    brakes: [],
    groups: [],
    kafkas: [],
    bus: null,
    minMembers: {},
    graceMs: 60_000,
  };
  readonly members = new Map<string, Watched>();
  readonly reports = this.stepState.reports;
  private readonly beats = new Map<string, Partial<Beat>>();
  /** Changes each heartbeat on its way to the leader. */
  alter = World.alterInNewWorlds;
  private seq = 7200;
  /** The kind of cause that leads each incident of the last evaluation. */
  leadingKinds: (string | undefined)[] = [];

  constructor() {
    super(SETTINGS);
    this.stepState.onStages = ({ incidents }) => (this.leadingKinds = incidents.map(({ causes }) => causes[0]?.kind));
  }

  /** Adds HEALTHY members to a service, and returns their names. Their numbers continue after the service's existing members. */
  add(service: string, count: number, more: Partial<Watched> = {}): string[] {
    const from = [...this.members.values()].filter((member) => member.service === service).length;
    return Array.from({ length: count }, (_, at) => {
      const nodeId = `${service}-${from + at + 1}`;
      const place = { service, zone: 'zone-a', tags: {}, httpUrl: 'http://127.0.0.1:1', probeUrl: null };
      const state = { status: 'HEALTHY' as const, reason: '', marks: [], changedAtUnixMs: T0 - 3_600_000 };
      const rest = { incarnation: from + at + 1, resources: { cores: 1, memoryBytes: 1 }, index: 1, term: 1 };
      this.members.set(nodeId, { nodeId, ...place, ...state, ...rest, ...more });
      return nodeId;
    });
  }

  set(nodeIds: string | readonly string[], status: MemberStatus, reason?: Reason, more: Partial<Watched> = {}): void {
    for (const nodeId of [nodeIds].flat())
      this.members.set(nodeId, {
        ...this.members.get(nodeId)!,
        status,
        ...reasonFields(reason ?? { kind: 'text', text: '' }),
        changedAtUnixMs: this.nowUnixMs,
        ...more,
      });
  }

  /** Makes the given members send these fields in all their future heartbeats. */
  report(nodeIds: string | readonly string[], fields: Partial<Beat>): void {
    for (const nodeId of [nodeIds].flat()) this.beats.set(nodeId, fields);
  }

  /** Makes a member send no more heartbeats. */
  stopHeartbeats(nodeId: string): void {
    this.beats.delete(nodeId);
  }

  /** Removes all knowledge of a member, as a coordinator does when the member has been gone for a long time. */
  forget(nodeId: string): void {
    this.members.delete(nodeId);
    this.beats.delete(nodeId);
    this.reports.forget([nodeId]);
  }

  /** Simulates the election of a new leader, which does not know what earlier evaluations kept outside the problem state. */
  elect(): void {
    this.take({ kind: 'election' });
    this.facts = { ...this.facts, sinceUnixMs: this.nowUnixMs };
  }

  run(seconds: number, stepSeconds = 1): void {
    for (let second = 0; second < seconds; second += stepSeconds) {
      const nowUnixMs = (this.nowUnixMs += 1000 * stepSeconds);
      const usual = {
        state: 'running',
        seq: ++this.seq,
        intervalMs: 1000,
        mainLagMs: 0,
        vitals: { memory: 0 },
      };
      for (const [nodeId, fields] of this.beats)
        this.take({
          kind: 'beat',
          nowMs: nowUnixMs,
          nowUnixMs,
          beat: this.alter({ ...this.members.get(nodeId), ...usual, ...fields } as Beat),
        });
      this.tick({ nowMs: nowUnixMs, nowUnixMs, facts: { ...this.facts, members: [...this.members.values()] } });
    }
  }

  get open(): readonly Problem[] {
    return listed(this.current, this.nowUnixMs).problems;
  }

  /** The messages sent so far, each as one line that lists its changes and their keys. */
  get sent(): string[] {
    return this.messages.map(({ notifications }) =>
      notifications.map(({ change, problem }) => `${change} ${problem.key}`).join(', '),
    );
  }
}
