/** The figures of a fault as a sentence, which is stored with the mark `failing`. */
import type { Faulted } from '@muster/contracts';
import { type Figures, shareOf, type Tally } from './result-history.js';

/** `it answered 31% of 2,400 requests with 500 in the last 30 s; the other three 0%`. */
export function spellErrors(own: Figures, peers: Tally & { readonly members: number }): string {
  const share = percent(shareOf(own));
  const what =
    own.status === undefined
      ? `it failed ${share} of ${counted(own.count, 'operation')}`
      : `it answered ${share} of ${counted(own.count, 'request')} with ${own.status}`;
  const others = peers.count === 0 ? '' : `; ${theOthers(peers.members)} ${percent(shareOf(peers))}`;
  return `${what} in the last ${Math.max(1, Math.round(own.windowMs / 1000))} s${others}`;
}

/** `it needs 400 ms for an answer; the other three 5 ms`. */
export const spellSlowness = ({ latencyMs, peers }: Faulted): string =>
  `it needs ${duration(latencyMs)} for an answer; ${theOthers(peers.members)} ${duration(peers.latencyMs)}`;

const NUMBERS = ['', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
const theOthers = (members: number): string => `the other ${NUMBERS[members] ?? grouped(members)}`.trim();
const percent = (share: number): string => `${Math.round(share * 100)}%`;
const grouped = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',');
const counted = (count: number, one: string): string => `${grouped(count)} ${one}${count === 1 ? '' : 's'}`;
const duration = (ms: number): string =>
  ms < 1000 ? `${Math.max(1, Math.round(ms))} ms` : `${(ms / 1000).toFixed(1)} s`;
