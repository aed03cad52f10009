/**
 * The replicated state machine of leases. Deterministic, and without a clock: a lease ends by a release, or by a step
 * of the leader. Tokens come from one counter for all leases, so that a lease can be forgotten.
 */
import type { LeaseEnd, LeaseResult } from '@muster/contracts';
import {
  type Fence,
  type HolderStep,
  type Holding,
  keyOf,
  type LeaderStep,
  type Lease,
  type LeaseChange,
  type LeaseKey,
  type LeaseLimits,
  type LeasesCommand,
  type LeasesSnapshot,
  type LogPosition,
  type MembershipChange,
  type Pause,
  type SavedLeases,
  type StaleTerm,
  type WitnessStep,
} from './lease.js';
import { fenceText, lostText, pauseText } from './texts.js';

export interface Applied {
  readonly kind: 'applied';
  /** One for each step of a holder. */
  readonly results: readonly LeaseResult[];
  readonly changes: readonly LeaseChange[];
}

export type Held = Lease & { readonly holding: Holding };
type Step<K extends HolderStep['kind']> = Extract<HolderStep, { kind: K }>;
interface At {
  readonly index: number;
  readonly atUnixMs: number;
}

/** Free leases of a service that are kept, to show why their last holder lost them. */
export const FREE_KEPT_MAX = 100;
/** Tokens also follow the wall clock, so they keep growing after the counter is lost, provided the clocks are right. */
const TOKENS_PER_MS = 1024;
const LATER_RETRY_MS = 1000;
const NO_FENCES: readonly Fence[] = [];

const EMPTY: LeasesSnapshot = { group: null, lastToken: 0, pause: null, leases: [] };

export class LeaseTable {
  private readonly leases = new Map<string, Lease>();
  private readonly byToken = new Map<number, Held>();
  private readonly heldCounts = new Map<string, number>();
  /** Keys by service, oldest first. */
  private readonly free = new Map<string, Set<string>>();
  private head: Omit<LeasesSnapshot, 'leases'>;
  private changes: LeaseChange[] = [];

  constructor({ leases, ...head }: LeasesSnapshot = EMPTY) {
    this.head = head;
    for (const lease of leases) this.store(lease);
  }

  get group(): string | null {
    return this.head.group;
  }

  get lastToken(): number {
    return this.head.lastToken;
  }

  get pause(): Pause | null {
    return this.head.pause;
  }

  /** The same array until a fence is added or removed. */
  get fences(): readonly Fence[] {
    return this.head.fences ?? NO_FENCES;
  }

  get heldCount(): number {
    return this.byToken.size;
  }

  lease(key: LeaseKey): Lease | undefined {
    return this.leases.get(keyOf(key));
  }

  heldWith(token: number): Held | undefined {
    return this.byToken.get(token);
  }

  all(): IterableIterator<Lease> {
    return this.leases.values();
  }

  held(): IterableIterator<Held> {
    return this.byToken.values();
  }

  /** False also for a token that this copy of the table has not seen yet. */
  hasEnded(token: number): boolean {
    return token <= this.lastToken && !this.byToken.has(token);
  }

  /** The answer to every acquisition during a pause. */
  paused(): LeaseResult | null {
    const { pause } = this.head;
    return pause === null ? null : { kind: 'later', reason: pauseText(pause), retryInMs: LATER_RETRY_MS };
  }

  /** The answer to a caller that checks no token, while a fenced holder may still be at work; otherwise null. */
  fencedOff({ service, name, use, isFenced }: Step<'acquire'>): LeaseResult | null {
    const fence = isFenced ? undefined : this.fences.find((each) => each.service === service && each.name === name);
    if (fence === undefined) return null;
    if (use !== 'lead') return { kind: 'held', token: fence.token, nodeId: fence.nodeId };
    return { kind: 'later', reason: fenceText(fence), retryInMs: LATER_RETRY_MS };
  }

  apply(command: LeasesCommand, { index, term }: LogPosition): Applied | StaleTerm {
    if (command.term < term) return { kind: 'stale-term', seen: command.term, current: term };
    const { atUnixMs, group, limits, own, steps } = command;
    const at = { index, atUnixMs };
    // A recovery keeps the table under a new group, and may have dropped grants.
    if (this.group !== null && this.group !== group) this.head = { ...this.head, pause: { index, cause: 'recovered' } };
    this.head = { ...this.head, group };
    this.changes = [];
    for (const step of own) this.direct(step, at);
    const results = steps.map((step) => this.take(step, limits, at));
    return { kind: 'applied', results, changes: this.changes };
  }

  /**
   * Takes the changes of the membership that one entry has made. Only `crashed` marks a holding, and `Deadlines` decides
   * whether that frees it. After any other failure, and after a leave, the holder may still be at work.
   */
  followMembership(changes: readonly MembershipChange[]): readonly LeaseChange[] {
    this.changes = [];
    for (const { member, failure } of changes)
      if (member !== undefined && failure === 'crashed') this.crashed(member.nodeId, member.incarnation);
    return this.changes;
  }

  /** An operator restores a backup. Holders stay as they are, and tokens go on above both counters. */
  restored({ group, lastToken }: SavedLeases, index: number): void {
    // A table knows its group only from its first command on.
    const pause = group !== null && group === this.group ? this.pause : { index, cause: 'restored' as const };
    this.head = { ...this.head, pause, lastToken: Math.max(this.lastToken, lastToken) };
  }

  /** Null while no lease was ever asked for. */
  saved(): SavedLeases | null {
    const { group, lastToken } = this.head;
    return group === null && lastToken === 0 ? null : { group, lastToken };
  }

  snapshot(): LeasesSnapshot {
    return { ...this.head, leases: [...this.leases.values()] };
  }

  /** A later renewal refutes the crash. */
  private crashed(nodeId: string, incarnation: number): void {
    const own = [...this.held()].filter(
      ({ holding }) => holding.nodeId === nodeId && holding.incarnation === incarnation && holding.state === 'held',
    );
    for (const lease of own) this.update(lease, { state: 'crashed' });
  }

  private direct(step: LeaderStep, at: At): void {
    if (step.kind === 'pause')
      this.head = { ...this.head, pause: this.pause ?? { index: at.index, cause: 'refounded' } };
    else if (step.kind === 'resume') {
      if (this.pause?.index === step.index) this.head = { ...this.head, pause: null };
    } else if (step.kind === 'unfence') this.setFences(this.fences.filter(({ token }) => token !== step.token));
    else {
      const lease = this.byToken.get(step.token);
      if (lease?.holding.renewal !== step.renewal) return;
      if (step.kind === 'shorten') this.update(lease, { ttlMs: step.ttlMs, renewal: at.index });
      else this.expire(lease, step.fenceMs, at);
    }
  }

  private expire(lease: Held, fenceMs: number | undefined, at: At): void {
    const { service, name } = lease;
    const { state, nodeId, token } = lease.holding;
    if (fenceMs !== undefined) this.setFences([...this.fences, { service, name, nodeId, token, forMs: fenceMs }]);
    this.end(lease, state === 'held' ? 'expired' : state, at);
  }

  private setFences(fences: readonly Fence[]): void {
    const { fences: _, ...head } = this.head;
    this.head = fences.length === 0 ? head : { ...head, fences };
  }

  private take(step: HolderStep, limits: LeaseLimits, at: At): LeaseResult {
    const known = this.lease(step);
    if (step.kind === 'acquire') return this.acquire(step, known, limits, at);
    if (step.kind === 'witness') {
      if (isNewsAbout(known, step)) this.update(known, { state: 'crashed', isWitnessed: true });
      return { kind: 'noted' };
    }
    if (!isHeldBy(known, step.owner)) return { kind: 'lost', reason: lostText(known, step.nodeId) };
    if (step.kind === 'renew') {
      this.renew(known, step, at);
      return { kind: 'renewed' };
    }
    if (step.keepMs === 0) this.end(known, 'released', at);
    else this.update(known, { state: 'released', ttlMs: step.keepMs, renewal: at.index });
    return { kind: 'released' };
  }

  private acquire(step: Step<'acquire'>, known: Lease | undefined, limits: LeaseLimits, at: At): LeaseResult {
    const { service, name, use, owner, requestId, nodeId, incarnation, ttlMs, afterCrashMs } = step;
    // The caller counts its time to live from the repeated request, so the repetition must renew the lease.
    if (isHeldBy(known, owner) && known.holding.requestId === requestId && known.holding.nodeId === nodeId) {
      // A recovery may have dropped the end of this grant, and the grant to another holder.
      const paused = this.paused();
      if (paused !== null) return paused;
      this.renew(known, step, at);
      return { kind: 'granted', token: known.holding.token };
    }
    const { holding: other = null, last = null } = known ?? {};
    if (other !== null) return heldResultOf(other);
    if (last?.requestId === requestId && last.cause === 'released')
      return { kind: 'lost', reason: lostText(known, nodeId) };
    const refusal = this.paused() ?? this.fencedOff(step) ?? this.beyond(limits, service);
    if (refusal !== null) return refusal;
    const token = Math.max(this.lastToken + 1, Math.floor(at.atUnixMs) * TOKENS_PER_MS);
    this.head = { ...this.head, lastToken: token };
    const times = { sinceUnixMs: at.atUnixMs, renewal: at.index, ttlMs, afterCrashMs };
    const safeguards = { ...(step.isFenced && { isFenced: true as const }), ...lifelineOf(step, afterCrashMs) };
    const holding: Holding = { owner, requestId, nodeId, incarnation, token, state: 'held', ...times, ...safeguards };
    this.change(null, { service, name, use, holding, last });
    return { kind: 'granted', token };
  }

  private beyond({ perServiceMax, totalMax }: LeaseLimits, service: string): LeaseResult | null {
    const advice = 'release some, or raise the setting';
    if ((this.heldCounts.get(service) ?? 0) >= perServiceMax)
      return {
        kind: 'refused',
        reason: `${service} holds ${perServiceMax} leases already: ${advice} leases.perServiceMax`,
      };
    if (this.heldCount < totalMax) return null;
    return { kind: 'refused', reason: `${totalMax} leases are held in the cluster already: ${advice} leases.totalMax` };
  }

  /** Another process may renew with the same owner, so what was known about the earlier process is dropped. */
  private renew(lease: Held, step: Step<'renew' | 'acquire'>, { index }: At): void {
    const { nodeId, incarnation, ttlMs } = step;
    const { lifeline: _, isWitnessed: __, ...kept } = lease.holding;
    const renewed = { state: 'held', nodeId, incarnation, ttlMs, renewal: index } as const;
    this.change(lease.holding, { ...lease, holding: { ...kept, ...renewed, ...lifelineOf(step, kept.afterCrashMs) } });
  }

  private update(lease: Held, change: Partial<Holding>): void {
    this.change(lease.holding, { ...lease, holding: { ...lease.holding, ...change } });
  }

  private end(lease: Held, cause: LeaseEnd, { atUnixMs }: At): void {
    const { requestId, nodeId, token, sinceUnixMs } = lease.holding;
    const last = { requestId, nodeId, token, sinceUnixMs, cause, endedAtUnixMs: atUnixMs };
    this.change(lease.holding, { ...lease, holding: null, last });
  }

  private change(before: Holding | null, lease: Lease): void {
    this.store(lease);
    this.changes.push({ before, lease });
  }

  /** Reinserts the lease at the end of each collection, so that a table restored from a snapshot iterates alike. */
  private store(lease: Lease): void {
    const { service, holding } = lease;
    const key = keyOf(lease);
    const before = this.leases.get(key)?.holding ?? null;
    const free = this.free.get(service) ?? new Set<string>();
    const heldCount = (this.heldCounts.get(service) ?? 0) + Number(holding !== null) - Number(before !== null);
    this.leases.delete(key);
    free.delete(key);
    if (before !== null) this.byToken.delete(before.token);
    if (holding !== null) this.byToken.set(holding.token, lease as Held);
    if (holding !== null || lease.use !== 'tick') this.leases.set(key, lease);
    if (holding === null && lease.use !== 'tick') free.add(key);
    for (const oldest of free) {
      if (free.size <= FREE_KEPT_MAX) break;
      free.delete(oldest);
      this.leases.delete(oldest);
    }
    if (heldCount === 0) this.heldCounts.delete(service);
    else this.heldCounts.set(service, heldCount);
    if (free.size === 0) this.free.delete(service);
    else this.free.set(service, free);
  }
}

export function isHeldBy(lease: Lease | undefined, owner: string): lease is Held {
  return lease?.holding?.owner === owner && lease.holding.state !== 'released';
}

/** Whether the witness tells of the very process that holds the lease, and is the first to do so. */
export function isNewsAbout(lease: Lease | undefined, { lifeline }: WitnessStep): lease is Held {
  return lease?.holding?.lifeline === lifeline && lease.holding.state !== 'released' && !lease.holding.isWitnessed;
}

export function heldResultOf({ token, nodeId, lifeline }: Holding): LeaseResult {
  return { kind: 'held', token, nodeId, ...(lifeline !== undefined && { lifeline }) };
}

/** A lease that no crash frees gets no lifeline, and so no witness. */
function lifelineOf({ lifeline }: HolderStep, afterCrashMs: number | null): Pick<Holding, 'lifeline'> {
  return lifeline === undefined || afterCrashMs === null ? {} : { lifeline };
}
