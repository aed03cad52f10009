/** Encodes the agreed state as one value of a shared store. Compressed, about ten thousand members fit. */
import { gunzipSync, gzipSync } from 'node:zlib';
import type { MemberMark, MemberRecord } from '@muster/contracts';
import { type Change, Membership, type MembershipRules, type MembershipSnapshot } from '@muster/membership';
import { readReason, toReleasedSnapshot, upgradeSnapshot } from '@muster/upgrade';
import { PLAIN_WORDS } from '@muster/wording';

/** Stored formats; see `docs/reference/stored-data.md`. All stay readable, and the latest is written. */
const FIRST = 'members/1 ';
const FORMAT = 'members/2 ';
/** The state version in use. Entries are never replayed, so other gateways only need to read the result. */
const STATE_VERSION = 2;
/** Limit on the uncompressed size. */
const STATE_BYTES_MAX = 64 * 1024 * 1024;

/** Only one gateway applies each entry, so newer rules need not wait for a state version. */
export const membershipFrom = (rules: MembershipRules, snapshot?: MembershipSnapshot): Membership =>
  new Membership(rules, snapshot, { isAppliedOnce: true });

export function newMembership(rules: MembershipRules): Membership {
  const membership = membershipFrom(rules);
  membership.raise(STATE_VERSION);
  return membership;
}

/** Gateways of release 2.0 may share the backend, and no operator says when the last of them is gone. */
export const encodeMembers = (membership: Membership): string =>
  FORMAT + gzipSync(JSON.stringify(toReleasedSnapshot(membership.snapshot()))).toString('base64');

/** `rules` applies to format 1, which stored none. */
export function decodeMembers(text: string, rules: MembershipRules): Membership {
  const open = (snapshot: MembershipSnapshot): Membership =>
    membershipFrom(rules, upgradeSnapshot(snapshot, PLAIN_WORDS));
  if (text.startsWith(FORMAT)) return open(unpack(text.slice(FORMAT.length)) as MembershipSnapshot);
  if (text.startsWith(FIRST)) return open(upgraded(unpack(text.slice(FIRST.length)) as First, rules));
  throw new Error(
    `the backend holds members in the format '${text.slice(0, 10)}', and this release reads up to '${FORMAT.trim()}': upgrade this gateway, or give its cluster another cluster.name`,
  );
}

const unpack = (text: string): unknown =>
  JSON.parse(gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: STATE_BYTES_MAX }).toString());

interface FirstChange {
  readonly index: number;
  readonly atUnixMs: number;
}

/** Stored format 1, which had no penalties, brakes or rules. */
interface First {
  readonly index: number;
  readonly forgottenIndex: number;
  readonly members: readonly { readonly record: MemberRecord; readonly seq: number; readonly isEvicted: boolean }[];
  readonly changes: readonly (FirstChange &
    (
      | {
          readonly kind: 'member';
          readonly from: MemberRecord['status'] | null;
          readonly member: MemberRecord;
          readonly silenceMs: number | null;
          readonly update: string | null;
        }
      | { readonly kind: 'removed'; readonly nodeId: string }
    ))[];
}

function upgraded({ index, forgottenIndex, members, changes }: First, rules: MembershipRules): MembershipSnapshot {
  return {
    v: 3,
    stateVersion: STATE_VERSION,
    index,
    term: 1,
    rules,
    rulesIndex: 0,
    time: { term: 0, unixMs: 0, offsetMs: 0 },
    members: members.map(({ record, seq, isEvicted }) => ({
      record: { ...record, marks: [...record.marks] as MemberMark[] },
      seq,
      isEvicted,
      standing: record.status === 'SUSPECT' ? 'HEALTHY' : null,
      admission: { beats: rules.joiningBeats, periodMs: 0 },
      failuresUnixMs: [],
      damping: { penalty: 0, atMs: 0, charged: 0 },
    })),
    brakes: [],
    publishedIndex: 0,
    outboxDropped: 0,
    forgottenIndex,
    changes: changes.map((change): Change => {
      const numbered = { index: change.index, term: 1, ordinal: 0, atUnixMs: change.atUnixMs };
      if (change.kind === 'removed') return { kind: 'removed', nodeId: change.nodeId, ...numbered };
      const { from, member, silenceMs, update } = change;
      return update === null
        ? { kind: 'transition', from, member, silenceMs, failure: null, ...numbered }
        : { kind: 'updated', member, reason: update, reasonFacts: readReason(update), ...numbered };
    }),
  };
}
