/**
 * This file lists every command that advice may contain. Each one is run on a real server by a test, and none changes
 * anything until the reader has filled in a placeholder such as `PID`.
 */
import { asCommand } from '@muster/explain';

/** A name in braces stands for one shell word that comes from a member. */
export const COMMANDS = {
  'kafka-topic': 'kafka-topics.sh --bootstrap-server {place} --describe --topic {topic}',
  'kafka-leaderless': 'kafka-topics.sh --bootstrap-server {place} --describe --topic {topic} --unavailable-partitions',
  'kafka-acls': 'kafka-acls.sh --bootstrap-server {place} --list --topic {topic} --resource-pattern-type match',
  'dns-pods': 'kubectl -n kube-system get pods -l k8s-app=kube-dns',
  'dns-lookup': 'getent hosts -- {host}',
} as const;

export type CommandName = keyof typeof COMMANDS;

type WordsOf<Template> = Template extends `${string}{${infer Word}}${infer Rest}` ? Word | WordsOf<Rest> : never;

export interface TopicAtBroker {
  /** The place is the `HOST:PORT` of a broker. */
  readonly place: string;
  readonly topic: string;
}

const HOLE = /\{(\w+)\}/g;
const BARE_WORD = /^[\w.:,/-]+$/;
/** No host, address or topic contains such a character. */
const FOREIGN_CHARACTER = /[^\w.:,/[\]-]/gu;

/** Returns a command with its words filled in, marked for use in advice. */
export function formatCommand<Name extends CommandName>(
  name: Name,
  words?: Readonly<Record<WordsOf<(typeof COMMANDS)[Name]>, string>>,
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

/** Makes one shell word of a member's text. Foreign characters become `?`, so that no text can end the command. */
const quoteWord = (text: string): string => (BARE_WORD.test(text) ? text : `'${text.replace(FOREIGN_CHARACTER, '?')}'`);
