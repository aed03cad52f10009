/** Names the rows in the report of `agent-cost`, and turns them into timings of the wide benchmark. Pure. */
import { type BenchReport, formatFigure } from '../report.js';
import type { Timing } from './ranking.js';

export type VariantName = 'bare' | 'bare again' | 'Muster' | 'past Muster' | 'Sentry' | 'dd-trace';

export const AGENT_ROUNDS = 7;
/** Sentry does not trace under these loads. */
export const USUAL_LOADS = [
  'one query',
  'ten queries',
  'a hundred queries',
  'a Kafka record',
  'an error storm',
] as const;
export const NEST_LOADS = ['a NestJS request', 'the same at 50 a second'] as const;
export const GRAPHQL_LOAD = '500 GraphQL fields';
export type LoadName = (typeof USUAL_LOADS | typeof NEST_LOADS)[number] | typeof GRAPHQL_LOAD;
export const START = 'the start';
export const IDLE = 'an idle second';
export const BARE_CPU = 'CPU';
export const ADDED = 'more CPU';
export const SHARE = 'more CPU, as a share';
export const MEMORY = 'more memory';

export function readFigure({ results }: BenchReport, name: string, metric: string, variant: VariantName): number {
  const row = results.find((found) => found.case === name && found.metric === metric && found.peer === variant);
  const figure = row?.value ?? row?.p50;
  if (figure === undefined) throw new Error(`the report of agent-cost lacks '${metric}' of ${variant} for '${name}'`);
  return figure;
}

/** A timing holds what the agent adds to one request, record or start, beside what the cheapest peer adds. */
export const listAgentTimings = (report: BenchReport): Timing[] =>
  [...USUAL_LOADS, ...NEST_LOADS, GRAPHQL_LOAD, START].map((name) => {
    const addedMs = (variant: VariantName): number => readFigure(report, name, ADDED, variant) / 1000;
    const cheapest = addedMs('Sentry') <= addedMs('dd-trace') ? 'Sentry' : 'dd-trace';
    const shares = (['bare again', 'Muster', 'Sentry', 'dd-trace'] as const).map(
      (variant) => `${variant} ${readFigure(report, name, SHARE, variant).toFixed(1)}%`,
    );
    return {
      feature: `agent: added CPU for ${name}`,
      size: 'usual',
      cpuMs: addedMs('Muster'),
      wallMs: 0,
      memoryBytes: readFigure(report, name, MEMORY, 'Muster') * 2 ** 20,
      peer: { name: cheapest, cpuMs: addedMs(cheapest) },
      remark: `to ${formatFigure(readFigure(report, name, BARE_CPU, 'bare'))} µs: ${shares.join(', ')}`,
    };
  });
