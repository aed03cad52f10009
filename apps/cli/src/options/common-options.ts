/** The options that say which cluster a command is about, and how it prints. */
import { type Command, Option } from 'commander';
import { tokenOption } from './token-option.js';

export interface LocalFlags {
  readonly data?: string;
  readonly json?: boolean;
}

export interface ClusterFlags extends LocalFlags {
  readonly url?: string[];
  readonly tokenFile?: string;
}

export const jsonOption = (): Option => new Option('--json', 'for programs');

/** For a command about the local cluster. */
export const withLocalOptions = (command: Command): Command =>
  command.option('--data <folder>', 'folder of the cluster (default: the nearest .muster)').addOption(jsonOption());

/** For a command that asks any cluster. */
export const withClusterOptions = (command: Command): Command =>
  withLocalOptions(
    command
      .option(
        '--url <url...>',
        'gateways or coordinators to ask (default: MUSTER_URL, else the local cluster, else MUSTER_CLUSTER_COORDINATORS)',
      )
      .addOption(tokenOption()),
  );

export const clusterOptionsOf = ({ url = [], data, json, tokenFile }: ClusterFlags) => ({
  url,
  data,
  json: json === true,
  tokenFile,
});

/** For a command that connects to the coordinators as an agent does. */
export const withConnectionOptions = (command: Command): Command =>
  command
    .option(
      '--coordinator <url>',
      'may be repeated (default: MUSTER_CLUSTER_COORDINATORS, else those that MUSTER_URL names, else the local cluster)',
      (value: string, before: readonly string[] | undefined) => [...(before ?? []), value],
    )
    .option('--data <folder>', 'folder of the local cluster (default: the nearest .muster)')
    .addOption(tokenOption());
