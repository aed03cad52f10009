/** Declares the `muster user` commands. Each is loaded only when it runs. */
import { type Command, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';

interface UserFlags {
  readonly file?: string;
  readonly data?: string;
  readonly json?: boolean;
  readonly role: 'viewer' | 'operator';
  readonly apiKey?: boolean;
  readonly generate?: boolean;
  readonly passwordTo?: string;
  readonly ifNone?: boolean;
}

const HELP = `
The file of users is --file, else MUSTER_ACCOUNTS_USERS_FILE, else "users" in MUSTER_NODE_DATA_DIR or in the folder of
the local cluster. A password is typed without echo, or piped in: it is never an argument, which others could read.`;

export function declareUser(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const user = program
    .command('user')
    .description('manage the users who may sign in at the gateways')
    .addHelpText('after', HELP);
  const load = () => import('./user.js');
  const command = (name: string, description: string): Command =>
    user
      .command(name)
      .description(description)
      .option('--file <file>', 'file of users')
      .addOption(new Option('--data <folder>', 'folder of the cluster (default: the nearest .muster)'));
  const withPassword = (made: Command): Command =>
    made
      .option('--generate', 'generate a password and show it')
      .option('--password-to <file>', 'generate a password and write it to a file that only its owner can read');
  withPassword(command('add <name>', 'add a user'))
    .addOption(
      new Option('--role <role>', 'a viewer can read; an operator can also change members')
        .choices(['viewer', 'operator'])
        .default('viewer'),
    )
    .option('--api-key', 'create an API key for a program, instead of a password')
    .option('--if-none', 'add the user only if there are no users yet')
    .action(async (name: string, flags: UserFlags) =>
      done(await (await load()).runUserAdd(context, { ...flags, name })),
    );
  command('list', 'who is there')
    .addOption(new Option('--json', 'for programs'))
    .action(async (flags: UserFlags) =>
      done(await (await load()).runUserList(context, { ...flags, json: flags.json === true })),
    );
  command('remove <name>', 'remove a user and end their sessions').action(async (name: string, flags: UserFlags) =>
    done(await (await load()).runUserRemove(context, { ...flags, name })),
  );
  withPassword(command('password <name>', 'set a new password for a user and end their sessions')).action(
    async (name: string, flags: UserFlags) => done(await (await load()).runUserPassword(context, { ...flags, name })),
  );
}
