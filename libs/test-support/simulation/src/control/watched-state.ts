/** The real `Membership` under the log, with a hash of all applied entries for the monitors. */
import {
  type Change,
  type Command,
  type Entry,
  Membership,
  type MembershipRules,
  type MembershipSnapshot,
  type Outcome,
} from '@muster/membership';
import type { StateMachine } from '@muster/replicated-log';
import { StateHash } from '../state-hash.js';

export class WatchedState implements StateMachine<Command, Outcome> {
  membership: Membership;
  hash = 0;

  constructor(
    private readonly rules: MembershipRules,
    private readonly onApplied: (entry: Entry, outcome: Outcome) => void,
    /** Gets the changes that a snapshot brought. */
    private readonly onRestored: (changes: readonly Change[]) => void,
  ) {
    this.membership = new Membership(rules);
  }

  apply(entry: Entry): Outcome {
    this.hash = new StateHash()
      .number(this.hash)
      .number(entry.index)
      .number(entry.term)
      .text(entry.command.kind)
      .uint32();
    const outcome = this.membership.apply(entry);
    this.onApplied(entry, outcome);
    return outcome;
  }

  snapshot(): object {
    return { ...this.membership.snapshot(), hash: this.hash };
  }

  restore(state: unknown): void {
    const { hash, ...snapshot } = state as MembershipSnapshot & { hash: number };
    const before = this.membership;
    this.hash = hash;
    this.membership = new Membership(this.rules, snapshot);
    this.onRestored(missedBetween(before, this.membership));
  }
}

/** The changes between two states; all current members if the history does not reach back far enough. */
function missedBetween(before: Membership, after: Membership): readonly Change[] {
  if (before.index >= after.forgottenIndex) return after.changesAfter(before.index, Number.MAX_SAFE_INTEGER);
  return [...after.all()].map(({ record }, ordinal): Change => ({
    kind: 'transition',
    index: record.index,
    term: record.term,
    ordinal,
    atUnixMs: record.changedAtUnixMs,
    from: null,
    member: record,
    silenceMs: null,
    failure: null,
  }));
}
