/** `muster groups [GROUP]`: shows the progress of consumer groups, and why any are stuck. */
import type { ConsumerGroup, ConsumerGroups, GroupPartition } from '@muster/contracts';
import { kafkaProblems, plain, reasonsOf, formatNames, formatNumber, formatSeconds } from '@muster/explain';
import { upgradeGroup } from '@muster/upgrade/answers';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { type Column, layOutWithin, wrap } from '../../terminal/layout.js';

type Terminal = CliContext['terminal'];

const ANSWER_MS_MAX = 8000;
const PROGRESS: readonly Column[] = [
  { title: 'STATE' },
  { title: 'WAITING', align: 'right' },
  { title: 'BEHIND', align: 'right' },
];

export async function runGroups(
  context: CliContext,
  options: ClusterOptions & { readonly group: string | undefined },
): Promise<ExitCode> {
  const { terminal } = context;
  const { group } = options;
  const path = `/cluster/groups${group === undefined ? '' : `?group=${encodeURIComponent(group)}`}`;
  const ask = (requestPath: string): Promise<unknown> =>
    askFirst(urlsFor(context, options), (url, token) => getJson(`${url}${requestPath}`, ANSWER_MS_MAX, { token }), {
      token: tokenFor(context, options),
    });
  const answer = await ask(path).catch(async (error: unknown) => {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.failed) throw error;
    const stale = await ask(`${path}${group === undefined ? '?' : '&'}consistency=stale`).catch(() => {
      throw error;
    });
    terminal.complain('muster: there is no leader, so this is the view of one coordinator; check `muster raft status`');
    return stale;
  });
  if (!isGroups(answer)) throw new CliError(EXIT.failed, 'the response is not a list of consumer groups: check --url');
  const problems = kafkaProblems(answer).map((problem) => plain(problem));
  if (group !== undefined && answer.groups.length === 0) {
    const unknown = `no group is called '${group}': \`${sameCluster(terminal.command, 'groups', options)}\` lists them`;
    throw new CliError(EXIT.usage, [unknown, ...problems].join('\n'));
  }
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  else printGroups(terminal, answer, problems);
  return EXIT.ok;
}

function printGroups(terminal: Terminal, { kafkas, groups }: ConsumerGroups, problems: readonly string[]): void {
  const nameOf = ({ group, kafka }: ConsumerGroup): string =>
    plain(kafkas.length > 1 && kafka !== null ? `${group} (${kafka})` : group);
  if (groups.length === 0) terminal.print('No consumer group is known.');
  else
    printTable(
      terminal,
      [{ title: 'GROUP' }, ...PROGRESS, { title: 'MEMBERS' }],
      groups.map((one) => [nameOf(one), ...progressOf(terminal, one), formatNames(one.members)]),
    );
  // Most Kafkas have many abandoned groups, and their rows say all there is to say.
  const explained = groups
    .filter(({ state }) => state !== 'unowned')
    .flatMap((one) => reasonsOf(upgradeGroup(one)).map((reason) => ({ name: nameOf(one), reason })));
  for (const [reason, alike] of Map.groupBy(explained, (one) => one.reason))
    printNote(terminal, `${formatNames(alike.map(({ name }) => name))}: ${reason}`);
  for (const { partitions = [], detail } of groups)
    if (partitions.length > 0) printPartitions(terminal, partitions, detail);
  for (const problem of problems) printNote(terminal, problem);
  if (kafkas.length === 0)
    printNote(
      terminal,
      'This is what members report. For exact lag, partitions and services without an agent, set groups.kafka at the coordinators.',
    );
}

function printPartitions(terminal: Terminal, partitions: readonly GroupPartition[], printed: string): void {
  terminal.print();
  printTable(
    terminal,
    [
      { title: 'TOPIC' },
      { title: 'PARTITION', align: 'right' },
      ...PROGRESS,
      { title: 'OFFSET', align: 'right' },
      { title: 'OWNER' },
    ],
    partitions.map((one) => [
      plain(one.topic),
      String(one.partition),
      ...progressOf(terminal, one),
      String(one.offset ?? '-'),
      one.owner === null ? '-' : plain(one.owner.nodeId ?? `${one.owner.clientId} at ${one.owner.host}`),
    ]),
  );
  const unknown = partitions.filter(({ state, detail }) => state === 'unknown' && detail !== printed);
  for (const note of new Set(unknown.map(({ topic, detail }) => `${topic}: ${detail}`))) printNote(terminal, note);
}

function progressOf(
  { colours }: Terminal,
  { state, lagRecords, lagSeconds }: ConsumerGroup | GroupPartition,
): string[] {
  const label = plain(state).replace('-', ' ');
  const isBad = state === 'stuck' || state === 'overtaken';
  const isOdd = state === 'falling-behind' || state === 'going-back' || state === 'unowned';
  return [
    isBad ? colours.red(label) : isOdd ? colours.yellow(label) : label,
    lagRecords === null ? '-' : formatNumber(lagRecords),
    lagSeconds === null ? '-' : formatSeconds(lagSeconds * 1000),
  ];
}

function printTable(terminal: Terminal, columns: readonly Column[], rows: readonly string[][]): void {
  const [titles = '', ...lines] = layOutWithin(terminal.columns, columns, rows, ['OFFSET', 'WAITING']);
  for (const line of [terminal.colours.dim(titles), ...lines]) terminal.print(line);
}

function printNote(terminal: Terminal, text: string): void {
  for (const line of ['', ...wrap(plain(text), terminal.columns ?? Infinity)]) terminal.print(line);
}

export function isGroups(body: unknown): body is ConsumerGroups {
  const { kafkas, groups } = (body ?? {}) as Partial<ConsumerGroups>;
  return Array.isArray(kafkas) && Array.isArray(groups);
}
