/** Majorities of simple and joint configurations. */
import type { Configuration, PeerId } from './types.js';

export type VoteResult = 'won' | 'lost' | 'pending';

/** Highest index that a majority has. An empty set agrees to everything, so an empty `outgoing` has no effect. */
function majorityIndex(voters: readonly PeerId[], matchOf: (peer: PeerId) => number): number {
  if (voters.length === 0) return Infinity;
  const matches = voters.map(matchOf).toSorted((a, b) => b - a);
  return matches[Math.floor(voters.length / 2)] ?? 0;
}

/** Highest index replicated to a majority; in a joint configuration, to both majorities. */
export function committedIndex(config: Configuration, matchOf: (peer: PeerId) => number): number {
  return Math.min(majorityIndex(config.voters, matchOf), majorityIndex(config.outgoing, matchOf));
}

function majorityVote(voters: readonly PeerId[], voteOf: (peer: PeerId) => boolean | undefined): VoteResult {
  if (voters.length === 0) return 'won';
  const needed = Math.floor(voters.length / 2) + 1;
  let granted = 0;
  let missing = 0;
  for (const peer of voters) {
    const vote = voteOf(peer);
    if (vote === true) granted += 1;
    else if (vote === undefined) missing += 1;
  }
  if (granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}

/** Tallies an election; `undefined` is an outstanding vote. */
export function voteResult(config: Configuration, voteOf: (peer: PeerId) => boolean | undefined): VoteResult {
  const halves = [majorityVote(config.voters, voteOf), majorityVote(config.outgoing, voteOf)];
  if (halves.includes('lost')) return 'lost';
  return halves.includes('pending') ? 'pending' : 'won';
}

/** Whether `holds` is true for a majority (both majorities, if joint). */
export function hasQuorum(config: Configuration, holds: (peer: PeerId) => boolean): boolean {
  return voteResult(config, holds) === 'won';
}
