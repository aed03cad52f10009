/**
 * `muster restore`: brings a backup into a running cluster. The file and the consumers are checked before anything
 * changes. Records are only added, so a restore can be repeated; the positions move last.
 */
import type { BackupHead, Imported, RaftRestoreAnswer, RestoreTarget, SavedState } from '@muster/contracts';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { secretFor } from '../../options/credentials.js';
import { printable } from '../../terminal/printable.js';
import { fetchSnapshot, restoreSnapshot } from '../raft/raft-snapshot.js';
import { type BackupFlags, type BackupOptions, pathOf } from './backup.js';
import { type Contents, type Kind, readBackup } from './backup/backup-file.js';
import { type ConsumerLink, greetConsumers } from './backup/consumer-link.js';
import {
  contentsJson,
  contentsLines,
  indentedRows,
  NAME_OF,
  formatCount,
  formatSavedAt,
} from './backup/contents-view.js';
import { historyPieces } from './backup/history-pieces.js';
import { mergedState } from './backup/merged-state.js';

export interface RestoreFlags extends BackupFlags {
  readonly check?: boolean;
  readonly sameBus?: boolean;
  readonly confirm: string | undefined;
  readonly secretFile: string | undefined;
}
type RestoreOptions = BackupOptions & RestoreFlags;

type Tally = Record<keyof Imported, number>;
/** One database, with what it has done so far. */
interface Target extends Readonly<Record<Kind, Tally>> {
  readonly name: string | null;
  readonly link: ConsumerLink;
}

const KINDS = ['logs', 'events'] as const;

export async function runRestore(context: CliContext, options: RestoreOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { file, only, json } = options;
  terminal.progress(`checking ${file} …`);
  const contents = await readBackup(pathOf(context, options));
  if (!json) terminal.print(`${file} is intact, saved ${formatSavedAt(contents)}`, ...contentsLines(contents));
  if (options.check === true) {
    if (json) terminal.print(JSON.stringify(contentsJson(contents), null, 2));
    return EXIT.ok;
  }
  if (only !== undefined && contents.head[only] === null)
    throw new CliError(EXIT.usage, `${file} was saved without the ${only}`);
  const state = only === 'database' ? null : contents.head.coordinators;
  const head = only === 'coordinators' ? null : contents.head.database;
  const targets = head === null ? [] : await targetsOf(context, options);
  const coordinators = state === null ? null : await restoreState(context, options, state);
  if (head !== null) await restoreDatabase(context, options, { contents, head, targets }).catch(explainPartial);
  const databases = targets.map(({ name, logs, events }) => ({ name, logs, events }));
  const rows =
    coordinators === null ? [] : [['coordinators', `${coordinators.members} members, at index ${coordinators.index}`]];
  terminal.print(
    ...(json
      ? [JSON.stringify({ coordinators, databases }, null, 2)]
      : ['Restored', ...indentedRows([...rows, ...targets.flatMap(rowsOf)])]),
  );
  return targets.some(({ logs, events }) => logs.rejected + events.rejected > 0) ? EXIT.failed : EXIT.ok;
}

/** Asks for confirmation first, so that the current state is fresh when it is merged. */
async function restoreState(
  context: CliContext,
  options: RestoreOptions,
  saved: SavedState,
): Promise<RaftRestoreAnswer> {
  const confirm =
    options.confirm ??
    (await context.ask?.(
      'This brings back the saved members, cordons and rules. Type the name of the cluster to confirm: ',
    ));
  if (confirm === undefined)
    throw new CliError(EXIT.usage, 'there is no terminal to prompt in: pass --confirm with the name of the cluster');
  const current = await fetchSnapshot(context, { ...options, stale: false }, secretFor(context, options));
  return restoreSnapshot(context, { ...options, confirm: confirm.trim() }, mergedState(saved, current));
}

/** One consumer of each database. A database that is left out would claim to be complete without the records. */
async function targetsOf(context: CliContext, options: RestoreOptions): Promise<Target[]> {
  const { greeted, faults } = await greetConsumers<RestoreTarget>(context, options, '/restore');
  const names = new Set(greeted.flatMap(({ answer }) => [...answer.databases, answer.database]));
  const tally = (): Tally => ({ stored: 0, duplicates: 0, rejected: 0 });
  return [...names].map((name) => {
    const link = greeted.find(({ answer }) => answer.database === name)?.link;
    if (link !== undefined) return { name, link, logs: tally(), events: tally() };
    throw new CliError(
      EXIT.failed,
      [`a restore needs every database, and no consumer of "${name}" is available.`, ...faults].join('\n'),
    );
  });
}

async function restoreDatabase(
  context: CliContext,
  options: RestoreOptions,
  { contents, head, targets }: { contents: Contents; head: BackupHead; targets: readonly Target[] },
): Promise<void> {
  const { terminal } = context;
  for (const { link } of targets)
    for (const piece of historyPieces(head.history)) await link.post('/restore/history', piece);
  const sent = { events: 0, logs: 0 };
  await readBackup(pathOf(context, options), async ({ kind, items }) => {
    await Promise.all(
      targets.map(async ({ link, [kind]: tally }) => {
        const { stored, duplicates, rejected } = await link.post<Imported>(`/restore/${kind}`, { items });
        if (tally.rejected === 0 && rejected[0] !== undefined)
          terminal.complain(`muster: rejected: ${printable(rejected[0])}`);
        tally.stored += stored;
        tally.duplicates += duplicates;
        tally.rejected += rejected.length;
      }),
    );
    sent[kind] += items.length;
    terminal.progress(`restoring ${NAME_OF[kind]}: ${formatCount(sent[kind])} of ${formatCount(contents[kind])}`);
  });
  if (options.sameBus === true) for (const { link } of targets) await link.post('/restore/positions', head.positions);
}

function explainPartial(error: unknown): never {
  if (!(error instanceof CliError)) throw error;
  throw new CliError(
    error.exitCode,
    `${error.message}\nThe database is not fully restored. Repeat the command with --only database; nothing is stored twice.`,
  );
}

function rowsOf(target: Target): string[][] {
  return KINDS.map((kind) => {
    const { stored, duplicates, rejected } = target[kind];
    const others = Object.entries({ 'already there': duplicates, rejected })
      .filter(([, count]) => count > 0)
      .map(([what, count]) => `${formatCount(count)} ${what}`);
    return [
      NAME_OF[kind] + (target.name === null ? '' : ` in ${target.name}`),
      [`${formatCount(stored)} added`, ...others].join(', '),
    ];
  });
}
