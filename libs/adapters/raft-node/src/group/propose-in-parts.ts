/** Splits a large command into several entries, to bound the size of writes and messages. */
import { randomUUID } from 'node:crypto';
import { type Applied, RaftUnavailable } from '@muster/raft-group';
import type { RaftNode } from '../driver/raft-node.js';
import { abandoned, type Part, partsOf } from './assembly.js';
import { partEntry } from './envelope.js';
import type { PartAnswer } from './group-machine.js';

/** Parts in flight: enough to keep disk and network busy without delaying heartbeats. */
const UNDER_WAY_MAX = 8;

/** Serialises large commands, because members assemble only one at a time. */
export class LargeCommands {
  private last: Promise<unknown> = Promise.resolve();

  /** `node` is called when the command's turn has come, and throws if the member has stopped. */
  propose(node: () => Pick<RaftNode, 'propose'>, data: Uint8Array, timeoutMs?: number): Promise<Applied> {
    const proposed = this.last.then(() => proposeInParts(node(), data, timeoutMs));
    this.last = proposed.catch(() => undefined);
    return proposed;
  }
}

/**
 * Resolves with the state machine's result. `timeoutMs` applies to each part. After a failure before the last part, the
 * command has no effect.
 */
export async function proposeInParts(
  node: Pick<RaftNode, 'propose'>,
  data: Uint8Array,
  timeoutMs?: number,
): Promise<Applied> {
  const parts = partsOf(randomUUID(), data);
  const last = parts.at(-1);
  if (last === undefined) throw new RangeError('a command without bytes has no parts');
  try {
    await proposeAll(node, parts.slice(0, -1), timeoutMs);
  } catch (error) {
    node.propose(partEntry(abandoned(last)), timeoutMs).catch(() => undefined);
    throw error;
  }
  const applied = await node.propose(partEntry(last), timeoutMs);
  refuseLost(applied, last);
  return applied;
}

async function proposeAll(
  node: Pick<RaftNode, 'propose'>,
  parts: readonly Part[],
  timeoutMs: number | undefined,
): Promise<void> {
  const underWay: Promise<void>[] = [];
  for (const part of parts) {
    const proposed = proposePart(node, part, timeoutMs);
    // Prevents an unhandled rejection until it is awaited below.
    proposed.catch(() => undefined);
    underWay.push(proposed);
    if (underWay.length >= UNDER_WAY_MAX) await underWay.shift();
  }
  for (const proposed of underWay) await proposed;
}

async function proposePart(node: Pick<RaftNode, 'propose'>, part: Part, timeoutMs: number | undefined): Promise<void> {
  try {
    refuseLost(await node.propose(partEntry(part), timeoutMs), part);
  } catch (error) {
    if (!(error instanceof RaftUnavailable) || error.code !== 'unknown') throw error;
    // The command has no effect even if this part commits, because the last part is never proposed.
    throw new RaftUnavailable(
      'lost',
      `part ${part.part + 1} of ${part.of} was not agreed on, and so nothing of it counts: ${error.message}`,
      error.leaderId,
    );
  }
}

function refuseLost({ result }: Applied, { part, of }: Part): void {
  if ((result as Partial<PartAnswer> | null | undefined)?.isLost === true)
    throw new RaftUnavailable('lost', `the parts before part ${part + 1} of ${of} were not agreed on in one go`);
}
