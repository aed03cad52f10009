/** `muster raft snapshot`: saves and restores the agreed state, and inspects a snapshot or a Raft store. */
import { closeSync, openSync, readFileSync, readSync, renameSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { messageOf } from '@muster/base';
import { savedText } from '@muster/config';
import type { RaftRestoreAnswer, SavedState } from '@muster/contracts';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { type SecretOptions, secretFor, tokenFor } from '../../options/credentials.js';
import { sortedStateDigest, stateDigest } from '../logs/backup/state-digest.js';
import { type RaftOptions, send } from './raft.js';

const FORMAT: SavedState['format'] = 'muster-snapshot';
const VERSION: SavedState['v'] = 1;
/** A state may have hundreds of megabytes, and all coordinators have to take it. Milliseconds. */
const ANSWER_MS_MAX = 180_000;
/** More than a coordinator accepts in a restore (`coordinator.stateBytesMax`). Bytes. */
const STATE_BYTES_MAX = 512 * 1024 * 1024;
const SQLITE_MAGIC = 'SQLite format 3\0';

export async function runSnapshotSave(
  context: CliContext,
  options: ClusterOptions & { readonly file: string; readonly stale: boolean },
): Promise<ExitCode> {
  const saved = await fetchSnapshot(context, options);
  const { file } = options;
  if (file === '-') {
    context.terminal.print(JSON.stringify(saved));
    return EXIT.ok;
  }
  const target = resolve(context.cwd, file);
  try {
    // Write atomically: this file may one day be the only copy.
    writeFileSync(`${target}.new`, `${JSON.stringify(saved)}\n`, { mode: 0o600 });
    renameSync(`${target}.new`, target);
  } catch (error) {
    throw new CliError(EXIT.failed, `${file} cannot be written: ${messageOf(error)}`);
  }
  context.terminal.print(
    options.json
      ? JSON.stringify({ file: target, ...factsOf(saved) }, null, 2)
      : `${file} has the state of '${saved.cluster}' at index ${saved.index}: ${saved.state.members.length} members, as ${saved.savedBy} knew them.`,
  );
  return EXIT.ok;
}

export async function fetchSnapshot(
  context: CliContext,
  options: ClusterOptions & Partial<SecretOptions> & { readonly stale: boolean },
  proof = tokenFor(context, options),
): Promise<SavedState> {
  const path = `/raft/snapshot${options.stale ? '?consistency=stale' : ''}`;
  let isRefused = false;
  const askWith = (credential: string | null): Promise<unknown> =>
    askFirst(
      urlsFor(context, options).toReversed(),
      async (url, token) => {
        const answer = await getJson(`${url}${path}`, ANSWER_MS_MAX, { bytesMax: STATE_BYTES_MAX, token });
        isRefused ||= answer.status === 401 || answer.status === 403;
        return answer;
      },
      { token: tokenFor(context, options), proof: credential },
    );
  // Saving a state that holds secrets of checks requires the cluster secret. It is sent only after a refusal.
  const saved = await askWith(proof).catch((error: unknown) => {
    const secret = isRefused ? secretFor(context, { secretFile: undefined, ...options }) : null;
    if (secret === null || secret === proof) throw error;
    return askWith(secret);
  });
  if (!looksSaved(saved))
    throw new CliError(EXIT.failed, `the answer is not a snapshot: ${JSON.stringify(saved).slice(0, 200)}`);
  return saved;
}

export async function runSnapshotRestore(
  context: CliContext,
  options: RaftOptions & { readonly file: string; readonly confirm: string | undefined },
): Promise<ExitCode> {
  const snapshot = readSaved(resolve(context.cwd, options.file), options.file);
  const answer = await restoreSnapshot(context, options, snapshot);
  if (options.json) context.terminal.print(JSON.stringify(answer, null, 2));
  else
    context.terminal.print(
      `Restored at index ${answer.index}: ${answer.members} members as they were at ${when(snapshot)}. Those that run and were not among them join again by themselves.`,
    );
  return EXIT.ok;
}

export async function restoreSnapshot(
  context: CliContext,
  options: ClusterOptions & SecretOptions & { readonly confirm: string | undefined },
  snapshot: SavedState,
): Promise<RaftRestoreAnswer> {
  return (await send(
    context,
    options,
    'POST',
    '/raft/restore',
    { confirm: await confirmation(context, options.confirm, snapshot), snapshot },
    ANSWER_MS_MAX,
  )) as RaftRestoreAnswer;
}

/** The cluster name that confirms a restore, from `--confirm` or a prompt. */
async function confirmation({ ask }: CliContext, given: string | undefined, snapshot: SavedState): Promise<string> {
  if (given !== undefined) return given;
  if (ask === null)
    throw new CliError(
      EXIT.usage,
      `restoring replaces what all coordinators agree on, and there is no terminal to prompt in: pass --confirm with the name of the cluster`,
    );
  return (
    await ask(
      `This replaces the agreed state with that of '${snapshot.cluster}' at ${when(snapshot)} (${snapshot.state.members.length} members). Type the name of the cluster to confirm: `,
    )
  ).trim();
}

export async function runSnapshotInspect(
  context: CliContext,
  options: { readonly file: string; readonly json: boolean },
): Promise<ExitCode> {
  const path = resolve(context.cwd, options.file);
  if (isStore(path, options.file)) {
    const { describeStore } = await import('./raft-recover.js');
    return describeStore(context, path, options.json);
  }
  const saved = readSaved(path, options.file);
  const facts = factsOf(saved);
  if (options.json) {
    context.terminal.print(JSON.stringify(facts, null, 2));
    return EXIT.ok;
  }
  const { bold, dim } = context.terminal.colours;
  context.terminal.print(bold(`Saved state of ${saved.cluster}`));
  const lines: readonly (readonly [string, string])[] = [
    ['saved', `${when(saved)} by ${saved.savedBy}`],
    ['log', `index ${saved.index}, term ${saved.term}`],
    ['group', saved.clusterId ?? 'none yet'],
    ['state', `version ${facts.stateVersion}`],
    [
      'members',
      Object.entries(facts.statuses)
        .map(([status, count]) => `${count} ${status}`)
        .join(', ') || 'none',
    ],
    ['digest', `${saved.digest.slice(0, 16)}…, as it was saved`],
  ];
  for (const [name, value] of lines) context.terminal.print(`  ${dim(name.padEnd(9))}${value}`);
  return EXIT.ok;
}

function factsOf({ cluster, clusterId, index, term, savedAtUnixMs, savedBy, state }: SavedState) {
  const statuses: Record<string, number> = {};
  for (const { record } of state.members as { readonly record?: { readonly status?: string } }[]) {
    const status = record?.status ?? 'UNKNOWN';
    statuses[status] = (statuses[status] ?? 0) + 1;
  }
  return {
    cluster,
    clusterId,
    index,
    term,
    savedAt: new Date(savedAtUnixMs).toISOString(),
    savedBy,
    stateVersion: typeof state['stateVersion'] === 'number' ? state['stateVersion'] : 1,
    members: state.members.length,
    statuses,
  };
}

const when = ({ savedAtUnixMs }: SavedState): string =>
  new Date(savedAtUnixMs).toISOString().replace('T', ' ').slice(0, 19).concat(' UTC');

function isStore(path: string, name: string): boolean {
  const head = Buffer.alloc(SQLITE_MAGIC.length);
  try {
    const file = openSync(path, 'r');
    readSync(file, head, 0, head.length, 0);
    closeSync(file);
  } catch (error) {
    throw new CliError(EXIT.usage, `${name} cannot be read: ${messageOf(error)}`);
  }
  return head.toString('latin1') === SQLITE_MAGIC;
}

function readSaved(path: string, name: string): SavedState {
  let saved: unknown;
  try {
    saved = JSON.parse(savedText(readFileSync(path)));
  } catch (error) {
    // The parser may quote the text around the fault, and a snapshot holds the secrets of checks.
    const reason = messageOf(error).replace(/^.* is not valid JSON$/s, 'it is not valid JSON');
    throw new CliError(EXIT.usage, `${name} is not a snapshot: ${reason}`);
  }
  const { format, v } = (saved ?? {}) as { readonly format?: unknown; readonly v?: unknown };
  if (format === FORMAT && typeof v === 'number' && v > VERSION)
    throw new CliError(
      EXIT.failed,
      `${name} has format ${v}, and this release reads format ${VERSION}: use the release that saved it`,
    );
  if (!looksSaved(saved))
    throw new CliError(EXIT.usage, `${name} is not a snapshot: it is not what \`muster raft snapshot save\` writes`);
  const digest = stateDigest(saved.state);
  // Files that earlier releases have saved have only the digest that depends on the order of keys.
  if (digest === saved.digest || sortedStateDigest(saved.state) === saved.sortedDigest) return { ...saved, digest };
  const order = saved.sortedDigest === undefined ? ', or its keys were reordered' : '';
  throw new CliError(
    EXIT.failed,
    `${name} is damaged: its state is not the one that was saved at index ${saved.index}${order}. Take another copy`,
  );
}

function looksSaved(body: unknown): body is SavedState {
  if (typeof body !== 'object' || body === null) return false;
  const { format, state, digest } = body as Partial<SavedState>;
  return format === FORMAT && typeof digest === 'string' && Array.isArray(state?.members);
}
