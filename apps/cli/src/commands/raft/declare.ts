/** Declares the `muster raft` commands. Each is loaded only when it runs. */
import type { Command } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { jsonOption, withClusterOptions } from '../../options/common-options.js';

interface RaftFlags {
  readonly url?: string[];
  readonly data?: string;
  readonly json?: boolean;
  readonly secretFile?: string;
  readonly tokenFile?: string;
  readonly yes?: boolean;
}

const SECRET_HELP = `
Changes need the secret of the cluster (--secret-file, else MUSTER_CLUSTER_SECRET, else that of the local cluster),
or a token of an operator (--token-file, else MUSTER_TOKEN) where coordinators have tokens.`;

const optionsOf = ({ url = [], data, json, secretFile, tokenFile, yes }: RaftFlags) => ({
  url,
  data,
  json: json === true,
  secretFile,
  tokenFile,
  yes: yes === true,
});

export function declareRaft(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const raft = program
    .command('raft')
    .description('manage the coordinators: leader, members, snapshots, recovery')
    .addHelpText('after', SECRET_HELP);
  const load = () => import('./raft.js');
  withClusterOptions(raft.command('status').description('show the leader and the state of every coordinator')).action(
    async (flags: RaftFlags) => done(await (await load()).runRaftStatus(context, optionsOf(flags))),
  );
  changing(
    raft
      .command('transfer [node]')
      .description('transfer leadership, by default to the most up-to-date voter')
      .option('--to <node>', 'the new leader, as an alternative to the argument'),
  ).action(async (node: string | undefined, flags: RaftFlags & { to?: string }) =>
    done(await (await load()).runTransfer(context, { ...optionsOf(flags), to: flags.to ?? node })),
  );
  confirmed(
    raft
      .command('upgrade')
      .description('raise the state version, once all coordinators run the new release')
      .option('--dry-run', 'show which versions each coordinator supports, and change nothing'),
  ).action(async (flags: RaftFlags & { dryRun?: boolean }) => {
    const { runUpgrade } = await import('./raft-upgrade.js');
    done(await runUpgrade(context, { ...optionsOf(flags), dryRun: flags.dryRun === true }));
  });
  declarePeers(raft.command('peers').description('the members of the group'), context, done);
  declareSnapshots(raft.command('snapshot').description('save, restore or inspect the agreed state'), context, done);
  raft
    .command('recover')
    .description('after the permanent loss of a majority: start a new group from one coordinator, offline')
    .requiredOption('--data-dir <folder>', 'data folder of the coordinator (node.dataDir), which must be stopped')
    .requiredOption('--node-id <node>', 'its node id')
    .option('--dry-run', 'say what would be done, and change nothing')
    .option('--yes', 'do not ask first')
    .addOption(jsonOption())
    .action(
      async (flags: {
        readonly dataDir: string;
        readonly nodeId: string;
        readonly dryRun?: boolean;
        readonly yes?: boolean;
        readonly json?: boolean;
      }) => {
        const { runRecover } = await import('./raft-recover.js');
        done(
          await runRecover(context, {
            dataDir: flags.dataDir,
            node: flags.nodeId,
            dryRun: flags.dryRun === true,
            yes: flags.yes === true,
            json: flags.json === true,
          }),
        );
      },
    );
}

function declarePeers(peers: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const load = () => import('./raft.js');
  withClusterOptions(peers.command('list').description('members with their addresses and stores')).action(
    async (flags: RaftFlags) => done(await (await load()).runPeersList(context, optionsOf(flags))),
  );
  changing(
    peers.command('add <address>').description('add the coordinator at this address, such as http://HOST:8081'),
  ).action(async (newcomer: string, flags: RaftFlags) =>
    done(await (await load()).runPeersAdd(context, { ...optionsOf(flags), newcomer })),
  );
  confirmed(peers.command('remove <node>').description('remove a coordinator permanently')).action(
    async (node: string, flags: RaftFlags) =>
      done(await (await load()).runPeersRemove(context, { ...optionsOf(flags), node })),
  );
  confirmed(
    peers
      .command('replace <node> <address>')
      .description('replace a coordinator with the one at this address, in one step'),
  ).action(async (node: string, newcomer: string, flags: RaftFlags) =>
    done(await (await load()).runPeersReplace(context, { ...optionsOf(flags), node, newcomer })),
  );
}

function declareSnapshots(snapshot: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const load = () => import('./raft-snapshot.js');
  withClusterOptions(
    snapshot
      .command('save <file>')
      .description('write the agreed state to a file; - for standard output')
      .option('--stale', 'accept the last known state of a coordinator that has no quorum'),
  ).action(async (file: string, flags: RaftFlags & { stale?: boolean }) =>
    done(await (await load()).runSnapshotSave(context, { ...optionsOf(flags), file, stale: flags.stale === true })),
  );
  changing(
    snapshot
      .command('restore <file>')
      .description('replace the agreed state with a saved one')
      .option('--confirm <cluster>', 'name of the cluster, instead of being asked for it'),
  ).action(async (file: string, flags: RaftFlags & { confirm?: string }) =>
    done(await (await load()).runSnapshotRestore(context, { ...optionsOf(flags), file, confirm: flags.confirm })),
  );
  snapshot
    .command('inspect <file>')
    .description('describe a saved state, or the raft.sqlite of a stopped coordinator')
    .addOption(jsonOption())
    .action(async (file: string, flags: { readonly json?: boolean }) =>
      done(await (await load()).runSnapshotInspect(context, { file, json: flags.json === true })),
    );
}

const changing = (command: Command): Command =>
  withClusterOptions(command).option('--secret-file <file>', 'file with the secret of the cluster');
const confirmed = (command: Command): Command => changing(command).option('--yes', 'do not ask first');
