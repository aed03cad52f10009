/** Groups the commands in `muster --help` by what one wants to do. */
import { type Command, Help } from 'commander';

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Set up Muster:': ['server', 'init', 'user', 'token', 'notify', 'zone', 'completion'],
  'Run your programs:': ['run', 'lease', 'leases'],
  'Find out what is wrong:': ['problems', 'why', 'doctor', 'status', 'services', 'members', 'groups', 'routes'],
  'Follow changes, or look back:': ['watch', 'wait', 'events', 'history', 'logs', 'replay'],
  'Silence or close a problem:': ['ack', 'expect', 'maintenance', 'mute', 'unmute', 'silences', 'unsilence', 'resolve'],
  'Act on members:': ['drain', 'cordon', 'uncordon', 'evict', 'forget', 'adopt'],
  'Maintain Muster and its data:': ['rollout', 'raft', 'backup', 'restore', 'databases', 'dlq', 'erase-texts'],
  'Try a cluster on this machine:': ['up', 'ps', 'kill', 'stop', 'start', 'down'],
  'Run peers, without a cluster:': ['peer', 'peers'],
};

/** Lists the commands in the order of `GROUPS`, and without their arguments, which leaves room for descriptions. */
export function groupHelp(program: Command): void {
  const groups = Object.entries(GROUPS);
  const order = [...Object.values(GROUPS).flat(), 'help'];
  for (const command of program.commands)
    command.helpGroup(groups.find(([, names]) => names.includes(command.name()))?.[0] ?? '');
  program.commandsGroup('Get help:').helpCommand('help [command]', 'show the arguments and options of a command');
  const usual = new Help();
  program.configureHelp({
    subcommandTerm: (command) => [command.name(), ...command.aliases()].join('|'),
    visibleCommands: (parent) =>
      usual.visibleCommands(parent).toSorted((a, b) => order.indexOf(a.name()) - order.indexOf(b.name())),
    // Commander would order the groups by their first declared command.
    groupItems: (_declared, visible, groupOf) => usual.groupItems(visible, visible, groupOf),
  });
}
