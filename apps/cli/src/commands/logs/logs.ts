/** `muster logs`: prints the newest stored log records, oldest first, and can follow new ones. */
import type { StoredLog } from '@muster/contracts';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { type Page, PAGE_LENGTH, formatMissing } from './consumers.js';
import { LogApi } from './log-api.js';
import { logLine } from './log-line.js';
import { followTail } from './tail-stream.js';

export interface LogsFlags {
  readonly last: number;
  readonly follow?: boolean;
  readonly level?: string;
  readonly service?: string;
  readonly source?: string;
  readonly trace?: string;
  /** Each as `name=value`. */
  readonly attribute?: readonly string[];
  /** ISO 8601. */
  readonly since?: string;
  readonly until?: string;
  readonly quorum?: boolean;
}
type LogsOptions = ClusterOptions & LogsFlags & { readonly text: string };

/** The records are held in memory, because they arrive newest first. */
const LAST_MAX = 100_000;
/** Clocks that differ by less are not worth a hint. */
const AHEAD_MS_MAX = 60_000;

export async function runLogs(context: CliContext, options: LogsOptions): Promise<ExitCode> {
  const { terminal } = context;
  if (options.last > LAST_MAX)
    throw new CliError(EXIT.usage, `--last is at most ${LAST_MAX}; \`muster backup FILE\` saves all records`);
  if (options.since !== undefined && options.until !== undefined && options.since >= options.until)
    throw new CliError(EXIT.usage, '--since must be earlier than --until');
  const api = new LogApi(urlsFor(context, options), tokenFor(context, options));
  if (options.follow === true) return follow(context, api, options);
  const { ids, isComplete, hasOlder } = await showStored(context, api, options);
  if (!options.json && ids.size === 0 && !hasOlder) terminal.complain('no stored log records match');
  if (options.since !== undefined && hasOlder) terminal.complain('Older records match too; --last COUNT shows more.');
  return isComplete ? EXIT.ok : EXIT.failed;
}

/** The tail is opened before the stored records are read, so that no record falls between the two. */
async function follow(context: CliContext, api: LogApi, options: LogsOptions): Promise<ExitCode> {
  let shown: ReadonlySet<string> | undefined;
  let isLost = false;
  for await (const update of followTail(api, filterOf(options).toString(), context.stopRequested)) {
    shown ??= (await showStored(context, api, options)).ids;
    if (update.kind === 'log') {
      if (!shown.has(update.record.id)) show(context, options, update.record);
    } else if (isLost !== (update.fault !== null)) {
      isLost = !isLost;
      context.terminal.complain(isLost ? `muster: ${update.fault}; trying again …` : 'muster: connected again');
    }
  }
  return EXIT.ok;
}

async function showStored(context: CliContext, api: LogApi, options: LogsOptions) {
  const query = filterOf(options);
  if (options.quorum === true) query.set('consistency', 'quorum');
  const records: StoredLog[] = [];
  const gaps = new Set<string>();
  let hasOlder = true;
  while (hasOlder && records.length < options.last) {
    query.set('limit', String(Math.min(PAGE_LENGTH, options.last - records.length)));
    const { items, nextCursor, missing = [] } = await api.get<Page<StoredLog>>(`?${query.toString()}`);
    records.push(...items);
    for (const parts of missing) gaps.add(formatMissing(parts));
    hasOlder = nextCursor !== null;
    query.set('cursor', nextCursor ?? '');
  }
  for (const record of records.toReversed()) show(context, options, record);
  const latestUnixMs = context.nowUnixMs() + AHEAD_MS_MAX;
  if (options.follow !== true && records.some(({ time }) => Date.parse(time) > latestUnixMs))
    context.terminal.complain('Some records are dated in the future; --until now leaves them out.');
  for (const gap of gaps) context.terminal.complain(`muster: records may be missing: ${gap}`);
  return { ids: new Set(records.map(({ id }) => id)), isComplete: gaps.size === 0, hasOlder };
}

const show = ({ terminal }: CliContext, { json }: LogsOptions, record: StoredLog): void =>
  terminal.print(...(json ? [JSON.stringify(record)] : logLine(terminal.colours, record).split('\n')));

function filterOf(options: LogsOptions): URLSearchParams {
  const { level, service, source, trace: traceId, attribute = [], since: from, until: to, text } = options;
  const query = new URLSearchParams(text === '' ? {} : { q: text });
  for (const [name, value] of Object.entries({ level, service, source, traceId, from, to }))
    if (value !== undefined) query.set(name, value);
  for (const one of attribute) query.append('attribute', one);
  return query;
}
