/** Declares the `muster token` commands. Each is loaded only when it runs. */
import { type Command, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { duration } from '../../options/duration-option.js';
import type { TokenFlags } from './token-flags.js';

const DAY_MS = 86_400_000;

const HELP = `
Run these on the machine of a \`muster server\`. They need no restart, and reach all servers of a group.
A token is printed alone on standard output, so MUSTER_TOKEN=$(muster token show agent) works.
With access.rolesFile, as under compose and the Helm chart, edit that file instead: docs/operating/security.md.`;

const words = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  ...text.split(/[\s,]+/).filter((word) => word !== ''),
];

export function declareToken(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const token = program
    .command('token')
    .description("make, replace and revoke a server's tokens")
    .addHelpText('after', HELP);
  const load = () => import('./token.js');
  const command = (name: string, description: string): Command =>
    token
      .command(name)
      .description(description)
      .option(
        '--data <folder>',
        'folder of the server (default: the nearest .muster, else that of the running server)',
      );
  command('add <name>', 'make a token for the service of that name, or with --role for another program')
    .option(
      '--role <roles>',
      'agent (default), viewer, metrics, writer, operator or gateway; several with commas',
      words,
    )
    .option('--service <names>', 'the services that an agent may be (default: the name)', words)
    .action(async (name: string, flags: TokenFlags) => done(await (await load()).runTokenAdd(context, name, flags)));
  command('list', 'the accepted tokens, and the members that use them')
    .option('--json', 'for programs')
    .action(async (flags: TokenFlags) => done(await (await load()).runTokenList(context, flags)));
  command('show <name>', 'print a token: agent, viewer, metrics, operator, or one that you added').action(
    async (name: string, flags: TokenFlags) => done(await (await load()).runTokenShow(context, name, flags)),
  );
  command('replace <name>', 'make a new token with the same rights, and accept the old one for a while')
    .addOption(new Option('--grace <time>', 'how long both work').argParser(duration).default(DAY_MS, '1d'))
    .action(async (name: string, flags: TokenFlags) =>
      done(await (await load()).runTokenReplace(context, name, flags)),
    );
  command('revoke <name>', 'refuse a token from now on, and for good; also takes its id, or the token itself')
    .option('--yes', 'do not ask for confirmation')
    .action(async (name: string, flags: TokenFlags) => done(await (await load()).runTokenRevoke(context, name, flags)));
}
