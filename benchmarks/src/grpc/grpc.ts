/** gRPC through the gateway and the resolver, beside nginx and HAProxy. */
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { AT_ONCE, measureCost } from './cost.js';
import { DEADLINE_MS, measureDeploy, measureFault, MEMBER_COUNT, PER_SECOND, USUAL_MS } from './faults.js';
import { FAULTS } from './service.js';
import { Stage } from './stage.js';

export interface GrpcOptions {
  /** The parts to measure. Empty: all. */
  readonly only: readonly string[];
  readonly calls: number;
  readonly rounds: number;
}

export async function grpc({ only, calls, rounds }: GrpcOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const parts = ([...FAULTS, 'deploy', 'cost'] as const).filter((part) => only.length === 0 || only.includes(part));
  const stage = await Stage.start(parts.map((part) => part.toLowerCase()));
  const results: BenchResult[] = [];
  try {
    for (const part of parts) {
      printLine(`grpc: ${part}`);
      const service = part.toLowerCase();
      if (part === 'cost') results.push(...(await measureCost(stage, service, rounds)));
      else
        results.push(
          ...(await (part === 'deploy' ? measureDeploy(stage, service) : measureFault(stage, service, part, calls))),
        );
    }
  } finally {
    await stage.server.close();
  }
  const faults = `${MEMBER_COUNT} members that take ${USUAL_MS} ms; ${PER_SECOND} calls a second to each side, with a deadline of ${DEADLINE_MS} ms`;
  return {
    bench: 'grpc',
    conditions: { ...conditions, faults, cost: `${AT_ONCE} calls at once, on one connection` },
    results,
  };
}
