/**
 * Harms living consumers and coordinators at random, and counts the member ids that were removed while their process
 * lived. Time-outs are short and the brake is off, so that living members are declared DOWN as often as possible.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '@muster/simulation';
import { furnish, HUB_ADDRESS, isApart, Link, until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import type { BenchReport } from '../report.js';
import { type ConsumerProcess, HandOverStage, WITHIN_MS } from './hand-over-stage.js';

const MEMBERS = 5;
const ENV = {
  MUSTER_FAILURE_TIMEOUT_MS: '3500',
  MUSTER_HUNG_TIMEOUT_MS: '3000',
  MUSTER_BRAKE_FRACTION: '1',
};
const HARMS = ['pause', 'pause', 'cut link', 'cut link', 'restart', 'kill', 'kill container', 'leader change'] as const;
type Harm = (typeof HARMS)[number];

interface Running {
  readonly process: ConsumerProcess;
  readonly link: Link;
}

export async function noRemoval({
  rounds,
  seed,
}: {
  readonly rounds: number;
  readonly seed: number;
}): Promise<BenchReport> {
  const conditions = { ...machineConditions(), seed, members: `${MEMBERS}, harmed at the same time` };
  furnish();
  const drill = new Drill(await HandOverStage.open({ address: HUB_ADDRESS, writeEveryMs: 500, env: ENV }), rounds);
  const counts = await drill.run(new SeededRandom(seed));
  const results = Object.entries(counts).map(([metric, value]) => ({
    case: 'all',
    metric,
    unit: 'count',
    n: rounds,
    value,
  }));
  return { bench: 'consumers-no-removal', conditions, results };
}

class Drill {
  private readonly counts: Record<string, number> = { 'living members removed': 0 };
  private readonly processes: { readonly process: ConsumerProcess; endedBy?: Harm; endedAtMs?: number }[] = [];
  private changing: Promise<void> | null = null;
  private round = 0;

  constructor(
    private readonly stage: HandOverStage,
    private readonly rounds: number,
  ) {}

  async run(random: SeededRandom): Promise<Readonly<Record<string, number>>> {
    try {
      await Promise.all(Array.from({ length: MEMBERS }, (_, at) => this.harmInTurns(at, random)));
    } finally {
      await this.stage.close();
    }
    for (const { process, endedBy, endedAtMs = Infinity } of this.processes)
      for (const atMs of this.stage.removalsOf(process))
        this.count(atMs < endedAtMs ? 'living members removed' : `removed after: ${endedBy}`);
    return this.counts;
  }

  private async harmInTurns(at: number, random: SeededRandom): Promise<void> {
    let running = await this.start(at);
    while (this.round < this.rounds) {
      const harm = HARMS[random.nextInt(HARMS.length)]!;
      printLine(`round ${++this.round} of ${this.rounds}: ${harm}`);
      this.count(`rounds: ${harm}`);
      const { process, link } = running;
      const forMs = random.between(1000, 8000);
      if (harm === 'leader change') await (this.changing ??= this.changeLeader().finally(() => (this.changing = null)));
      else if (harm === 'pause')
        await during(
          () => process.service.pause(),
          forMs,
          () => process.service.resume(),
        );
      else if (harm === 'cut link')
        await during(
          () => link.cut(),
          forMs,
          () => link.mend(),
        );
      else {
        await this.end(running, harm);
        running = await this.start(at);
      }
      // A client may give up when its link is cut.
      await this.reads(running.process);
      if (!running.process.service.isRunning) running = await this.start(at);
    }
  }

  private async end({ process, link }: Running, harm: Harm): Promise<void> {
    if (harm === 'kill container') link.dropNewConnections();
    Object.assign(
      this.processes.find((it) => it.process === process)!,
      { endedBy: harm, endedAtMs: performance.now() },
    );
    await process.service.stop(harm === 'restart' ? 'SIGTERM' : 'SIGKILL');
    if (harm !== 'restart') await pause(3000);
  }

  private async start(at: number): Promise<Running> {
    const client = at % 2 === 0 ? 'kafkajs' : 'kip-848';
    const slot = 101 + at;
    const process = this.stage.consumer({
      client,
      host: Link.addressAt(slot),
      groupId: `billing-${at}`,
      nodeId: `billing-${at}`,
    });
    const { pid } = process.service;
    this.processes.push({ process });
    await until('a network of its own', WITHIN_MS, () => Promise.resolve(isApart(pid) || undefined), 5);
    const running = { process, link: Link.plugIn(pid, slot) };
    await this.reads(process);
    return running;
  }

  /** Waits until it reads again, or has ended. After a slow start, the next harm comes with its first record. */
  private async reads(process: ConsumerProcess): Promise<void> {
    const sinceMs = performance.now() + 1500;
    const isSo = (): boolean => process.partitionsSince(sinceMs).length > 0 || !process.service.isRunning;
    await until(`${process.service.name} to read`, WITHIN_MS, () => Promise.resolve(isSo() || undefined));
  }

  private async changeLeader(): Promise<void> {
    const { coordinators } = this.stage;
    const leader = await coordinators.leader(WITHIN_MS);
    await leader.stop('SIGKILL');
    await coordinators.leader(WITHIN_MS);
    await coordinators.start(leader);
    this.stage.follow(leader);
    await until('the coordinator to be back', WITHIN_MS, async () => (await leader.raft()).leaderId ?? undefined);
  }

  private count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }
}

async function during(begin: () => void, forMs: number, end: () => void): Promise<void> {
  begin();
  await pause(forMs);
  end();
}
