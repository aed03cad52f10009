/** Texts of the coordinators page: the headline, and a line for each coordinator. Pure. */
import type { CoordinatorsView, CoordinatorView } from '@muster/contracts';
import { formatCount, formatDuration, formatNames, type State } from '@muster/explain';

export interface Answer {
  readonly headline: string;
  readonly rest: string;
  readonly lead: string;
}

export function answerOf({ leaderId, hasQuorum, mayFail, coordinators }: CoordinatorsView): Answer {
  const voters = coordinators.filter(({ voter }) => voter);
  const needed = Math.floor(voters.length / 2) + 1;
  const away = voters.filter(({ state }) => state === 'silent' || state === 'shutdown').map(({ nodeId }) => nodeId);
  const bring = away.length === 0 ? '' : ` Bring back ${formatNames(away)}.`;
  if (coordinators.length === 0)
    return {
      headline: 'There are no coordinators.',
      rest: 'Gateways keep the members themselves.',
      lead: 'They share a backend, and each sees what the others wrote there. The Gateways page says how well that works.',
    };
  if (!hasQuorum || leaderId === null)
    return {
      headline: hasQuorum ? 'The coordinators choose a leader.' : 'No coordinator can decide.',
      rest: 'Requests go on.',
      lead: `Members are shown, and requests are sent, as was agreed last. ${needed} of ${voters.length} must be in touch.${bring}`,
    };
  return {
    headline: `${leaderId} leads.`,
    rest:
      mayFail === 0
        ? voters.length === 1
          ? 'It is the only one.'
          : 'One more failure would stop all decisions.'
        : `The cluster can lose ${formatCount(mayFail, 'coordinator')}.`,
    lead:
      voters.length === 1
        ? 'When it is away, nobody notices members that fail. Three coordinators survive the loss of one.'
        : `${needed} of ${formatCount(voters.length, 'coordinator')} must agree before a member changes its state.${bring}`,
  };
}

/** A follower that lags by more entries than this is shown as catching up. */
const BEHIND_MAX = 100;

export interface CoordinatorStatus {
  readonly shape: State;
  readonly label: string;
  /** What to do; empty when nothing. */
  readonly hint: string;
}

export function coordinatorStatusOf({ state, behind, silentMs, voter }: CoordinatorView): CoordinatorStatus {
  switch (state) {
    case 'leader':
      return { shape: 'healthy', label: 'leads', hint: '' };
    case 'follower':
      if (behind !== null && behind > BEHIND_MAX)
        return { shape: 'degraded', label: 'catches up', hint: 'Its disk or its network may be slow.' };
      return { shape: 'healthy', label: voter ? 'follows' : 'follows without a vote', hint: '' };
    case 'candidate':
      return { shape: 'suspected', label: 'wants to lead', hint: 'It does not hear enough of the others.' };
    case 'forming':
    case 'joining':
      return { shape: 'joining', label: 'joins the group', hint: '' };
    case 'removed':
      return { shape: 'left', label: 'was removed', hint: 'It has no part in the group any more: stop it.' };
    case 'unknown':
      return {
        shape: 'joining',
        label: 'not known',
        hint: 'Only the leader hears all coordinators, and it was not reached.',
      };
    case 'silent':
    case 'shutdown':
      return {
        shape: 'down',
        label: 'no answer',
        hint: `${silentMs === null ? '' : `Silent for ${formatDuration(silentMs)}. `}Start it again, or look at the network to it.`,
      };
  }
}
