/**
 * What the agent, Sentry and dd-trace add to the CPU time of a program. All variants run at the same time and get the
 * same work in short turns, so the machine's noise meets all. Only a process's own turns count, because the time between
 * them depends on the other variants and on the machine. What it costs to wait is measured apart.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, TestProcess, until } from '@muster/testing';
import { machineConditions, packageVersion } from '../conditions.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { PRELOAD } from '../corpus/deploy/instance.js';
import { built } from '../intake.js';
import { cpuSecondsOf, memoryOf, threadsOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spreadWithInterval } from '../report.js';
import { ADDED, BARE_CPU, IDLE, MEMORY, SHARE, START, type VariantName } from './agent-figures.js';
import { type Load, ORDERS, type Program } from './agent-loads.js';
import { type Stage, startStage } from './agent-stage.js';

export interface AgentCostOptions {
  readonly rounds: number;
  /** The commit of a past release, whose agent then runs in place of Sentry and dd-trace. */
  readonly release?: string | undefined;
  /** The files of the programs to run. Default: all. */
  readonly only?: readonly string[] | undefined;
}

type Variant = readonly [name: VariantName, nodeOptions: string];

interface Setting {
  readonly cwd: string;
  readonly stage: Stage;
  readonly rounds: number;
  readonly variants: readonly Variant[];
}

interface Running {
  readonly name: VariantName;
  readonly port: number;
  readonly pid: number;
  readonly startCpuMicros: number;
}

const APPLICATION = { name: 'observed', source: 'benchmarks/applications/observed', env: {} };
/** Each is compared with the first. The second shows the noise. */
const OWN_VARIANTS: readonly Variant[] = [
  ['bare', ''],
  ['bare again', ''],
  ['Muster', PRELOAD],
];
const PEERS: readonly Variant[] = [
  ['Sentry', '--import ./sentry.mjs'],
  ['dd-trace', '--require dd-trace/init'],
];
/** V8 sizes the young generation by the recent load, which moves the memory by more than we measure. */
const FIXED_HEAP = '--max-semi-space-size=16';
/** Each variant comes first equally often. */
const countTurns = (variants: readonly unknown[]): number => 2 * variants.length;
const IDLE_SECONDS = 10;
const WAIT_MS_MAX = 120_000;

export const agentCost = ({ rounds, release, only }: AgentCostOptions): Promise<BenchReport> =>
  withInstalled(APPLICATION, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const variants = [...OWN_VARIANTS, ...(release === undefined ? PEERS : [unpackPastAgent(release, folder)])];
    const stage = await startStage(cleanup);
    const results: BenchResult[] = [];
    for (const program of stage.programs.filter(({ file }) => only?.includes(file) ?? true))
      results.push(...(await measureProgram(program, { cwd: folder, stage, rounds, variants })));
    const versionOf = (name: string): string => packageVersion(name, join(folder, 'package.json'));
    const versions: BenchReport['conditions'] =
      release !== undefined
        ? { 'past Muster': release }
        : { Sentry: versionOf('@sentry/node'), 'dd-trace': versionOf('dd-trace') };
    return { bench: 'agent-cost', conditions: { ...machineConditions(), ...versions }, results };
  });

function unpackPastAgent(release: string, folder: string): Variant {
  const past = join(folder, 'past');
  execFileSync(process.execPath, [join('tools', 'run.cjs'), '--pack', past], { cwd: built(release) });
  execFileSync('sh', ['-c', 'tar -xzf muster-agent-*.tgz'], { cwd: past });
  return ['past Muster', '--require ./past/package/register.cjs'];
}

const isAgent = (name: VariantName): boolean => name === 'Muster' || name === 'past Muster';

async function measureProgram(program: Program, setting: Setting): Promise<BenchResult[]> {
  const { cwd, stage, rounds, variants } = setting;
  await using cleanup = new AsyncDisposableStack();
  const all: Running[] = [];
  for (const [name, options] of variants) {
    const port = await freePort();
    await program.prepare?.(port);
    const env = {
      ...stage.variables,
      ...(program.isTracedBySentry && { SENTRY_TRACES_SAMPLE_RATE: '1' }),
      PORT: String(port),
      NODE_OPTIONS: `${FIXED_HEAP} ${options}`,
    };
    const child = cleanup.adopt(new TestProcess(process.execPath, [program.file], { cwd, env }), (own) => own.stop());
    const isReady = async (): Promise<boolean> => {
      if (child.hasEnded) throw new Error(`${program.file} as '${name}' has ended with ${child.report()}`);
      return (!isAgent(name) || child.output.includes(' joined ')) && (await answers(port));
    };
    await until(`${program.file} as '${name}' answers`, isReady, WAIT_MS_MAX);
    all.push({ name, port, pid: child.pid, startCpuMicros: 1e6 * cpuSecondsOf([child.pid]) });
  }
  const starts = [
    ...listCpuRows(START, all, [all.map(({ startCpuMicros }) => startCpuMicros)]),
    ...listMemoryRows(START, all),
  ];
  const results = program === ORDERS ? starts : [];
  for (const load of program.loads) {
    stage.exports.clear();
    results.push(...(await measureLoad(load, all, rounds)));
    if (!variants.some((variant) => PEERS.includes(variant))) continue;
    for (const kind of load.fails || program.isTracedBySentry ? ['traces', 'envelope'] : ['traces'])
      await until(`a peer has sent its ${kind} for ${load.name}`, async () => stage.exports.has(kind), WAIT_MS_MAX);
  }
  await untilCounted(program, setting);
  if (program === ORDERS) results.push(...(await measureIdle(all)));
  return results;
}

const answers = (port: number): Promise<boolean> =>
  fetch(`http://127.0.0.1:${port}/0`).then(
    (response) => response.arrayBuffer().then(() => true),
    () => false,
  );

const readMicros = ({ pid }: Running): number =>
  1e6 * threadsOf(pid).reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);

async function measureIdle(all: readonly Running[]): Promise<BenchResult[]> {
  const before = all.map(readMicros);
  await sleep(1000 * IDLE_SECONDS);
  const micros = all.map((running, at) => (readMicros(running) - before[at]!) / IDLE_SECONDS);
  // A bare process uses next to nothing, so a share of that has no meaning.
  return listCpuRows(IDLE, all, [micros]).filter(({ metric }) => metric !== SHARE);
}

/** Resolves with the microseconds that each variant has used for one request or record, in all its threads. */
async function playRound(load: Load, all: readonly Running[]): Promise<number[]> {
  const [micros, turns] = [all.map(() => 0), countTurns(all)];
  const play = async (at: number, count: number): Promise<void> => {
    const before = readMicros(all[at]!);
    await load.play(all[at]!.port, count);
    micros[at]! += (readMicros(all[at]!) - before) / (turns * load.perTurn);
  };
  if (load.isPaced) await Promise.all(all.map((_, at) => play(at, turns * load.perTurn)));
  // The order rotates, because a process may still be busy when the turn of the next one begins.
  else
    for (let turn = 0; turn < turns; turn++)
      for (const place of all.keys()) await play((turn + place) % all.length, load.perTurn);
  return micros;
}

async function measureLoad(load: Load, all: readonly Running[], rounds: number): Promise<BenchResult[]> {
  const warmUp = async ({ port }: Running): Promise<void> => {
    for (let turn = 0; turn < load.warmUpTurns; turn++) await load.play(port, load.perTurn);
  };
  await Promise.all(all.map(warmUp));
  const samples: number[][] = [];
  while (samples.length < rounds) samples.push(await playRound(load, all));
  printLine(`agent-cost: ${load.name}, at a load of ${machineConditions()['load before']}`);
  return [...listCpuRows(load.name, all, samples), ...listMemoryRows(load.name, all)];
}

/** Waits until the agent has reported all the work, failures and queries of the program. */
async function untilCounted({ loads }: Program, { stage, rounds, variants }: Setting): Promise<void> {
  const agentCount = variants.filter(([name]) => isAgent(name)).length;
  const sum = (some: readonly Load[], each: (load: Load) => number): number =>
    some.reduce(
      (all, load) => all + agentCount * each(load) * load.perTurn * (load.warmUpTurns + rounds * countTurns(variants)),
      0,
    );
  const expectMetric = (name: string, label: string, count: number): Promise<unknown> =>
    until(`${name} of ${label} is ${count}`, async () => (await stage.readMetric(name, label)) >= count, WAIT_MS_MAX);
  for (const [route, ofRoute] of Map.groupBy(loads, (load) => load.route)) {
    await expectMetric(
      'cluster_work_total',
      route,
      sum(ofRoute, () => 1),
    );
    await expectMetric(
      'cluster_work_failures_total',
      route,
      sum(ofRoute, ({ fails }) => (fails ? 1 : 0)),
    );
  }
  await expectMetric(
    'cluster_calls_total',
    'target=',
    sum(loads, ({ queries = 0 }) => queries),
  );
}

/** Each sample holds the microseconds of all variants. */
const listCpuRows = (name: string, all: readonly Running[], samples: readonly (readonly number[])[]): BenchResult[] =>
  all.flatMap(({ name: peer }, at) => {
    const row = (metric: string, unit: string, of: (own: number, bare: number) => number): BenchResult => ({
      case: name,
      metric,
      unit,
      ...spreadWithInterval(samples.map((micros) => of(micros[at]!, micros[0]!))),
      peer,
    });
    if (at === 0) return [row(BARE_CPU, 'µs', (own) => own)];
    return [row(ADDED, 'µs', (own, bare) => own - bare), row(SHARE, '%', (own, bare) => 100 * (own / bare - 1))];
  });

function listMemoryRows(name: string, all: readonly Running[]): BenchResult[] {
  const mebibytes = all.map(({ pid }) => memoryOf(pid).anonymousBytes / 2 ** 20);
  return all
    .map(({ name: peer }, at) => ({
      case: name,
      metric: MEMORY,
      unit: 'MiB',
      n: 1,
      value: mebibytes[at]! - mebibytes[0]!,
      peer,
    }))
    .slice(1);
}
