/** What callers notice when a backend dies or freezes under load, through our gateway, HAProxy and nginx. */
import { type Member, TestCluster } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { hostOf } from './backends.js';
import { type Answered, load, TIMEOUT_MS } from './load.js';
import { type Peer, PEERS } from './peers.js';

export interface HarmedOptions {
  readonly perSecond: number;
  readonly seconds: number;
  /** Runs all proxies at once, on the same backends. */
  readonly together: boolean;
}
interface Harm {
  readonly bench: string;
  readonly what: string;
  readonly do: (member: Member) => void;
  /** Ends the fault of this member. */
  readonly undo: (member: Member) => void;
  /** Counted from the start of the fault; null: never. */
  readonly undoAfterMs: number | null;
}

const BACKENDS = 3;
/** When the harm is done, as a share of the run. */
const HARM_AT = 0.25;
const WARM_SECONDS = 5;
/** Requests sent this shortly before the fault count as affected by it. */
const MARGIN_MS = 20;
const LONG_MS = 1000;

const KILLED: Harm = {
  bench: 'gateway-killed',
  what: 'kill -9 of one of three backends',
  do: (member) => member.kill(),
  undo: () => {},
  undoAfterMs: null,
};
const FROZEN: Harm = {
  bench: 'gateway-frozen',
  what: 'SIGSTOP of one of three backends for 15 s',
  do: (member) => member.pause(),
  undo: (member) => member.resume(),
  undoAfterMs: 15_000,
};

export const killed = (options: HarmedOptions): Promise<BenchReport> => harmed(KILLED, options);
export const frozen = (options: HarmedOptions): Promise<BenchReport> => harmed(FROZEN, options);

/** The proxy under test. */
interface Side {
  readonly name: string;
  readonly url: string;
  readonly stop: () => Promise<void>;
}

async function harmed(harm: Harm, options: HarmedOptions): Promise<BenchReport> {
  const conditions = machineConditions();
  const cluster = await TestCluster.start({ isApart: false, env: {} });
  const backends = new Backends(cluster);
  const results: BenchResult[] = [];
  try {
    const ours = async (): Promise<Side> => {
      await backends.fill();
      return { name: 'our gateway', url: `${cluster.gatewayUrl}/api/logs`, stop: async () => {} };
    };
    const opening = [ours, ...PEERS.map((peer) => () => sideOf(peer, backends))];
    // In sequence each proxy has the machine to itself; together they see the same background load.
    const groups = options.together ? [opening] : opening.map((open) => [open]);
    for (const group of groups) {
      const sides: Side[] = [];
      try {
        for (const open of group) {
          const side = await open();
          if (side !== null) sides.push(side);
        }
        results.push(...(await run(harm, options, backends, sides)));
      } finally {
        await Promise.all(sides.map((side) => side.stop()));
      }
    }
  } finally {
    await cluster.stop();
  }
  const absent = PEERS.filter((peer) => peer.version() === null).map(({ name }) => name);
  return {
    bench: harm.bench,
    conditions: {
      ...conditions,
      harm: `${harm.what}, after ${options.seconds * HARM_AT} s`,
      load: `${options.perSecond} GETs a second for ${options.seconds} s, sent when due; ${options.together ? 'to all at the same time' : 'to one after the other'}`,
      failed: `no answer for ${TIMEOUT_MS / 1000} s, a broken connection, or another status than 200`,
      ...(absent.length === 0 ? {} : { 'not installed': absent.join(', ') }),
    },
    results,
  };
}

async function sideOf(peer: Peer, backends: Backends): Promise<Side | null> {
  const version = peer.version();
  if (version === null) return null;
  const running = await peer.start(await backends.fill());
  return { name: `${peer.name} ${version}`, url: `${running.url}/logs`, stop: running.stop };
}

async function run(
  harm: Harm,
  { perSecond, seconds }: HarmedOptions,
  backends: Backends,
  sides: readonly Side[],
): Promise<BenchResult[]> {
  if (sides.length === 0) return [];
  // Warm up: first requests are slower.
  for (const { url } of sides) await load(url, Math.min(perSecond, 200), WARM_SECONDS);
  const victim = backends.takeOne();
  const harmAtMs = seconds * 1000 * HARM_AT;
  const loads = sides.map(({ url }) => load(url, perSecond, seconds));
  await pause(harmAtMs);
  harm.do(victim);
  if (harm.undoAfterMs !== null) {
    await pause(harm.undoAfterMs);
    harm.undo(victim);
  }
  const answers = await Promise.all(loads);
  // Reusing this backend would be unfair to the next proxy.
  backends.remove(victim);
  return sides.flatMap(({ name }, at) => {
    const rows = rowsOf(name, answers[at] ?? [], harmAtMs);
    printLine(`${harm.bench}: ${name}, ${rows[0]?.value ?? 0} of ${rows[0]?.n ?? 0} requests failed`);
    return rows;
  });
}

/** Provides three healthy backends for each run. */
class Backends {
  private readonly members = new Map<string, Member>();
  private started = 0;

  constructor(private readonly cluster: TestCluster) {}

  async fill(): Promise<readonly string[]> {
    while (this.members.size < BACKENDS) {
      const nodeId = `backend-${++this.started}`;
      const member = await this.cluster.join({ nodeId, service: 'consumer', intervalMs: 1000, linkSlot: null });
      this.members.set(nodeId, member);
    }
    return Promise.all([...this.members.keys()].map((nodeId) => hostOf(this.cluster, nodeId)));
  }

  /** Picks the target of the next fault. */
  takeOne(): Member {
    const [nodeId, member] = [...this.members][0] ?? [];
    if (nodeId === undefined || member === undefined) throw new Error('there is no backend');
    this.cluster.verdicts.expect(nodeId);
    this.members.delete(nodeId);
    return member;
  }

  remove(member: Member): void {
    this.cluster.remove(member);
  }
}

export function rowsOf(case_: string, answers: readonly Answered[], harmAtMs: number): BenchResult[] {
  const waits = (part: readonly Answered[]): readonly number[] => part.map(({ waitedMs }) => waitedMs);
  const before = answers.filter(({ atMs }) => atMs < harmAtMs - MARGIN_MS);
  const after = answers.filter(({ atMs }) => atMs >= harmAtMs - MARGIN_MS);
  const long = after.filter(({ waitedMs }) => waitedMs > LONG_MS);
  const failed = answers.filter(({ fault }) => fault !== '');
  return [
    { case: case_, metric: 'failed requests', unit: 'count', n: answers.length, value: failed.length },
    { case: case_, metric: 'time of an answer before the harm', unit: 'ms', ...spread(waits(before)) },
    { case: case_, metric: 'time of an answer after it', unit: 'ms', ...spread(waits(after)) },
    {
      case: case_,
      metric: `answers after more than ${LONG_MS} ms`,
      unit: 'count',
      n: after.length,
      value: long.length,
    },
  ];
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
