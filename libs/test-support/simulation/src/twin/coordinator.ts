/** The leader: the real membership, and the view that callers have of it. Detection is modelled by its usual delays. */
import type { MemberRecord, MemberStatusView } from '@muster/contracts';
import {
  AddressProofs,
  type Change,
  changesOf,
  isGone,
  Membership,
  membershipRules,
  type SingleCommand,
} from '@muster/membership';
import { STATE_VERSION_MAX } from '@muster/raft-group';
import { unixMsOf } from '../week/calendar.js';
import type { MusterControls } from './events.js';
import type { Fleet } from './fleet.js';
import type { Process } from './process.js';
import { proofHostOf } from './proof-host.js';
import type { View } from './routing-caller.js';

type Without<T, Key extends string> = T extends unknown ? Omit<T, Key> : never;
type Proposal = Without<SingleCommand, 'term' | 'atUnixMs' | 'reason' | 'nodeId' | 'incarnation' | 'seq'>;

const RULES = membershipRules({ stabilisationMs: 30_000 });
/** From a start or an end to its verdict, and from a verdict to the callers. */
const NOTICE_MS = 50;
const PUBLISH_MS = 20;
const JUDGE_EVERY_MS = 500;
const JOINING_MS = 3000;
const PAUSE_LIMITS = { frozen: { suspectMs: 1500, downMs: 15_000 }, blocked: { suspectMs: 700, downMs: 30_000 } };

export class Coordinator implements MusterControls, View {
  members: readonly MemberStatusView[] = [];
  readonly changes: Change[] = [];
  private membership = new Membership(RULES);
  private readonly proofs: AddressProofs;
  private term = 1;
  private awaySinceMs: number | null = null;
  private awayUntilMs = 0;
  private isPublishing = false;

  constructor(
    private readonly fleet: Fleet,
    private readonly onView: () => void,
  ) {
    this.membership.raise(STATE_VERSION_MAX);
    this.proofs = new AddressProofs(proofHostOf(fleet, () => this.membership));
    fleet.listen((process) => fleet.clock.after(NOTICE_MS, () => this.judge(process)));
    fleet.clock.after(0, () => this.judgeAll());
  }

  get isAway(): boolean {
    return this.awaySinceMs !== null;
  }

  ageMs(): number {
    return this.nowMs - (this.awaySinceMs ?? this.nowMs);
  }

  order(kind: 'drain' | 'uncordon' | 'adopt', process: Process): void {
    this.fleet.clock.at(this.awayUntilMs, () => this.propose(process, { kind }));
  }

  goAway(forMs: number, isRestart: boolean): void {
    this.awaySinceMs ??= this.nowMs;
    this.awayUntilMs = Math.max(this.awayUntilMs, this.nowMs + forMs);
    if (isRestart) this.membership = new Membership(RULES, structuredClone(this.membership.snapshot()));
    this.fleet.clock.after(forMs, () => {
      this.term += 1;
      this.proofs.reset();
      if (this.nowMs >= this.awayUntilMs) this.awaySinceMs = null;
    });
  }

  private get nowMs(): number {
    return this.fleet.clock.nowMs();
  }

  private get head(): Pick<SingleCommand, 'term' | 'atUnixMs'> {
    return { term: this.term, atUnixMs: Math.round(unixMsOf(this.nowMs / 1000)) };
  }

  private judgeAll(): void {
    for (const process of this.fleet.processes) this.judge(process);
    if (!this.isAway) for (const verdict of this.proofs.due(this.head)) this.apply(verdict);
    this.fleet.clock.after(JUDGE_EVERY_MS, () => this.judgeAll());
  }

  private judge(process: Process): void {
    const proposal = this.isAway ? null : this.proposalFor(process);
    if (proposal !== null) this.propose(process, proposal);
  }

  private proposalFor(process: Process): Proposal | null {
    const member = this.membership.member(process.plan.nodeId);
    if (member === undefined || member.record.incarnation < process.incarnation)
      return process.state === 'running' ? joining(process) : null;
    const { record } = member;
    if (record.incarnation > process.incarnation || record.status === 'LEFT') return null;
    if (!process.isAlive) return ending(process, record);
    if (process.pause !== null) return pausing(process.pause.kind, this.nowMs - process.pause.sinceMs, record);
    if (process.state === 'leaving')
      return record.status === 'LEAVING' || isGone(record.status) ? null : { kind: 'leave' };
    if (record.status === 'DOWN') return joining(process);
    if (record.status === 'SUSPECT') return { kind: 'clear' };
    const joiningMs = unixMsOf(this.nowMs / 1000) - record.changedAtUnixMs;
    return record.status === 'JOINING' && joiningMs >= Math.max(JOINING_MS, member.admission.periodMs)
      ? { kind: 'admit' }
      : null;
  }

  private propose({ plan: { nodeId }, incarnation }: Process, proposal: Proposal): void {
    const about = {
      nodeId,
      incarnation,
      seq: this.membership.index + 1,
      reason: { kind: 'text', text: proposal.kind },
    };
    const command = { ...this.head, ...about, ...proposal } as SingleCommand;
    const proof = this.proofs.beforeJoin(command, () => {});
    this.apply(proof.stamped(command));
    for (const verdict of proof.verdicts(this.head)) this.apply(verdict);
  }

  private apply(command: SingleCommand): void {
    const changes = changesOf(this.membership.apply({ index: this.membership.index + 1, term: this.term, command }));
    this.changes.push(...changes);
    if (changes.length === 0 || this.isPublishing) return;
    this.isPublishing = true;
    this.fleet.clock.after(PUBLISH_MS, () => {
      this.isPublishing = false;
      this.members = Array.from(this.membership.all(), ({ record }) => viewOf(record));
      this.onView();
    });
  }
}

function joining({ plan: { service, zone, version, environment, address } }: Process): Proposal {
  const tags = {
    version,
    'muster-proof': 'http+port',
    ...(environment !== undefined && { 'muster-environment': environment }),
  };
  const urls = { httpUrl: `http://${address}`, probeUrl: `tcp://${address}1` };
  return { kind: 'join', profile: { service, zone, tags, resources: { cores: 1, memoryBytes: 1 }, ...urls } };
}

function ending({ state }: Process, { status }: MemberRecord): Proposal | null {
  if (state === 'left' || status === 'LEAVING') return { kind: 'left' };
  return status === 'DOWN' ? null : { kind: 'down', failure: 'crashed', silenceMs: NOTICE_MS };
}

function pausing(kind: keyof typeof PAUSE_LIMITS, forMs: number, { status }: MemberRecord): Proposal | null {
  const { suspectMs, downMs } = PAUSE_LIMITS[kind];
  const grounds = { silenceMs: forMs, ...(kind === 'blocked' && { eventLoopBlockedMs: forMs }) };
  if (status === 'DOWN' || status === 'LEAVING' || forMs < suspectMs) return null;
  if (status !== 'SUSPECT') return { kind: 'suspect', cause: 'stalled', ...grounds };
  return forMs < downMs ? null : { kind: 'down', failure: 'hung', ...grounds };
}

const viewOf = (record: MemberRecord): MemberStatusView => ({
  ...record,
  healthScore: isGone(record.status) ? 0 : 100,
  healthTerms: [],
  phiScore: 0,
  lastHeartbeatTime: '',
  vitals: null,
});
