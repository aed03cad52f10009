/** `muster databases`: the state of each database, where log records are kept in several. */
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { layOutTable } from '../../terminal/layout.js';
import { printable } from '../../terminal/printable.js';
import { LogApi } from './log-api.js';

interface Entry {
  readonly name: string;
  readonly state: string;
  readonly detail: string;
  readonly partsComplete: number;
  readonly partsFilling: number;
  readonly consumers: readonly string[];
}

const COLUMNS = ['DATABASE', 'STATE', 'PARTS', 'CONSUMERS'].map((title) => ({ title }));

export async function runDatabases(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { terminal } = context;
  const api = new LogApi(urlsFor(context, options), tokenFor(context, options));
  const { databases } = await api.get<{ readonly databases: readonly Entry[] }>('/databases');
  if (options.json) terminal.print(JSON.stringify({ databases }, null, 2));
  else if (databases.length === 0) terminal.print('One database holds all log records: database.names is not set.');
  else {
    const details = databases.flatMap(({ name, detail }) => (detail === '' ? [] : [`${name}: ${detail}`]));
    if (details.length > 0) details.unshift('');
    for (const line of [...layOutTable(COLUMNS, databases.map(rowOf)), ...details]) terminal.print(printable(line));
  }
  return databases.every(({ state }) => state === 'current') ? EXIT.ok : EXIT.unhealthy;
}

function rowOf({ name, state, partsComplete, partsFilling, consumers }: Entry): string[] {
  const parts = partsFilling === 0 ? String(partsComplete) : `${partsComplete}, and ${partsFilling} to copy`;
  return [name, state, state === 'away' ? '-' : parts, consumers.join(', ') || '-'];
}
