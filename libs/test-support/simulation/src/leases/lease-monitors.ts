/** The guarantees of leases, checked by the true time of the simulation, which no process knows. */
import type { LeaseState } from '@muster/leasing';
import { StateHash } from '../state-hash.js';
import type { Environment } from './environment.js';
import { DRIFT_MAX } from './lease-settings.js';

interface Holder {
  readonly name: string;
  readonly killedMs: number;
  readonly isEndKnown: boolean;
}

/** A holder believes that it has the lease. */
export interface Claim {
  readonly holder: Holder;
  readonly name: string;
  readonly token: number;
  readonly isFenced: boolean;
  /** How long the claim outlasts the holder's process, unless its time to live ends first. */
  readonly afterCrashMs: number;
  readonly isLive: () => boolean;
}

const TRACE_LINES = 25;
/** Replicas are compared at every such index. */
const COMPARE_EVERY = 8;

export class LeaseMonitors {
  readonly violations: string[] = [];
  readonly trace: string[] = [];
  readonly hash = new StateHash();
  /** The greatest token that any coordinator of any group has granted. */
  lastToken = 0;
  /** By name: the claim with the greatest token last, and before it those that may still be live. */
  private readonly claims = new Map<string, Claim[]>();
  /** By name: the token that the guarded resource has stored. Only fenced holders set and check it. */
  private readonly storedTokens = new Map<string, number>();
  private readonly ticks = new Map<string, number>();
  private readonly states = new Map<number, string | undefined>();
  private appliedIndex = 0;
  private readonly grants = new Set<string>();

  constructor(private readonly world: Environment) {}

  note(text: string): void {
    if (this.violations.length > 0) return;
    const line = `${(this.world.clock.nowMs() / 1000).toFixed(3)} s  ${text}`;
    this.hash.text(line);
    if (this.trace.push(line) > TRACE_LINES) this.trace.shift();
  }

  violate(text: string): void {
    if (this.violations.length === 0) this.violations.push(`at ${this.world.clock.nowMs() / 1000} s: ${text}`);
  }

  /** Two claims may overlap, and may begin in the wrong order, only if both are fenced. */
  claimed(claim: Claim): void {
    const { holder, name, token, isFenced } = claim;
    const earlier = this.claims.get(name) ?? [];
    const lasting = earlier.filter((other) => this.lasts(other));
    const latest = earlier.at(-1) ?? claim;
    this.claims.set(
      name,
      [...new Set([...lasting, latest, claim])].toSorted((a, b) => a.token - b.token),
    );
    this.world.counts.add('grants');
    this.note(`${holder.name} holds ${name} with token ${token}${isFenced ? ', fenced' : ''}`);
    if (isFenced) this.storedTokens.set(name, Math.max(token, this.storedTokens.get(name) ?? 0));
    for (const other of lasting) {
      if (!isFenced || !other.isFenced)
        this.violate(`${holder.name} holds ${name} while ${other.holder.name} still does`);
      else if (other.holder.killedMs === Infinity) this.world.counts.add('fencedOverlaps');
    }
    const mayBeLate = isFenced && latest.isFenced && token !== latest.token;
    if (latest !== claim && token <= latest.token && !mayBeLate)
      this.violate(`${holder.name} holds ${name} with token ${token} after ${latest.token}`);
  }

  /** A write with the check of the guide. Returns whether the resource has accepted it. */
  write(claim: Claim): boolean {
    const { holder, name, token } = claim;
    const isAccepted = this.storedTokens.get(name) === token;
    const latest = this.claims.get(name)?.at(-1);
    this.world.counts.add(isAccepted ? 'writes' : 'staleWritesRefused');
    if (isAccepted && latest !== claim)
      this.violate(`a stale write of ${holder.name} to ${name} is accepted after ${latest?.holder.name} has begun`);
    return isAccepted;
  }

  ticked(holder: Holder, name: string, { requestedMs, ttlMs }: { requestedMs: number; ttlMs: number }): void {
    const firstMs = Math.min(this.ticks.get(name) ?? Infinity, requestedMs);
    if (this.ticks.has(name) && this.world.clock.nowMs() - firstMs < ttlMs * (1 - DRIFT_MAX))
      this.violate(`${holder.name} runs ${name} a second time within its time to live`);
    this.ticks.set(name, firstMs);
    this.world.counts.add('ticks');
    this.note(`${holder.name} runs ${name}`);
  }

  applied(nodeId: string, index: number, state: LeaseState): void {
    if (index > this.appliedIndex) this.appliedFirst(index, state);
    if (index % COMPARE_EVERY !== 0) return;
    const text = JSON.stringify(state.snapshot());
    if (!this.states.has(index)) this.states.set(index, text);
    else if (this.states.get(index) !== text)
      this.violate(`${nodeId} has ${text} at ${index}, and another coordinator ${this.states.get(index)}`);
  }

  /** A new group has only the first entries. */
  founded(keptCount: number): void {
    for (const index of this.states.keys()) if (index > keptCount) this.states.delete(index);
    this.appliedIndex = Math.min(this.appliedIndex, keptCount);
  }

  private appliedFirst(index: number, { table }: LeaseState): void {
    this.appliedIndex = index;
    this.world.counts.add('entries');
    for (const { name, holding } of table.held()) {
      const grant = `${holding.token} ${holding.requestId}`;
      if (this.grants.has(grant)) continue;
      this.grants.add(grant);
      if (holding.token <= this.lastToken)
        this.violate(`${name} is granted with token ${holding.token} after ${this.lastToken}`);
    }
    this.lastToken = Math.max(this.lastToken, table.lastToken);
  }

  private lasts({ holder, afterCrashMs, isLive }: Claim): boolean {
    const { clock, settings } = this.world;
    const keptMs = holder.isEndKnown || settings.freeOnCrash ? afterCrashMs * (1 - DRIFT_MAX) : Infinity;
    return clock.nowMs() < holder.killedMs + keptMs && isLive();
  }
}
