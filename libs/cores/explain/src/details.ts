/** Formats individual facts of the evidence as sentence fragments, for detailed views. */
import type { Evidence, Why } from '@muster/contracts';
import { formatDuration } from '@muster/wording';

/** `1.00 s`: rhythms differ in the second digit. */
const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

export const formatDeadlines = ({ suspectAfterMs, givenUpAfterMs }: Evidence): string =>
  `SUSPECT after ${formatDuration(suspectAfterMs)} without a heartbeat; DOWN after ${formatDuration(givenUpAfterMs)} even if no other member can probe it`;

/** Empty while too few heartbeats came. */
export const formatRhythm = ({ gapMeanMs, gapDeviationMs }: Evidence): string =>
  gapMeanMs > 0 ? `a heartbeat every ${seconds(gapMeanMs)} ± ${seconds(gapDeviationMs)}` : '';

export function formatLoop({ mainLagMs, silenceMs, suspectAfterMs }: Evidence): string {
  if (mainLagMs > 0) return `blocked for ${formatDuration(mainLagMs)}`;
  return silenceMs < suspectAfterMs ? 'running' : 'was running at its last heartbeat';
}

const LANES: Readonly<Record<Evidence['lane'], string>> = {
  open: 'its direct connection to this coordinator is open',
  closed: 'its direct connection to this coordinator was closed',
  none: 'no direct connection to this coordinator; it may have one to another',
};
export const formatLane = ({ lane }: Evidence): string => LANES[lane];

const UNREACHED: Readonly<Record<NonNullable<Evidence['unreachedBy']>[number]['why'], string>> = {
  'no-name': 'its name does not resolve',
  refused: 'connection refused',
  timeout: 'timed out',
  unreachable: 'host unreachable',
};

/** The gateways that cannot connect to the member, and why. */
export const formatUnreached = ({ unreachedBy = [] }: Evidence): string[] =>
  unreachedBy.map(({ by, why }) => `${by} cannot connect: ${UNREACHED[why]}`);

/** Whether the coordinator that answers can judge the member. */
export function formatObserver({ doubt, canary }: Why): string {
  const trust =
    doubt === ''
      ? 'this coordinator is receiving heartbeats normally'
      : `this coordinator's view may be incomplete: ${doubt}`;
  return canary === null
    ? trust
    : `${trust}; its own heartbeat came back through partition ${canary.partition} ${formatDuration(canary.ageMs)} ago`;
}

export function formatDamping({ penalty, suppressAt, reuseBelow }: Why['damping']): string {
  if (penalty < 0.005) return 'none: it did not fail recently';
  return `penalty ${penalty.toFixed(2)} for recent failures; damped above ${suppressAt.toFixed(2)}, back in service below ${reuseBelow.toFixed(2)}`;
}

export const formatDoubled = ({ detail, isLive, seenUnixMs }: NonNullable<Why['doubled']>, nowUnixMs: number): string =>
  `${isLive ? '' : `until ${formatDuration(nowUnixMs - seenUnixMs)} ago `}${detail}`;
