/**
 * Recovery after the majority is lost for good: one store becomes a new group with a new cluster id, which the others
 * then join.
 *
 * All entries in the store count as committed; entries that only the lost members had are lost. Members of the old
 * group are refused by their cluster id. An old majority could still run on its own, so the operator must know that it
 * is gone. A dry run reports the effects and changes nothing.
 */
import { randomUUID } from 'node:crypto';
import { type Entry, membersOf } from '@muster/raft';
import { soleSurvivor } from '../group/envelope.js';
import { RaftStore } from '../store/raft-store.js';
import { reportOf, type StoreReport } from './store-report.js';

export interface RecoveryOptions {
  readonly storePath: string;
  /** The member that this store belongs to. */
  readonly nodeId: string;
  readonly isDryRun: boolean;
}

export interface Recovery {
  readonly before: StoreReport;
  readonly newClusterId: string;
  readonly keepsVoter: string;
  /** These members must rejoin without their old Raft stores. */
  readonly dropsMembers: readonly string[];
  /** Number of kept entries that are not known to be committed. */
  readonly uncertainEntries: number;
  /** Sentences for the operator. */
  readonly warnings: readonly string[];
  /** Path of the copy made before recovery; null in a dry run. */
  readonly backupPath: string | null;
}

export class RecoveryRefused extends Error {
  override readonly name = 'RecoveryRefused';
}

/** Throws `RecoveryRefused`, or `StoreUnusable` when there is no store or its member runs. */
export function recoverStore({ storePath, nodeId, isDryRun }: RecoveryOptions): Recovery {
  const store = RaftStore.openExisting(storePath);
  try {
    const before = reportOf(storePath, store);
    const refusal = entryRefusal(before, nodeId);
    if (refusal !== null) throw new RecoveryRefused(refusal);
    const newClusterId = randomUUID();
    const backupPath = isDryRun ? null : `${storePath}.before-${newClusterId}`;
    if (backupPath !== null) {
      store.copyTo(backupPath);
      refound(store, before, nodeId, newClusterId);
    }
    return {
      before,
      newClusterId,
      keepsVoter: nodeId,
      dropsMembers: membersOf(before.config).filter((member) => member !== nodeId),
      uncertainEntries: before.lastIndex - before.commitIndex,
      warnings: warningsOf(before, nodeId),
      backupPath,
    };
  } finally {
    store.close();
  }
}

/** Appends two committed entries in a later term: the new configuration, and the removal of the others. */
function refound(store: RaftStore, { term, lastIndex }: StoreReport, nodeId: string, clusterId: string): void {
  const later = term + 1;
  const entries: Entry[] = [
    { kind: 'config', index: lastIndex + 1, term: later, config: { voters: [nodeId], outgoing: [], learners: [] } },
    { kind: 'command', index: lastIndex + 2, term: later, data: soleSurvivor(nodeId) },
  ];
  store.refound(clusterId, { term: later, votedFor: nodeId, commit: lastIndex + 2 }, entries);
}

function entryRefusal({ path, storeId, clusterId, config, peers, damage }: StoreReport, nodeId: string): string | null {
  if (damage !== null) return damage;
  if (clusterId === null)
    return `the Raft store ${path} never was part of a group: start the coordinator, and it forms or joins one`;
  const owner = peers.find((peer) => peer.storeId === storeId)?.nodeId;
  if (owner !== undefined && owner !== nodeId)
    return `the Raft store ${path} belongs to '${owner}', not to '${nodeId}': give --node-id ${owner}, or the data folder of '${nodeId}'`;
  const members = membersOf(config);
  if (!members.includes(nodeId))
    return `'${nodeId}' is no member in the Raft store ${path}: the members are ${members.join(', ') || 'not known to it'}`;
  if (config.outgoing.length === 0 && config.voters.length === 1 && config.voters[0] === nodeId)
    return `'${nodeId}' is the only voter already: start it, it needs nobody else`;
  return null;
}

function warningsOf({ config, commitIndex, lastIndex, lastTerm }: StoreReport, nodeId: string): string[] {
  const others = membersOf(config).filter((member) => member !== nodeId);
  const warnings = [
    `make sure that ${others.join(', ')} never run again with their Raft stores: they could go on as the old group beside this one`,
    `what they acknowledged beyond entry ${lastIndex} of term ${lastTerm} is lost: where several stores are left, take the one with the highest term of its last entry, then the highest index`,
  ];
  if (lastIndex > commitIndex)
    warnings.push(
      `the log after entry ${commitIndex} may never have been acknowledged, and counts as committed from now on`,
    );
  if (!config.voters.includes(nodeId)) warnings.push(`'${nodeId}' was no voter: it may lack more than a voter would`);
  return warnings;
}
