/** Declares `muster events`, `history`, `doctor`, `groups` and `wait`. Each is loaded only when it runs. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { monthOf, timeOf } from '../../options/time-option.js';
import { atLeast } from '../../options/value-parsers.js';
import type { HistoryFlags } from './history.js';

interface EventsFlags extends ClusterFlags {
  readonly node?: string[];
  readonly service?: string[];
  readonly zone?: string[];
  readonly state?: string[];
  readonly last: number;
  readonly follow?: boolean;
}
interface WaitFlags extends ClusterFlags {
  readonly service?: string[];
  readonly count?: number;
  readonly within: number;
}

const STATES = ['JOINING', 'HEALTHY', 'DEGRADED', 'SUSPECT', 'DOWN', 'LEAVING', 'LEFT'];

export function declareObserving(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  withClusterOptions(
    program
      .command('events')
      .description('show recent membership events')
      .option('--follow', 'keep printing new events, until Ctrl-C')
      .option('--last <count>', 'how many', atLeast(0), 20)
      .option('--node <node...>', 'of these members')
      .option('--service <service...>', 'only members of these services')
      .option('--zone <zone...>', 'in these zones')
      .addOption(new Option('--state <state...>', 'only changes to these').choices(STATES).argParser(state)),
  ).action(async ({ node = [], service = [], zone = [], state: states = [], last, follow, ...flags }: EventsFlags) => {
    const { runEvents } = await import('./events.js');
    const filter = { nodes: node, services: service, zones: zone, states };
    done(await runEvents(context, { ...clusterOptionsOf(flags), filter, last, follow: follow === true }));
  });
  declareHistory(program, context, done);
  withClusterOptions(
    program
      .command('doctor')
      .description('diagnose the cluster and suggest remedies; exit code 4 if there is a problem')
      .argument('[service]', 'explain why this service did not appear'),
  ).action(async (service: string | undefined, flags: ClusterFlags) =>
    done(await (await import('./doctor.js')).runDoctor(context, clusterOptionsOf(flags), service)),
  );
  withClusterOptions(
    program
      .command('groups')
      .description('the progress of consumer groups, and which are stuck')
      .argument('[group]', 'show the partitions of this one'),
  ).action(async (group: string | undefined, flags: ClusterFlags) =>
    done(await (await import('./groups.js')).runGroups(context, { ...clusterOptionsOf(flags), group })),
  );
  withClusterOptions(
    program
      .command('wait')
      .description('wait until the cluster is healthy; exit code 4 on timeout')
      .addOption(new Option('--for <what>', 'what to wait for').choices(['healthy']).default('healthy'))
      .option('--service <service...>', 'check members of these services only')
      .option('--count <count>', 'this many HEALTHY members (of each --service) are enough (default: all)', atLeast(1))
      .option('--within <time>', 'how long to wait, such as 90s or 5m', duration, 120_000),
  ).action(async ({ service = [], count, within, ...flags }: WaitFlags) => {
    const { runWait } = await import('./wait.js');
    done(await runWait(context, { ...clusterOptionsOf(flags), services: service, count, withinMs: within }));
  });
}

function declareHistory(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const time = (text: string) => timeOf(text, context.nowUnixMs());
  const month = (text: string) => monthOf(text, context.nowUnixMs());
  withClusterOptions(
    program
      .command('history')
      .description('show availability and outages, or who was up at a time')
      .argument('[name]', 'a service or a member (default: all services)')
      .option('--since <time>', 'such as 30d, 03:12 or "2026-11-03 03:12" (default: 24 hours before --until)', time)
      .option('--until <time>', 'the end of the period (default: now)', time)
      .addOption(
        new Option('--month <month>', 'a calendar month: 2026-11, or last')
          .argParser(month)
          .conflicts(['since', 'until']),
      )
      .addOption(
        new Option('--at <time>', 'list the members at this moment')
          .argParser(time)
          .conflicts(['since', 'until', 'month']),
      )
      .option('--member', 'the name is that of a member, even if a service has it too')
      .option('--last <count>', 'rows in each list', atLeast(1), 20),
  ).action(async (name: string | undefined, flags: ClusterFlags & HistoryFlags) => {
    const { runHistory } = await import('./history.js');
    done(await runHistory(context, { ...flags, ...clusterOptionsOf(flags), name }));
  });
}

function state(text: string, before: string[] = []): string[] {
  const one = text.trim().toUpperCase();
  if (STATES.includes(one)) return [...before, one];
  throw new InvalidArgumentError(`There are ${STATES.join(', ')}.`);
}
