/**
 * What the agent, Sentry and dd-trace add to the CPU time of a program. All variants run at the same time and get the
 * same work in short turns, so the machine's noise meets all. Only a process's own turns count, because the time between
 * them depends on the other variants and on the machine. What it costs to wait is measured apart.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, TestProcess, until } from '@muster/testing';
import { machineConditions, packageVersion } from '../conditions.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { PRELOAD } from '../corpus/deploy/instance.js';
import { cpuSecondsOf, memoryOf, threadsOf } from '../processes.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { ADDED, BARE_CPU, IDLE, MEMORY, SHARE, START, type VariantName } from './agent-figures.js';
import { type Load, ORDERS, type Program } from './agent-loads.js';
import { type Stage, startStage } from './agent-stage.js';

export interface AgentCostOptions {
  readonly rounds: number;
}

interface Running {
  readonly port: number;
  readonly pid: number;
  readonly startCpuMicros: number;
}

const APPLICATION = { name: 'observed', source: 'benchmarks/applications/observed', env: {} };
/** Each is compared with the first. The second shows the noise. */
const VARIANTS: readonly (readonly [name: VariantName, nodeOptions: string])[] = [
  ['bare', ''],
  ['bare again', ''],
  ['Muster', PRELOAD],
  ['Sentry', '--import ./sentry.mjs'],
  ['dd-trace', '--require dd-trace/init'],
];
/** V8 sizes the young generation by the recent load, which moves the memory by more than we measure. */
const FIXED_HEAP = '--max-semi-space-size=16';
const TURNS_PER_ROUND = 2 * VARIANTS.length;
const IDLE_SECONDS = 10;
const WAIT_MS_MAX = 120_000;

export const agentCost = ({ rounds }: AgentCostOptions): Promise<BenchReport> =>
  withInstalled(APPLICATION, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const stage = await startStage(cleanup);
    const results: BenchResult[] = [];
    for (const program of stage.programs) results.push(...(await measureProgram(program, folder, stage, rounds)));
    const versionOf = (name: string): string => packageVersion(name, join(folder, 'package.json'));
    const versions = { Sentry: versionOf('@sentry/node'), 'dd-trace': versionOf('dd-trace') };
    return { bench: 'agent-cost', conditions: { ...machineConditions(), ...versions }, results };
  });

async function measureProgram(program: Program, cwd: string, stage: Stage, rounds: number): Promise<BenchResult[]> {
  await using cleanup = new AsyncDisposableStack();
  const all: Running[] = [];
  for (const [name, options] of VARIANTS) {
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
      return (name !== 'Muster' || child.output.includes(' joined ')) && (await answers(port));
    };
    await until(`${program.file} as '${name}' answers`, isReady, WAIT_MS_MAX);
    all.push({ port, pid: child.pid, startCpuMicros: 1e6 * cpuSecondsOf([child.pid]) });
  }
  const starts = [
    ...listCpuRows(START, [all.map(({ startCpuMicros }) => startCpuMicros)]),
    ...listMemoryRows(START, all),
  ];
  const results = program === ORDERS ? starts : [];
  for (const load of program.loads) {
    stage.exports.clear();
    results.push(...(await measureLoad(load, all, rounds)));
    for (const kind of load.fails || program.isTracedBySentry ? ['traces', 'envelope'] : ['traces'])
      await until(`a peer has sent its ${kind} for ${load.name}`, async () => stage.exports.has(kind), WAIT_MS_MAX);
  }
  await untilCounted(program, stage, rounds);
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
  return listCpuRows(IDLE, [micros]).filter(({ metric }) => metric !== SHARE);
}

/** Resolves with the microseconds that each variant has used for one request or record, in all its threads. */
async function playRound(load: Load, all: readonly Running[]): Promise<number[]> {
  const micros = all.map(() => 0);
  for (let turn = 0; turn < TURNS_PER_ROUND; turn++)
    for (const place of all.keys()) {
      // The order rotates, because a process may still be busy when the turn of the next one begins.
      const at = (turn + place) % all.length;
      const before = readMicros(all[at]!);
      await load.play(all[at]!.port, load.perTurn);
      micros[at]! += (readMicros(all[at]!) - before) / (TURNS_PER_ROUND * load.perTurn);
    }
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
  return [...listCpuRows(load.name, samples), ...listMemoryRows(load.name, all)];
}

/** Waits until the agent has reported all the work, failures and queries of the program. */
async function untilCounted({ loads }: Program, stage: Stage, rounds: number): Promise<void> {
  const sum = (some: readonly Load[], each: (load: Load) => number): number =>
    some.reduce((all, load) => all + each(load) * load.perTurn * (load.warmUpTurns + rounds * TURNS_PER_ROUND), 0);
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
const listCpuRows = (name: string, samples: readonly (readonly number[])[]): BenchResult[] =>
  VARIANTS.flatMap(([peer], at) => {
    const row = (metric: string, unit: string, of: (own: number, bare: number) => number): BenchResult => ({
      case: name,
      metric,
      unit,
      ...spread(samples.map((micros) => of(micros[at]!, micros[0]!))),
      peer,
    });
    if (at === 0) return [row(BARE_CPU, 'µs', (own) => own)];
    return [row(ADDED, 'µs', (own, bare) => own - bare), row(SHARE, '%', (own, bare) => 100 * (own / bare - 1))];
  });

function listMemoryRows(name: string, all: readonly Running[]): BenchResult[] {
  const mebibytes = all.map(({ pid }) => memoryOf(pid).anonymousBytes / 2 ** 20);
  return VARIANTS.map(([peer], at) => ({
    case: name,
    metric: MEMORY,
    unit: 'MiB',
    n: 1,
    value: mebibytes[at]! - mebibytes[0]!,
    peer,
  })).slice(1);
}
