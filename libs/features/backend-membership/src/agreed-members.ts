/**
 * Keeps the agreed state of `membership` as one value in a shared store, instead of a replicated log. An entry is
 * applied to a copy of the newest state and written by compare-and-set; after a conflict it is retried on the newer
 * state. So all gateways see the same changes in the same order.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Change,
  type Membership,
  type MembershipRules,
  type SingleCommand,
  type SingleOutcome,
} from '@muster/membership';
import type { SharedStore } from '@muster/shared-store';
import { TERM } from '@muster/sightings';
import { decodeMembers, encodeMembers, membershipFrom, newMembership } from './members-codec.js';

const KEY = 'members';
const TRIES_MAX = 50;
const PAUSE_MS_MAX = 30;

export class AgreedMembers {
  private current: Membership;
  private version: string | undefined;
  /** Serialises operations, because each builds on the previous result. */
  private turn: Promise<unknown> = Promise.resolve();

  /** `onChange` gets the changes, or null if they cannot be listed completely. */
  constructor(
    private readonly store: SharedStore,
    private readonly rules: MembershipRules,
    private readonly onChange: (changes: readonly Change[] | null) => void,
  ) {
    this.current = newMembership(rules);
  }

  /** The state as last read. Each change replaces the object. */
  get membership(): Membership {
    return this.current;
  }

  /** Reads what other gateways wrote. Rejects if the backend is unavailable. */
  refresh(): Promise<void> {
    return this.inTurn(() => this.catchUp());
  }

  /**
   * Calls `make` with the newest state, again after each conflict, and resolves with the outcomes once they are
   * written. Rejects if the backend is unavailable; the write may then have happened or not.
   */
  propose(make: (membership: Membership) => readonly SingleCommand[]): Promise<readonly SingleOutcome[]> {
    return this.inTurn(async () => {
      for (let attempt = 0; attempt < TRIES_MAX; attempt++) {
        await this.catchUp();
        const commands = make(this.current);
        const { next, outcomes } = this.applied(commands);
        if (outcomes.every(({ kind }) => kind === 'rejected') || (await this.write(next))) return outcomes;
        await sleep(Math.random() * PAUSE_MS_MAX);
      }
      throw new Error(`${TRIES_MAX} times in a row another gateway changed the members first`);
    });
  }

  /** Makes this gateway's configured rules the agreed rules. */
  async agreeOnRules(nodeId: string, atUnixMs: number): Promise<void> {
    const reason = { kind: 'text', text: `settings of ${nodeId}` } as const;
    const { rules } = this;
    await this.propose((membership) =>
      membership.needsRules(rules) ? [{ kind: 'rules', term: TERM, atUnixMs, reason, rules }] : [],
    );
  }

  private applied(commands: readonly SingleCommand[]): { next: Membership; outcomes: readonly SingleOutcome[] } {
    const next = membershipFrom(this.rules, this.current.snapshot());
    if (commands.length === 0) return { next, outcomes: [] };
    const atUnixMs = commands[0]?.atUnixMs ?? 0;
    const command = { kind: 'many', term: TERM, atUnixMs, commands } as const;
    const outcome = next.apply({ index: this.current.index + 1, term: TERM, command });
    return { next, outcomes: outcome.kind === 'many' ? outcome.outcomes : [outcome] };
  }

  private async catchUp(): Promise<void> {
    if (this.version !== undefined && (await this.store.versionOf(KEY)) === this.version) return;
    const held = await this.store.get(KEY);
    const theirs = held === undefined ? null : decodeMembers(held.value, this.rules);
    if (theirs !== null && theirs.index >= this.current.index) return this.adopt(theirs, held?.version);
    this.version = held?.version;
    // Restore the state if the backend was emptied or lost its last writes in a failover.
    if (this.current.index > 0 && !(await this.write(this.current))) this.version = undefined;
  }

  /** False if another gateway wrote first. */
  private async write(next: Membership): Promise<boolean> {
    const version = await this.store.put(KEY, encodeMembers(next), { expected: this.version ?? null });
    if (version === undefined) return false;
    this.adopt(next, version);
    return true;
  }

  private adopt(next: Membership, version: string | undefined): void {
    const before = this.current;
    this.current = next;
    this.version = version;
    if (next.index === before.index) return;
    const isWhole = next.forgottenIndex <= before.index && before.index > 0;
    this.onChange(isWhole ? next.changesAfter(before.index, Number.MAX_SAFE_INTEGER) : null);
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.turn.then(work);
    this.turn = result.catch(() => undefined);
    return result;
  }
}
