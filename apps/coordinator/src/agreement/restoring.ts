/**
 * Computes the changes that result from replacing the whole state, either to catch up by snapshot or because an
 * operator restores a backup. Pure.
 */
import { type Brake, type MemberRecord, sortedJsonPieces } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import type { Change, Member, Membership, MembershipSnapshot } from '@muster/membership';

type State = Pick<Membership, 'index' | 'term' | 'forgottenIndex' | 'changesAfter' | 'all' | 'brakes' | 'wording'>;
type Numbers = 'index' | 'term' | 'ordinal' | 'atUnixMs';
type Unnumbered<C extends Change = Change> = C extends Change ? Omit<C, Numbers> : never;
type AgreedTime = MembershipSnapshot['time'];
interface Place {
  readonly index: number;
  readonly term: number;
  readonly atUnixMs: number;
}

/** The changes between two states of one log, oldest first; their net effect if the history is too short. */
export function missedBetween(before: State, after: State): readonly Change[] {
  if (before.index >= after.forgottenIndex) return after.changesAfter(before.index, Number.MAX_SAFE_INTEGER);
  const changes = differences(
    before,
    { members: [...after.all()], brakes: [...after.brakes()] },
    reasonFields({ kind: 'caught-up' }, after.wording),
  );
  const numbered = changes.map((change): Change => {
    const member = 'member' in change ? change.member : null;
    return {
      ...change,
      index: member?.index ?? after.index,
      term: member?.term ?? after.term,
      ordinal: 0,
      atUnixMs: member?.changedAtUnixMs ?? 0,
    };
  });
  return [
    ...Map.groupBy(
      numbered.toSorted((a, b) => a.index - b.index),
      ({ index }) => index,
    ).values(),
  ].flatMap((ofEntry) => ofEntry.map((change, ordinal) => ({ ...change, ordinal })));
}

/** Adapts a saved state to the current log position and clock, and appends the differences to the history. */
export function restoredAt(
  { index, term, atUnixMs }: Place,
  saved: MembershipSnapshot,
  before: Membership,
): { readonly snapshot: MembershipSnapshot; readonly changes: readonly Change[] } {
  const now = before.snapshot();
  const renumbered = saved.members.map((member) =>
    isSame(before.member(member.record.nodeId)?.record, member.record)
      ? member
      : { ...member, record: { ...member.record, index, term } },
  );
  const braked = new Set(saved.brakes.map(({ zone }) => zone));
  const differing = differences(
    before,
    { members: renumbered, brakes: before.brakes().filter(({ zone }) => braked.has(zone)) },
    reasonFields({ kind: 'restored' }, before.wording),
  );
  const changes = differing.map((change, ordinal): Change => ({ ...change, index, term, ordinal, atUnixMs }));
  const history = {
    publishedIndex: now.publishedIndex,
    outboxDropped: now.outboxDropped,
    forgottenIndex: now.forgottenIndex,
    changes: [...now.changes, ...changes],
  };
  return {
    snapshot: {
      ...saved,
      index,
      term,
      time: { ...laterOf(now.time, saved.time), term: now.time.term },
      members: renumbered,
      ...history,
    },
    changes,
  };
}

/** Agreed time must never go back, so that penalties still decay and holds still expire. */
function laterOf(a: AgreedTime, b: AgreedTime): AgreedTime {
  return a.unixMs + a.offsetMs >= b.unixMs + b.offsetMs ? a : b;
}

function differences(
  before: Pick<State, 'all' | 'brakes'>,
  after: { readonly members: readonly Member[]; readonly brakes: readonly Brake[] },
  reason: ReturnType<typeof reasonFields>,
): Unnumbered[] {
  const records = new Map([...before.all()].map(({ record }) => [record.nodeId, record]));
  const changes: Unnumbered[] = [];
  for (const { record: member } of after.members) {
    const was = records.get(member.nodeId);
    records.delete(member.nodeId);
    // Every change of a member moves its index.
    if (was?.index === member.index) continue;
    if (was?.incarnation === member.incarnation && was.status === member.status)
      changes.push({ kind: 'updated', member, ...reason });
    else changes.push({ kind: 'transition', from: was?.status ?? null, member, silenceMs: null, failure: null });
  }
  for (const nodeId of records.keys()) changes.push({ kind: 'removed', nodeId });
  const held = new Map(before.brakes().map((brake) => [brake.zone, brake]));
  for (const brake of after.brakes)
    if (!held.delete(brake.zone)) changes.push({ kind: 'brake', step: 'engaged', brake, ...reason });
  for (const brake of held.values()) changes.push({ kind: 'brake', step: 'released', brake, ...reason });
  return changes;
}

/** Compares whole records, because an equal index may come from another cluster's log. */
function isSame(was: MemberRecord | undefined, is: MemberRecord): boolean {
  return was !== undefined && was.index === is.index && sortedJson(was) === sortedJson(is);
}

const sortedJson = (record: MemberRecord): string => [...sortedJsonPieces(record)].join('');
