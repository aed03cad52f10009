/**
 * Numbers the boots of a node, to distinguish a restarted node from the one that died.
 *
 * Only computes numbers; the direct lanes learn which one the cluster knows.
 */

const RANDOM_VALUES = 1024;

/** A number greater than that of any earlier boot whose clock was right; `random` is 0 ≤ x < 1. */
export function incarnationAt(nowUnixMs: number, random: number): number {
  return Math.floor(nowUnixMs) * RANDOM_VALUES + Math.floor(random * RANDOM_VALUES);
}

/**
 * The incarnation to use, given the one that the cluster knows. Before the first beat an equal number belongs to
 * another process; afterwards it is our own.
 */
export function incarnationBeyond(facts: {
  readonly own: number;
  readonly known: number | null;
  readonly hasBeaten: boolean;
}): number {
  const { own, known, hasBeaten } = facts;
  if (known === null) return own;
  const isOvertaken = hasBeaten ? known > own : known >= own;
  return isOvertaken ? known + 1 : own;
}

/**
 * The incarnation for a process after a newer one with its node id has ended. The random part separates processes that
 * do this at the same time, whatever their clocks say.
 */
export function incarnationAfter(ended: number, nowUnixMs: number, random: number): number {
  return Math.max(incarnationAt(nowUnixMs, random), ended + 1 + Math.floor(random * RANDOM_VALUES));
}

/** `<service>-<host>` in letters that a node id may have, at most 128 of them. */
export function defaultNodeId(service: string, hostName: string): string {
  return `${service}-${hostName}`.replaceAll(/[^A-Za-z0-9._-]/g, '-').slice(0, 128);
}
