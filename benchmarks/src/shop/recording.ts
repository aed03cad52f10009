/** What the recorder of a coordinator costs, and how much it keeps, on virtual time. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { gzipSync } from 'node:zlib';
import { redactStored } from '@muster/base';
import type { Beat } from '@muster/contracts';
import { EMPTY_PROBLEM_STATE, Recorder, type Tick, type Watched } from '@muster/problems';
import type { BenchReport, BenchResult } from '../report.js';

const SECONDS = 1800;
const TARGETS = ['postgres://db:5432', 'redis://cache:6379', 'kafka://kafka:9092', 'http://a:80', 'https://b:443'];
const START_UNIX_MS = 1_800_000_000_000;

const memberOf = (at: number): Watched => ({
  nodeId: `service-${at % 30}-7d9f8b6c5-${at}`,
  service: `service-${at % 30}`,
  incarnation: START_UNIX_MS * 1024 + Math.floor(Math.random() * 1e9),
  zone: `zone-${at % 3}`,
  tags: { version: '1.4.0' },
  resources: { cores: 2, memoryBytes: 2 ** 30 },
  httpUrl: `http://10.1.${at >> 8}.${at & 255}:3000`,
  probeUrl: `tcp://10.1.${at >> 8}.${at & 255}:${30_000 + at}`,
  status: 'HEALTHY',
  reason: '',
  marks: [],
  changedAtUnixMs: START_UNIX_MS,
  index: at,
  term: 1,
});

const upTo = (max: number): number => Math.floor(Math.random() * max);

function beatOf(member: Watched, second: number): Beat {
  const { nodeId, service, incarnation, zone, tags, resources, httpUrl, probeUrl } = member;
  const load = { cpuProcess: upTo(1e4) / 1e4, cpuHost: upTo(1e4) / 1e4, memory: upTo(1e4) / 1e4 };
  return {
    v: 1,
    nodeId,
    service,
    incarnation,
    zone,
    tags,
    resources,
    httpUrl,
    probeUrl,
    seq: second + 1,
    sentMonoMs: (second + Math.random()) * 1000,
    sentUnixMs: START_UNIX_MS + second * 1000 + upTo(1000),
    intervalMs: 1000,
    state: 'running',
    mainLagMs: 0,
    vitals: { ...load, eventLoopDelayMs: upTo(1e4) / 1000, errorRate: 0, checks: [] },
    results: {
      count: second * 50 + upTo(50),
      failed: 0,
      calls: TARGETS.map((to) => ({ to, n: upTo(500), ms: upTo(500) / 10 })),
    },
  };
}

function tickOf(members: readonly Watched[], nowMs: number): Tick {
  const facts = { sinceUnixMs: 0, members, brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 0 };
  return {
    kind: 'tick',
    nowMs,
    nowUnixMs: START_UNIX_MS + nowMs,
    facts,
    stored: EMPTY_PROBLEM_STATE,
    closeAfterMs: 0,
    receivers: [],
  };
}

async function heldBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  for (let round = 0; round < 3; round++) {
    await new Promise(setImmediate);
    runInNewContext('gc()');
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

async function measure(memberCount: number): Promise<BenchResult[]> {
  const members = Array.from({ length: memberCount }, (_, at) => memberOf(at));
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
