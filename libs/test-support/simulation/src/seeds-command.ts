/**
 * `npm run simulate -- raft|group|control|leases|sequences|harm|claims|twin [--seeds N]`: runs many seeds on one or more threads. Prints totals, and
 * violations with their seeds. Exits with 1 if an invariant is violated.
 */
import { Command, Option } from 'commander';
import { runThreads } from './threads.js';
import { wholeNumber } from './whole-number.js';

export interface SeedRun {
  readonly seed: number;
  readonly minutes: number;
  readonly members?: number;
  readonly isTraced?: boolean;
  /** Names the property that judges the run. Absent: the seed chooses it. */
  readonly property?: string;
}

export interface SeedResult {
  readonly seed: number;
  readonly hash: string;
  readonly violations: readonly string[];
  readonly rerun: string;
  /** Counters, summed over all runs. */
  readonly counts: Readonly<Record<string, number>>;
  /** The virtual time of a run that has a length of its own. */
  readonly minutes?: number;
  readonly trace?: readonly string[];
}

export interface SeedsCommand {
  readonly name: string;
  readonly description: string;
  /** The worker script, which answers each run with a result. */
  readonly entry: URL;
  /** Runs one seed on the current thread. */
  readonly simulate: (run: SeedRun) => SeedResult | Promise<SeedResult>;
  /** The default length of a run of coordinators. Absent: the seed decides the length, and there is no group. */
  readonly minutes?: number;
  readonly canTrace?: boolean;
  /** The names that `--property` takes. */
  readonly properties?: readonly string[];
  /** Returns the lines of the summary that show the counters. Absent: they are listed in one line. */
  readonly formatTotals?: (totals: Readonly<Record<string, number>>, violated: readonly SeedResult[]) => string[];
}

interface Options {
  readonly seed?: number;
  readonly seeds: number;
  readonly minutes?: number;
  readonly members?: number;
  readonly jobs: number;
  readonly trace?: boolean;
  readonly property?: string;
  readonly json?: boolean;
}

const SHOWN_MAX = 20;

function parseOptions(command: SeedsCommand, args: readonly string[]): Options {
  const { name, description, minutes, canTrace, properties } = command;
  const parser = new Command(`simulate ${name}`)
    .description(description)
    .option('--seed <n>', 'where randomness begins; drawn and printed when left out', wholeNumber(0, 2 ** 32 - 1))
    .option('--seeds <n>', 'how many seeds, counted up from the first', wholeNumber(1, 10_000_000), 1);
  if (minutes !== undefined)
    parser
      .option('--minutes <n>', 'virtual time of each run', wholeNumber(1, 10_000), minutes)
      .option('--members <n>', 'coordinators that found the group; drawn when left out', wholeNumber(1, 7));
  if (canTrace) parser.option('--trace', 'prints each run; a sequence that fails is shrunk first');
  if (properties) parser.addOption(new Option('--property <name>', 'judges every seed by it').choices(properties));
  return parser
    .option('--jobs <n>', 'runs at the same time', wholeNumber(1, 64), 1)
    .option('--json', 'machine-readable')
    .showHelpAfterError()
    .parse(args, { from: 'user' })
    .opts<Options>();
}

export async function runSeeds(command: SeedsCommand, args: readonly string[]): Promise<void> {
  const options = parseOptions(command, args);
  const { seeds, minutes = 0, members, jobs, trace: isTraced, property } = options;
  const firstSeed = options.seed ?? Math.floor(Math.random() * 2 ** 32);
  const startedAtMs = performance.now();
  const totals: Record<string, number> = {};
  const violated: SeedResult[] = [];
  let [given, ended, hours] = [0, 0, 0];
  let hash = '';
  const next = (): SeedRun | null =>
    given >= seeds
      ? null
      : {
          seed: (firstSeed + given++) >>> 0,
          minutes,
          ...(members === undefined ? {} : { members }),
          ...(isTraced && { isTraced }),
          ...(property !== undefined && { property }),
        };
  const done = (result: SeedResult): void => {
    ended += 1;
    hours += (result.minutes ?? minutes) / 60;
    ({ hash } = result);
    for (const [name, count] of Object.entries(result.counts)) totals[name] = (totals[name] ?? 0) + count;
    if (result.violations.length > 0) violated.push(result);
    if (result.violations.length > 0 && violated.length <= SHOWN_MAX && options.json !== true)
      console.log(explain(result));
    if (result.trace !== undefined && options.json !== true) console.log(result.trace.join('\n'));
    if (process.stderr.isTTY)
      process.stderr.write(`\r${ended} of ${seeds} runs, ${violated.length} with violations\u001b[K`);
  };
  if (jobs === 1) for (let run = next(); run !== null; run = next()) done(await command.simulate(run));
  else await runThreads(command.entry, jobs, next, done);
  if (process.stderr.isTTY) process.stderr.write('\r\u001b[K');
  const seconds = (performance.now() - startedAtMs) / 1000;
  const counts = (command.formatTotals ?? listTotals)(totals, violated);
  if (options.json === true)
    console.log(
      JSON.stringify(
        { firstSeed, seeds, minutes, seconds, hoursPerMinute: (hours / seconds) * 60, totals, violated },
        null,
        2,
      ),
    );
  else
    console.log(
      summary({ name: command.name, firstSeed, seeds, hours, seconds, counts, violated: violated.length, hash }),
    );
  if (violated.length > 0) process.exitCode = 1;
}

function explain({ seed, violations, rerun }: SeedResult): string {
  return ['', `PROMISE BROKEN, seed ${seed}:`, ...violations.map((line) => `  ${line}`), `Again: ${rerun}`].join('\n');
}

const listTotals = (totals: Readonly<Record<string, number>>): string[] => [
  Object.entries(totals)
    .map(([what, count]) => `${count} ${what}`)
    .join(', '),
];

interface Summary {
  readonly name: string;
  readonly firstSeed: number;
  readonly seeds: number;
  readonly hours: number;
  readonly seconds: number;
  readonly counts: readonly string[];
  readonly violated: number;
  readonly hash: string;
}

function summary({ name, firstSeed, seeds, hours, seconds, counts, violated, hash }: Summary): string {
  const lines = [
    `${name}: seeds ${firstSeed} to ${firstSeed + seeds - 1}, ${hours.toFixed(1)} simulated hours in ${seconds.toFixed(1)} s: ${((hours / seconds) * 60).toFixed(1)} hours a minute`,
    ...counts.map((line) => `  ${line}`),
    `  ${violated === 0 ? 'no promise broken' : `${violated} seeds with broken promises`}`,
  ];
  return [...lines, ...(seeds === 1 ? [`  hash ${hash}`] : [])].join('\n');
}
