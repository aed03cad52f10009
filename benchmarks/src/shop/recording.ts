/** What the recorder of a coordinator costs, and how much it keeps, on virtual time. */
import { gzipSync } from 'node:zlib';
import { redactStored } from '@muster/base';
import { Recorder } from '@muster/problems';
import { heldBytes } from '../processes.js';
import type { BenchReport, BenchResult } from '../report.js';
import { beatOf, memberOf, TARGETS, tickOf } from './generated-inputs.js';

const SECONDS = 1800;

async function measure(memberCount: number): Promise<BenchResult[]> {
  const members = Array.from({ length: memberCount }, (_, at) => memberOf(at, 30));
  const before = await heldBytes();
  const recorder = new Recorder(gzipSync, redactStored);
  let cpuMs = 0;
  for (let second = 0; second < SECONDS; second++) {
    const beats = members.map((member) => beatOf(member, second));
    const started = process.cpuUsage();
    for (const [at, beat] of beats.entries())
      recorder.take({ kind: 'beat', nowMs: (second + (at + Math.random()) / memberCount) * 1000, beat }, []);
    recorder.take(tickOf(members, (second + 1) * 1000), []);
    const { user, system } = process.cpuUsage(started);
    cpuMs += (user + system) / 1000;
    await new Promise(setImmediate);
  }
  const megabytes = ((await heldBytes()) - before) / 1e6;
  const fromMs = Math.max(0, recorder.between({ fromMs: 0, untilMs: Infinity })[0]?.fromMs ?? SECONDS * 1000);
  const row = { case: `${memberCount} members`, n: 1 };
  return [
    { ...row, metric: 'CPU', unit: '% of a core', value: cpuMs / SECONDS / 10 },
    { ...row, metric: 'memory', unit: 'MB', value: megabytes },
    { ...row, metric: 'kept', unit: 'min', value: (SECONDS - fromMs / 1000) / 60 },
  ];
}

export async function recording(): Promise<BenchReport> {
  const results = [...(await measure(100)), ...(await measure(1000)), ...(await measure(10_000))];
  return { bench: 'recording', conditions: { minutes: SECONDS / 60, targets: TARGETS.length }, results };
}
