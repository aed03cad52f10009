/**
 * Converts the commands and snapshots of membership between the form of release 2.0, which has only sentences, and the
 * present one, which has facts.
 */
import type { Failing, MemberRecord, Reason } from '@muster/contracts';
import type { Change, Command, Fault, MembershipSnapshot, SingleCommand } from '@muster/membership';
import { faultDetailOf, faultFields, PLAIN_WORDS, reasonFields, reasonOf, type Wording } from '@muster/wording';
import { saysRemoved, upgradeMark, upgradeReason } from './members.js';
import { readFault } from './sentences/read-fault.js';
import { readReason } from './sentences/read-reason.js';
import { WORDS_OF_2_0 } from './sentences/write.js';

/** The state version from which no process of release 2.0 is left, so that facts are stored and words are plain. */
export const FACTS_FROM = 7;

export const wordingAt = (stateVersion: number): Wording => (stateVersion < FACTS_FROM ? WORDS_OF_2_0 : PLAIN_WORDS);

/** The fields in which a command of release 2.0 differs. */
interface ReleasedFields {
  readonly reason: string;
  readonly failing?: (Omit<Fault, 'detailFacts'> & { readonly detail: string }) | null;
}

function mapSingles(command: Command, convert: (single: SingleCommand) => object): Command {
  if (command.kind === 'published') return command;
  const converted =
    command.kind === 'many' ? { ...command, commands: command.commands.map(convert) } : convert(command);
  return converted as Command;
}

/** `command` is an entry of the log, in either form. */
export const upgradeCommand = (command: Command): Command =>
  mapSingles(command, (single) => {
    if (typeof single.reason !== 'string') return single;
    const { reason, failing } = single as unknown as ReleasedFields;
    if (failing === undefined || failing === null) return { ...single, reason: readReason(reason) };
    const { detail, ...fault } = failing;
    return { ...single, reason: readReason(reason), failing: { ...fault, detailFacts: readFault(detail) } };
  });

/** The result is only for the log, from which `upgradeCommand` takes it. */
export const toReleasedCommand = (command: Command): Command =>
  mapSingles(command, (single): ReleasedFields => {
    const reason = WORDS_OF_2_0.reason(single.reason);
    if (single.kind !== 'mark') return { ...single, reason };
    if (single.failing === null) return { ...single, reason, failing: null };
    const { detailFacts, ...fault } = single.failing;
    return { ...single, reason, failing: { ...fault, detail: WORDS_OF_2_0.fault(detailFacts) } };
  });

interface Reasoned {
  readonly reason: string;
  readonly reasonFacts?: Reason | undefined;
}

interface Conversion {
  readonly reason: <Holder extends Reasoned>(holder: Holder) => Holder;
  readonly mark: (failing: Failing) => Failing;
  readonly update: (change: Extract<Change, { kind: 'updated' }>) => Extract<Change, { kind: 'updated' }>;
}

/** Snapshots of the first format have no brakes, and no reason in an update. */
function mapSnapshot<Snapshot extends MembershipSnapshot>(snapshot: Snapshot, convert: Conversion): Snapshot {
  const ofRecord = (record: MemberRecord): MemberRecord =>
    convert.reason(record.failing === undefined ? record : { ...record, failing: convert.mark(record.failing) });
  const ofChange = (change: Change): Change => {
    if (change.kind === 'removed') return change;
    if (change.kind === 'brake') return convert.reason({ ...change, brake: convert.reason(change.brake) });
    const member = ofRecord(change.member);
    const hasReason = change.kind === 'updated' && Object.hasOwn(change, 'reason');
    return hasReason ? convert.reason(convert.update({ ...change, member })) : { ...change, member };
  };
  return {
    ...snapshot,
    members: snapshot.members.map((member) => ({ ...member, record: ofRecord(member.record) })),
    ...(Object.hasOwn(snapshot, 'brakes') && { brakes: snapshot.brakes.map(convert.reason) }),
    changes: snapshot.changes.map(ofChange),
  };
}

/** Gives a snapshot of any release its facts, and words all its sentences anew from them. */
export const upgradeSnapshot = <Snapshot extends MembershipSnapshot>(snapshot: Snapshot, wording: Wording): Snapshot =>
  mapSnapshot(snapshot, {
    reason: (holder) => ({ ...holder, ...reasonFields(upgradeReason(holder).reasonFacts, wording) }),
    mark: (failing) => ({ ...failing, ...faultFields(faultDetailOf(upgradeMark(failing)), wording) }),
    update: (change) =>
      !Object.hasOwn(change, 'reasonFacts') && saysRemoved(change.reason) ? { ...change, isRemoved: true } : change,
  });

/** The facts are left out, because release 2.0 would keep them in a record whose reason it changes. */
export const toReleasedSnapshot = <Snapshot extends MembershipSnapshot>(snapshot: Snapshot): Snapshot =>
  mapSnapshot(snapshot, {
    reason(holder) {
      const { reasonFacts: _, ...rest } = holder;
      return { ...rest, reason: WORDS_OF_2_0.reason(reasonOf(holder)) } as typeof holder;
    },
    mark(failing) {
      const { detailFacts: _, ...rest } = failing;
      return { ...rest, detail: WORDS_OF_2_0.fault(faultDetailOf(failing)) };
    },
    update: ({ isRemoved: _isRemoved, ...change }) => change,
  });
