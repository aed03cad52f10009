/** `muster raft upgrade`: raises the state version, or names the coordinators that prevent it. */
import type { RaftUpgradeAnswer } from '@muster/contracts';
import { readRaft } from '../../cluster-client/raft-client.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { urlsFor } from '../../options/cluster-urls.js';
import { confirm, tokenFor } from '../../options/credentials.js';
import { stateVersionsOf, upgradeAdvice } from '../../terminal/state-version.js';
import { asCalledHere } from '../../terminal/terminal.js';
import { type RaftOptions, send } from './raft.js';

export async function runUpgrade(
  context: CliContext,
  options: RaftOptions & { readonly dryRun: boolean },
): Promise<ExitCode> {
  const { terminal } = context;
  const versions = stateVersionsOf(await readRaft(urlsFor(context, options), tokenFor(context, options)));
  const { stateVersion, newest } = versions;
  const isNewest = stateVersion === newest;
  if (options.dryRun || isNewest) {
    if (options.json)
      terminal.print(JSON.stringify(options.dryRun ? versions : { from: newest, stateVersion }, null, 2));
    else
      terminal.print(
        `The agreed state has version ${stateVersion}${isNewest ? ', the newest that any coordinator reads. A later one needs a newer release on all coordinators' : `; ${asCalledHere(upgradeAdvice(versions) ?? '', terminal.command)}`}.`,
      );
    return EXIT.ok;
  }
  await confirm(
    context,
    options,
    `Raise the agreed state from version ${stateVersion} to ${newest}? Releases that do not read version ${newest} cannot join the group from then on: to go back, you will need a state that was saved before.`,
    `the agreed state stays at version ${stateVersion}`,
  );
  const answer = (await send(context, options, 'POST', '/raft/upgrade', { to: newest })) as RaftUpgradeAnswer;
  terminal.print(
    options.json
      ? JSON.stringify(answer, null, 2)
      : `The agreed state has version ${answer.stateVersion}; it had version ${answer.from}.`,
  );
  return EXIT.ok;
}
