/** Texts of the coordinators page: the headline, and a line for each coordinator. Pure. */
import type { CoordinatorsView, CoordinatorView } from '@muster/contracts';
import {
  adviseOnHindrance,
  formatHindrance,
  formatCount,
  formatDuration,
  formatNames,
  type State,
} from '@muster/explain';

export interface Answer {
  readonly headline: string;
  readonly rest: string;
  readonly lead: string;
}

export function answerOf({ leaderId, hasQuorum, mayFail, coordinators }: CoordinatorsView): Answer {
  const voters = coordinators.filter(({ voter }) => voter);
  const needed = Math.floor(voters.length / 2) + 1;
  const away = voters.filter(({ state }) => state === 'silent' || state === 'shutdown').map(({ nodeId }) => nodeId);
  const bring = away.length === 0 ? '' : ` Restore ${formatNames(away)}.`;
  if (coordinators.length === 0)
    return {
      headline: 'There are no coordinators.',
      rest: 'The gateways track the members themselves.',
      lead: 'They share a backend, and each sees what the others wrote there. The Gateways page says how well that works.',
    };
  if (!hasQuorum || leaderId === null)
    return {
      headline: hasQuorum ? 'The coordinators are electing a leader.' : 'The coordinators have no quorum.',
      rest: 'Requests are still routed.',
      lead: `The page and routing use the last agreed state. ${needed} of ${voters.length} must be reachable.${bring}`,
    };
  return {
    headline: `${leaderId} is the leader.`,
    rest:
      mayFail === 0
        ? voters.length === 1
          ? 'It is the only one.'
          : 'One more failure would lose the quorum.'
        : `The cluster can lose ${formatCount(mayFail, 'coordinator')}.`,
    lead:
      voters.length === 1
        ? 'While it is down, failing members are not detected. Three coordinators survive the loss of one.'
        : `${needed} of ${formatCount(voters.length, 'coordinator')} must agree before a member changes its state.${bring}`,
  };
}

/** Undefined in a cluster without coordinators. */
export function groupStatusOf({
  hasQuorum,
  leaderId,
  coordinators,
}: CoordinatorsView): readonly [State, string] | undefined {
  if (coordinators.length === 0) return undefined;
  if (!hasQuorum) return ['down', 'no quorum'];
  if (leaderId === null) return ['suspected', 'electing'];
  const isWell = coordinators.every((coordinator) => coordinatorStatusOf(coordinator).shape === 'healthy');
  return isWell ? ['healthy', 'healthy'] : ['degraded', 'degraded'];
}

export interface CoordinatorStatus {
  readonly shape: State;
  readonly label: string;
  /** What to do; empty when nothing. */
  readonly hint: string;
}

export function coordinatorStatusOf({ state, hindrance, silentMs, voter }: CoordinatorView): CoordinatorStatus {
  if (hindrance !== undefined && (state === 'leader' || state === 'follower'))
    return {
      shape: 'degraded',
      label: hindrance.kind === 'behind' ? 'catching up' : `${state}, does not count`,
      hint: `It ${formatHindrance(hindrance)}. ${adviseOnHindrance(hindrance)}`,
    };
  switch (state) {
    case 'leader':
      return { shape: 'healthy', label: 'leader', hint: '' };
    case 'follower':
      return { shape: 'healthy', label: voter ? 'follower' : 'non-voting follower', hint: '' };
    case 'candidate':
      return { shape: 'suspected', label: 'candidate', hint: 'It cannot reach enough of the others.' };
    case 'forming':
    case 'joining':
      return { shape: 'joining', label: 'joining the group', hint: '' };
    case 'removed':
      return { shape: 'left', label: 'was removed', hint: 'It is no longer in the group. Stop it.' };
    case 'unknown':
      return {
        shape: 'joining',
        label: 'unknown',
        hint: 'Only the leader knows the state of all coordinators, and it is unreachable.',
      };
    case 'silent':
    case 'shutdown':
      return {
        shape: 'down',
        label: 'unreachable',
        hint: `${silentMs === null ? '' : `No contact for ${formatDuration(silentMs)}. `}Restart it, or check the network.`,
      };
  }
}
