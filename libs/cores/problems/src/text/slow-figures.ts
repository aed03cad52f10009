/** Formats the figures of a slowdown, each beside its usual value. */
import { asSentence, formatMs, formatNames, formatShare, formatWork } from '@muster/explain';
import { chooseCallNouns } from '@muster/report-texts';
import { exceededMs, LEVELS, type Totals } from '@muster/reports';
import { type Comparison, computeMeanDurationMs, divideOrZero, type Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import { joinSentences, listNodeIds } from './phrases.js';

export const formatPart = (part: number, whole: number): string => formatShare(Math.min(1, divideOrZero(part, whole)));

const formatMeanMs = (totals: Parameters<typeof computeMeanDurationMs>[0]): string =>
  formatMs(computeMeanDurationMs(totals));

/**
 * Returns a phrase such as `310 ms, usually 2 ms`. Without a baseline, the figure is compared with that of the peers.
 */
export function formatComparison<Figure>(
  { slow }: Breakdown,
  { now, usual }: Comparison<Figure>,
  format: (figure: Figure) => string,
  unit = '',
): string {
  return `${format(now)}${unit}, ${slow[0]?.isAgainstPeers ? 'on its peers' : 'usually'} ${format(usual)}`;
}

/** Returns a phrase such as `GET /orders/:id takes 2.6 s, usually 40 ms`. */
export function formatSlowWork(breakdown: Breakdown): string {
  const [worst] = breakdown.slow;
  if (worst === undefined) return `its work takes ${formatComparison(breakdown, breakdown.load, formatMeanMs)}`;
  const { name, level } = worst;
  if (level === LEVELS[0]) return `${formatWork(name)} takes ${formatComparison(breakdown, worst, formatMeanMs)}`;
  const formatTail = (totals: Totals): string => formatMs(exceededMs(totals, level.share / 2));
  return `the slowest ${formatShare(level.share)} of ${formatWork(name)} take about ${formatComparison(breakdown, worst, formatTail)}`;
}

/** Describes the slowest work, names the other slow work, and names the peers on which that work is not slow. */
export function formatAllSlowWork(breakdown: Breakdown): string {
  const otherWork = breakdown.slow.slice(1).map(({ name }) => name);
  const peers = listNodeIds(breakdown.peers);
  return joinSentences(
    asSentence(formatSlowWork(breakdown)),
    otherWork.length > 0 && `Also slow: ${formatNames(otherWork)}.`,
    peers.length > 0 && `The same work is not slow on ${formatNames(peers)}.`,
  );
}

/** Returns a phrase such as `queries take 310 ms, usually 2 ms`. */
export const formatWait = (breakdown: Breakdown, wait: Wait, direction = ''): string =>
  `${chooseCallNouns(wait.target)[1]}${direction} take ${formatComparison(breakdown, wait, formatMeanMs)}`;

export const formatAddedShare = ({ addedMs }: Breakdown, wait: Wait): string =>
  `${formatPart(wait.addedMs, addedMs)} of the added time`;
