/** This file lists every command that advice may contain. A test runs each one on a real server. */
import { asCommand } from '@muster/explain';
import { stripPort } from '@muster/reports';

const SHOW_CERTIFICATE = 'openssl x509 -noout -dates -issuer -ext subjectAltName';

/**
 * A name in braces stands for one shell word. No command contains `@`, `&`, `<`, `>`, `*` or a backslash, because some
 * chats escape or swallow these.
 */
export const COMMANDS = {
  // The state of another role's session is NULL for an ordinary login, so `state != 'idle'` would drop the holder.
  'postgres-sessions':
    "SELECT pid, pg_blocking_pids(pid) AS blocked_by, usename, application_name, state, now() - xact_start AS age, left(query, 80) AS query FROM pg_stat_activity WHERE state IS DISTINCT FROM 'idle' AND datname IS NOT NULL ORDER BY xact_start;",
  'postgres-read-only': "SELECT pg_is_in_recovery(), current_setting('default_transaction_read_only');",
  'mysql-sessions':
    'SELECT id, user, time, state, trx_started, left(info, 80) AS query FROM information_schema.processlist LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id ORDER BY trx_started IS NULL, trx_wait_started IS NOT NULL, trx_started, time DESC;',
  'mysql-read-only': "SHOW GLOBAL VARIABLES LIKE '%read_only';",
  'mongodb-operations': 'db.currentOp({ active: true, secs_running: { $gt: 3 } })',
  'redis-slow-log': 'SLOWLOG GET',
  'redis-replication': 'INFO replication',
  'redis-memory': 'INFO memory',
  'redis-persistence': 'INFO persistence',
  'redis-big-keys': 'redis-cli -h {host} -p {port} --bigkeys',
  // Without -servername, openssl sends no name for a host without a dot, and may get another certificate.
  certificate: `echo | openssl s_client -connect {place} -servername {host} | ${SHOW_CERTIFICATE}`,
  'certificate-starttls': `echo | openssl s_client -connect {place} -servername {host} -starttls {protocol} | ${SHOW_CERTIFICATE}`,
  'kafka-topic': 'kafka-topics.sh --bootstrap-server {place} --describe --topic {topic}',
  'kafka-leaderless': 'kafka-topics.sh --bootstrap-server {place} --describe --topic {topic} --unavailable-partitions',
  'kafka-acls': 'kafka-acls.sh --bootstrap-server {place} --list --topic {topic} --resource-pattern-type match',
  'dns-pods': 'kubectl -n kube-system get pods -l k8s-app=kube-dns',
  'dns-lookup': 'getent hosts -- {host}',
  'muster-why': 'muster why {nodeId}',
  'muster-adopt': 'muster adopt {nodeId}',
  'muster-forget': 'muster forget {nodeId}',
  'muster-resolve': 'muster resolve {key}',
  'muster-remove-peer': 'muster raft peers remove {nodeId}',
} as const;

export type CommandName = keyof typeof COMMANDS;

/** These commands change the cluster, and all others only read. */
const CHANGING_COMMANDS: ReadonlySet<CommandName | undefined> = new Set([
  'muster-adopt',
  'muster-forget',
  'muster-resolve',
  'muster-remove-peer',
] as const);

/** Lists the names in braces. The braces of MongoDB's objects are followed by a space. */
type WordsOf<Template> = Template extends `${string}{${infer Word}}${infer Rest}`
  ? Exclude<Word, ` ${string}`> | WordsOf<Rest>
  : never;

export interface TopicAtBroker {
  /** The place is the `HOST:PORT` of a broker. */
  readonly place: string;
  readonly topic: string;
}

const HOLE = /\{(\w+)\}/g;
const BARE_WORD = /^[\w.:,/-]+$/;
/** No host, address or topic contains such a character. */
const FOREIGN_CHARACTER = /[^\w.:,/[\]-]/gu;
const QUOTED_WORD_SOURCE = String.raw`(?:[\w.:,/-]+|'[\w.:,/[\]?-]*')`;
const COMMAND_OR_BACKTICK = new RegExp(`\`(?:${Object.values(COMMANDS).map(buildPatternSource).join('|')})\`|\``, 'g');

/** Returns the host of a `HOST:PORT` as programs take it by itself, which is without the brackets of an IPv6 address. */
export const extractHost = (place: string): string => stripPort(place).replace(/^\[(.*)\]$/, '$1');

/** Returns a command with its words filled in, marked for use in advice. */
export function formatCommand<Name extends CommandName>(
  name: Name,
  ...[words]: [WordsOf<(typeof COMMANDS)[Name]>] extends [never]
    ? []
    : [Readonly<Record<WordsOf<(typeof COMMANDS)[Name]>, string>>]
): string {
  const values: Readonly<Record<string, string | undefined>> = words ?? {};
  return asCommand(COMMANDS[name].replace(HOLE, (_, word: string) => quoteWord(values[word] ?? '')));
}

/** The command lists the partitions of a topic with their leaders, replicas and in-sync replicas. */
export const formatDescribeTopicCommand = (words: TopicAtBroker): string => formatCommand('kafka-topic', words);

/** The command lists only those partitions of a topic that have no leader. */
export const formatLeaderlessCommand = (words: TopicAtBroker): string => formatCommand('kafka-leaderless', words);

/** The command lists the ACLs that apply to a topic. It needs the right Describe on the cluster. */
export const formatTopicAclsCommand = (words: TopicAtBroker): string => formatCommand('kafka-acls', words);

/** The command lists the DNS pods of Kubernetes. It needs the right to list pods in kube-system. */
export const formatDnsPodsCommand = (): string => formatCommand('dns-pods');

/** The command looks a host up as Node does, by way of the C library. */
export const formatLookupCommand = (host: string): string => formatCommand('dns-lookup', { host });

export const formatWhyCommand = (nodeId: string): string => formatCommand('muster-why', { nodeId });

export const formatResolveCommand = (key: string): string => formatCommand('muster-resolve', { key });
export const formatAdoptCommand = (nodeId: string): string => formatCommand('muster-adopt', { nodeId });
export const formatForgetCommand = (nodeId: string): string => formatCommand('muster-forget', { nodeId });

export const formatRemovePeerCommand = (nodeId = 'NAME'): string => formatCommand('muster-remove-peer', { nodeId });

/**
 * Turns every backtick into an apostrophe, unless it encloses a command of this file. Advice quotes versions, routes
 * and other texts of members, whose backticks would otherwise make a command that readers are invited to run.
 * A command that changes something counts only at the very end, where no text of a member stands, because a sentence
 * that quotes one ends with a full stop.
 */
export const keepKnownCommands = (advice: string): string =>
  advice.replace(COMMAND_OR_BACKTICK, (match, index: number) => {
    const isMisplaced =
      index + match.length < advice.length && CHANGING_COMMANDS.has(findCommandName(match.slice(1, -1)));
    return match === '`' || isMisplaced ? match.replaceAll('`', "'") : match;
  });

/** Returns the name of a command that is given without its backticks, or undefined if this file does not list it. */
export const findCommandName = (command: string): CommandName | undefined =>
  (Object.keys(COMMANDS) as CommandName[]).find((name) =>
    new RegExp(`^${buildPatternSource(COMMANDS[name])}$`).test(command),
  );

/** Returns the source of a regular expression that matches a command with any words filled in. */
function buildPatternSource(template: string): string {
  const pieces = template.split(HOLE);
  return pieces
    .map((piece, index) => (index % 2 === 1 ? QUOTED_WORD_SOURCE : piece.replace(/[^\w ]/g, String.raw`\$&`)))
    .join('');
}

/** Makes one shell word of a member's text. Foreign characters become `?`, so that no text can end the command. */
const quoteWord = (text: string): string => (BARE_WORD.test(text) ? text : `'${text.replace(FOREIGN_CHARACTER, '?')}'`);
