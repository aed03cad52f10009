/** `muster leases`: who holds which lease, and why the last holder lost it. */
import type { ClusterLeases, LeaseView } from '@muster/contracts';
import { formatDuration, formatLeaseHolder, STALE_LEASES } from '@muster/explain';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { requirePossible } from '../../options/possible-names.js';
import { type Column, layOutTable, wrap } from '../../terminal/layout.js';
import { printable, shortened } from '../../terminal/printable.js';

const ANSWER_MS_MAX = 8000;
const COLUMNS: readonly Column[] = [
  { title: 'SERVICE' },
  { title: 'LEASE' },
  { title: 'HOLDER' },
  { title: 'TOKEN' },
  { title: 'AGE', align: 'right' },
  { title: 'LAST HOLDER' },
];

export async function runLeases(
  context: CliContext,
  options: ClusterOptions & { readonly service: string | undefined },
): Promise<ExitCode> {
  const { terminal } = context;
  const { service } = options;
  if (service !== undefined) requirePossible('service', [service]);
  const path = `/cluster/leases${service === undefined ? '' : `?service=${encodeURIComponent(service)}`}`;
  const read = await askFirst(
    urlsFor(context, options),
    (url, token) => getJson(url + path, ANSWER_MS_MAX, { token }),
    {
      token: tokenFor(context, options),
    },
  );
  if (!Array.isArray((read as Partial<ClusterLeases> | null)?.leases))
    throw new CliError(EXIT.failed, 'the response is not a list of leases: check --url');
  const { leases, hindrance, hasQuorum } = read as ClusterLeases;
  if (options.json) {
    terminal.print(JSON.stringify(read, null, 2));
    return EXIT.ok;
  }
  const rows = leases.map((lease) => rowOf(lease, context.nowUnixMs()));
  if (rows.length > 0) terminal.print(...layOutTable(COLUMNS, rows));
  else terminal.print(`No lease is known${service === undefined ? '' : ` for the service ${printable(service)}`}.`);
  const notes = [
    ...(hasQuorum ? [] : [STALE_LEASES]),
    ...(hindrance === null ? [] : [`No lease is granted: ${hindrance}.`]),
  ];
  for (const note of notes) terminal.print('', ...wrap(note, terminal.columns ?? Infinity));
  return EXIT.ok;
}

function rowOf({ service, name, holder, last }: LeaseView, nowUnixMs: number): string[] {
  return [
    service,
    shortened(name),
    formatLeaseHolder(holder),
    String(holder?.token ?? ''),
    holder === null ? '' : formatDuration(holder.ageMs),
    last === null ? '' : `${last.reason} ${formatDuration(Math.max(0, nowUnixMs - last.endedAtUnixMs))} ago`,
  ];
}
