/** What real access logs make Muster send, and which injected losses and harmless twins it sends. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { messageOf, savedText } from '@muster/base';
import { type LogResult, parseAccessLog, playLog, type Seconds, type TrialResult } from '@muster/simulation';
import type { BenchReport, BenchResult } from '../report.js';

export interface TrafficOptions {
  readonly speed: number;
  readonly members: number;
  readonly onsets: number;
  readonly seed: number;
  readonly proxy?: boolean;
  readonly verbose?: boolean;
}

/** A loss counts as sent if its first message comes within this time. */
const DUE_SECONDS = 120;

export function traffic(files: readonly string[], options: TrafficOptions): BenchReport {
  const { speed, members, onsets, seed, proxy: isProxied = false } = options;
  const logs = files.map((file) => ({ name: basename(file), seconds: readLog(file, speed) }));
  const results = logs.flatMap(({ name, seconds }) => {
    const result = playLog(seconds, { members, onsets, seed, isProxied });
    if (options.verbose === true)
      for (const { second, change, isCritical, title } of result.heard)
        console.error(`${name} ${second} s: ${change}, ${isCritical ? 'critical' : 'warning'}: ${title}`);
    const requestCount = seconds.reduce((sum, { length }) => sum + length, 0);
    return [...ofUntouched(name, requestCount, result), ...ofTrials(name, result.trials)];
  });
  const conditions = { speed, members, clients: isProxied ? 'all behind one address' : 'as logged', onsets, seed };
  return { bench: 'traffic', conditions, results };
}

function readLog(file: string, speed: number): Seconds {
  try {
    const bytes = readFileSync(file);
    return parseAccessLog(savedText(file.endsWith('.gz') ? gunzipSync(bytes) : bytes), speed);
  } catch (error) {
    throw new Error(`${file}: ${messageOf(error)}`, { cause: error });
  }
}

function ofUntouched(name: string, requestCount: number, { heard }: LogResult): BenchResult[] {
  const problems = [...Map.groupBy(heard, ({ problemId }) => problemId).values()];
  const pages = problems.filter((messages) => messages.some(({ isCritical }) => isCritical)).length;
  const counts = {
    'problems that paged': pages,
    'problems that warned': problems.length - pages,
    messages: heard.length,
  };
  return Object.entries(counts).map(([metric, value]) => ({
    case: `${name}: untouched`,
    metric,
    unit: 'for n requests',
    n: requestCount,
    value,
  }));
}

function ofTrials(name: string, all: readonly TrialResult[]): BenchResult[] {
  const [losses, twins] = [all.filter(({ isLoss }) => isLoss), all.filter(({ isLoss }) => !isLoss)];
  const byKind = (trials: TrialResult[]) => Map.groupBy(trials, ({ kind }) => kind);
  const count = (
    kind: string,
    trials: readonly TrialResult[],
    metric: string,
    holds: (trial: TrialResult) => boolean,
  ) => ({
    case: `${name}: ${kind}`,
    metric,
    unit: 'of n trials',
    n: trials.length,
    value: trials.filter(holds).length,
  });
  return [
    ...[['all losses', losses] as const, ...byKind(losses)].map(([kind, trials]) =>
      count(kind, trials, 'sent within 2 min', ({ sentAfter }) => sentAfter <= DUE_SECONDS),
    ),
    ...[['all harmless twins', twins] as const, ...byKind(twins)].flatMap(([kind, trials]) => [
      count(kind, trials, 'sent', ({ sentAfter }) => sentAfter < Infinity),
      count(kind, trials, 'paged', ({ isPaged }) => isPaged),
    ]),
    count('all trials', all, 'beside a problem of the untouched log', ({ isMasked }) => isMasked),
  ].filter(({ n }) => n > 0);
}
