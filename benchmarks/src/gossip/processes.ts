/** Injects the same faults into our members and into serf agents: real processes on loopback. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { freePort, launch, until } from '@muster/testing';
import { type BenchResult, spread } from '../report.js';

export type System = 'muster' | 'serf';
const GIVE_UP_MS = 120_000;

interface Member {
  readonly name: string;
  readonly port: number;
  readonly child: ChildProcess;
  /** Its latest event about each member, with the arrival time. */
  readonly sees: Map<string, { readonly is: string; readonly atMs: number }>;
  /** All members that it ever reported as failed. */
  readonly failed: string[];
}

class Cluster {
  readonly members: Member[] = [];
  private startedCount = 0;

  constructor(private readonly system: System) {}

  /** Adds a member. Resolves with the time between the first and the last member seeing it. */
  async add(): Promise<number> {
    const [name, port] = [`member-${(this.startedCount += 1)}`, await freePort()];
    const seed = this.members[0]?.port ?? port;
    const serf = [
      'serf',
      'agent',
      `-node=${name}`,
      `-bind=127.0.0.1:${port}`,
      `-rpc-addr=127.0.0.1:${await freePort()}`,
      `-join=127.0.0.1:${seed}`,
    ];
    const ours = [process.execPath, join(import.meta.dirname, 'member.js'), name, String(port), String(seed)];
    const [program = '', ...args] = this.system === 'serf' ? serf : ours;
    const child = launch(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    const member: Member = { name, port, child, sees: new Map(), failed: [] };
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [, is, about] = /EventMember(Join|Failed): (\S+)/.exec(line) ?? [];
      if (is === undefined || about === undefined) return;
      member.sees.set(about, { is, atMs: performance.now() });
      if (is === 'Failed') member.failed.push(about);
    });
    this.members.push(member);
    const times = (await this.allSee(name, 'Join')).slice(0, -1);
    return Math.max(...times) - Math.min(...times);
  }

  /** Harms the oldest member but the seed. Resolves with the time until all others take it for failed. */
  async lose(signal: 'SIGKILL' | 'SIGSTOP'): Promise<number> {
    const [victim] = this.members.splice(1, 1) as [Member];
    try {
      const sinceMs = performance.now();
      victim.child.kill(signal);
      return Math.max(...(await this.allSee(victim.name, 'Failed'))) - sinceMs;
    } finally {
      victim.child.kill('SIGKILL');
    }
  }

  /** A quarter of the members run for 20 ms in every 6 s. Resolves with how often a healthy one was taken for failed. */
  async starve(rounds: number): Promise<number> {
    const slow = this.members.slice(-Math.ceil(this.members.length / 4));
    for (let round = 0; round < rounds; round += 1) {
      for (const { child } of slow) child.kill('SIGSTOP');
      await pause(6000);
      for (const { child } of slow) child.kill('SIGCONT');
      await pause(20);
    }
    await pause(2000);
    const healthy = new Set(this.members.slice(0, -slow.length).map(({ name }) => name));
    return this.members.flatMap(({ failed }) => failed).filter((name) => healthy.has(name)).length;
  }

  async close(): Promise<void> {
    await Promise.all(this.members.flatMap(({ child }) => (child.kill('SIGKILL') ? [once(child, 'exit')] : [])));
  }

  private async allSee(name: string, is: string): Promise<number[]> {
    await until(
      `${this.system}: ${is} of ${name}`,
      () => this.members.every(({ sees }) => sees.get(name)?.is === is),
      GIVE_UP_MS,
    );
    return this.members.flatMap(({ sees }) => sees.get(name)?.atMs ?? []);
  }
}

export async function realProcesses(system: System, size: number, trials: number): Promise<BenchResult[]> {
  const cluster = new Cluster(system);
  const times = { SIGKILL: [] as number[], SIGSTOP: [] as number[], join: [] as number[] };
  try {
    while (cluster.members.length < size) await cluster.add();
    for (let trial = 0; trial < trials; trial += 1)
      for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
        await pause(500 + Math.random() * 1000);
        times[signal].push(await cluster.lose(signal));
        await pause(1000);
        times.join.push(await cluster.add());
      }
    const row = { case: `${size} processes`, unit: 'ms', ...(system === 'serf' ? { peer: 'serf' } : {}) };
    return [
      { ...row, metric: 'kill -9, until all know', ...spread(times.SIGKILL) },
      { ...row, metric: 'SIGSTOP, until all know', ...spread(times.SIGSTOP) },
      { ...row, metric: 'join, until all know', ...spread(times.join) },
      {
        ...row,
        metric: 'false failures, a quarter starved',
        unit: 'count',
        n: trials,
        value: await cluster.starve(trials),
      },
    ];
  } finally {
    await cluster.close();
  }
}
