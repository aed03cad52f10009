/** Writes the values that gateways share through a backend: a session, and the members of a cluster without coordinators. */
import { existsSync } from 'node:fs';
import { inRelease } from './kinds.mjs';
import { commandReaderOf, liveThrough, Proposer, RULES } from './membership.mjs';

const SESSION = {
  user: 'ada',
  claims: { role: 'operator' },
  data: { theme: 'dunkel, 暗い 🚀', pinned: ['orders', { zone: null }] },
  startedUnixMs: Date.UTC(2026, 10, 21, 14),
  endsUnixMs: Date.UTC(2026, 10, 22, 2),
};

/** Each value as it is stored, and as the release reads it. The first release shares nothing. */
export async function writeShared({ release, load }) {
  if (!existsSync(inRelease(release, 'libs/backend-membership/dist'))) return {};
  const { encoded, decoded } = await load('libs/sessions/dist/core/record.js');
  const { newMembership, encodeMembers, decodeMembers } = await load('libs/backend-membership/dist/members-codec.js');
  const membership = newMembership(RULES);
  const read = await commandReaderOf(load);
  const proposer = new Proposer((command) =>
    membership.apply({ index: membership.index + 1, term: 1, command: read(command) }),
  );
  proposer.term = 1;
  liveThrough(proposer, 'a');
  const [session, members] = [encoded(SESSION), encodeMembers(membership)];
  return {
    session: { stored: session, read: decoded(session) },
    sharedMembers: { stored: members, read: decodeMembers(members, RULES).snapshot() },
  };
}
