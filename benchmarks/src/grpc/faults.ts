/** Failed calls while one of four members has a fault, and during a rolling deploy. All sides call the same members at once. */
import { setTimeout as pause } from 'node:timers/promises';
import * as grpc from '@grpc/grpc-js';
import { connect } from '@muster/client';
import type { BenchResult } from '../report.js';
import { GRPC_PEERS } from './peers.js';
import { type Fault, methodOf } from './service.js';
import { type GrpcMember, type Stage, startPeers } from './stage.js';

export const MEMBER_COUNT = 4;
export const PER_SECOND = 100;
export const DEADLINE_MS = 1000;
export const USUAL_MS = 5;
const WARM_COUNT = 300;

type Call = (name?: 'Get' | 'Break', text?: string) => Promise<boolean>;

function callerOf(target: string, service: string, cleanup: AsyncDisposableStack): Call {
  const client = new grpc.Client(target, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  cleanup.defer(() => client.close());
  return (name = 'Get', text = 'price?') => {
    const { path, requestSerialize } = methodOf(service, name);
    const options = { deadline: Date.now() + DEADLINE_MS };
    return new Promise((resolve) =>
      client.makeUnaryRequest(path, requestSerialize, String, text, options, (error) => resolve(error === null)),
    );
  };
}

/** Calls each side at a fixed rate, whatever the answers, for as long as `goesOn`. Returns each side's results. */
async function load(
  sides: ReadonlyMap<string, Call>,
  goesOn: (count: number) => boolean,
): Promise<Map<string, boolean[]>> {
  const calls = new Map([...sides.keys()].map((name) => [name, [] as Promise<boolean>[]]));
  const startedMs = performance.now();
  for (let count = 0; goesOn(count); count++) {
    await pause(Math.max(0, startedMs + (1000 * count) / PER_SECOND - performance.now()));
    for (const [name, call] of sides) calls.get(name)?.push(call());
  }
  return new Map(await Promise.all([...calls].map(async ([name, made]) => [name, await Promise.all(made)] as const)));
}

async function prepare(
  stage: Stage,
  service: string,
  cleanup: AsyncDisposableStack,
): Promise<{ members: GrpcMember[]; sides: Map<string, Call> }> {
  const members = await Promise.all(Array.from({ length: MEMBER_COUNT }, () => stage.join(service, USUAL_MS, cleanup)));
  const muster = connect({ url: stage.server.url, logger: false });
  cleanup.defer(() => muster.close());
  muster.resolveGrpc(grpc);
  const sides = new Map([
    ['our gateway', callerOf(`127.0.0.1:${stage.server.port}`, service, cleanup)],
    ['our resolver', callerOf(`muster:///${service}`, service, cleanup)],
  ]);
  return { members, sides };
}

const rowsOf = (title: string, results: ReadonlyMap<string, readonly boolean[]>): BenchResult[] =>
  [...results].map(([name, all]) => ({
    case: `${title}: ${name}`,
    metric: 'failed calls',
    unit: 'count',
    n: all.length,
    value: all.filter((isGood) => !isGood).length,
  }));

export async function measureFault(
  stage: Stage,
  service: string,
  fault: Fault,
  callCount: number,
): Promise<BenchResult[]> {
  await using cleanup = new AsyncDisposableStack();
  const { members, sides } = await prepare(stage, service, cleanup);
  for (const { name, url } of await startPeers(GRPC_PEERS, members, cleanup))
    sides.set(name, callerOf(new URL(url).host, service, cleanup));
  await load(sides, (count) => count < WARM_COUNT);
  // The fault begins while calls are under way.
  const loading = load(sides, (count) => count < callCount);
  await callerOf(members[0]?.host ?? '', service, cleanup)('Break', fault);
  return rowsOf(fault, await loading);
}

/** The peers are left out, because their lists of members are fixed. */
export async function measureDeploy(stage: Stage, service: string): Promise<BenchResult[]> {
  await using cleanup = new AsyncDisposableStack();
  const { members, sides } = await prepare(stage, service, cleanup);
  await load(sides, (count) => count < WARM_COUNT);
  let isDeploying = true;
  const loading = load(sides, () => isDeploying);
  try {
    for (const { process } of members) {
      await stage.join(service, USUAL_MS, cleanup);
      await process.stop('SIGTERM');
    }
  } finally {
    isDeploying = false;
  }
  return rowsOf('rolling deploy', await loading);
}
