/** Keeps the checked members of `coordinator.membersFile` registered. Only the leader's file counts. */
import type { Timers } from '@muster/base';
import { FILE, fileChanges, registeredOf } from '@muster/checks';
import { ConfigError, readDocument, WatchedText } from '@muster/config';
import { checkSchema, type Logger, registrationSchema, roomForAddress } from '@muster/contracts';
import type { Registered } from '@muster/membership';
import type { Reach } from '@muster/prober';
import { z } from 'zod';
import type { Cluster } from '../agreement/cluster.js';
import { whyInadmissible } from './admissible.js';

export interface MembersFileOptions {
  readonly path: string;
  readonly cluster: Pick<Cluster, 'membership' | 'leaderState' | 'propose'>;
  readonly reach: Pick<Reach, 'allows'>;
  readonly membersMax: number;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Time between two comparisons with the agreed state. Milliseconds. */
const COMPARE_MS = 1000;
/** Commands in one entry of the log. */
const COMMANDS_MAX = 250;
const REASONS = {
  register: { kind: 'registered', source: 'file' },
  deregister: { kind: 'deregistered', cause: 'file' },
} as const;

const entrySchema = registrationSchema.omit({ consul: true, removeAfterMs: true }).check(roomForAddress);
const NAMES = ['members', ...Object.keys(entrySchema.shape), ...Object.keys(checkSchema.shape)];

/** Throws with every problem and its line. */
export function readMembers(text: string, options: Pick<MembersFileOptions, 'reach' | 'membersMax'>): Registered[] {
  const read = readDocument(z.strictObject({ members: z.array(entrySchema).max(options.membersMax) }), text, NAMES);
  if (read.kind === 'unreadable') throw new Error(read.problems.join('; '));
  const members = read.value.members.map((entry) => registeredOf(entry, { source: FILE, isAuthenticated: true }));
  const seen = new Set<string>();
  const problems = members.flatMap((member, at) => {
    const problem = seen.has(member.nodeId)
      ? `${member.nodeId} is there twice`
      : whyInadmissible(member, options.reach);
    seen.add(member.nodeId);
    return problem === null ? [] : [`line ${read.lineOf(['members', at, 'nodeId'])}: ${problem}`];
  });
  if (problems.length > 0) throw new Error(problems.join('; '));
  return members;
}

export class MembersFile {
  private readonly file: WatchedText<readonly Registered[]>;
  private ticker: { cancel(): void } | null = null;
  private isProposing = false;
  /** The file and the log index at which nothing was left to do. */
  private matched: { readonly members: readonly Registered[]; readonly index: number } | null = null;
  private lastProblem = '';

  /** Throws a `ConfigError` if the file is unusable. */
  constructor(private readonly options: MembersFileOptions) {
    const { path, logger } = options;
    try {
      this.file = new WatchedText({
        path,
        read: (text) => readMembers(text, options),
        onChange: (members) => logger.info({ path, members: members.length }, 'the file of members was reloaded'),
        onFault: (reason) =>
          logger.error({ path, reason }, 'the file of members cannot be reloaded: the previous ones stay'),
      });
    } catch (error) {
      throw new ConfigError([
        `coordinator.membersFile (MUSTER_COORDINATOR_MEMBERS_FILE) cannot be used: ${path}: ${(error as Error).message}`,
      ]);
    }
  }

  start(): void {
    this.ticker = this.options.timers.every(COMPARE_MS, () => void this.compare());
  }

  close(): void {
    this.ticker?.cancel();
    this.file.close();
  }

  private async compare(): Promise<void> {
    const { cluster, timers } = this.options;
    const { isLeader, term } = cluster.leaderState();
    const [members, { index }] = [this.file.value, cluster.membership];
    if (!isLeader || this.isProposing || (this.matched?.members === members && this.matched.index === index)) return;
    const { changes, taken } = fileChanges(members, cluster.membership);
    if (changes.length === 0) {
      this.matched = { members, index };
      return this.warnOnce(taken.length === 0 ? '' : `members with an agent use these node ids: ${taken.join(', ')}`);
    }
    const base = { term, atUnixMs: timers.nowUnixMs() };
    const commands = changes
      .slice(0, COMMANDS_MAX)
      .map((change) => ({ ...change, ...base, reason: REASONS[change.kind] }));
    this.isProposing = true;
    const proposed = await cluster.propose({ kind: 'many', ...base, commands });
    this.isProposing = false;
    if (proposed.kind === 'unavailable' && proposed.code === 'refused') this.warnOnce(proposed.reason);
  }

  private warnOnce(reason: string): void {
    const { logger, path } = this.options;
    if (reason !== '' && reason !== this.lastProblem)
      logger.warn({ path, reason }, 'members of the file cannot be registered');
    this.lastProblem = reason;
  }
}
