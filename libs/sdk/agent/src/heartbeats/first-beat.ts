/** Builds the template for an agent's heartbeats, and holds the validations that the agent's constructor runs. */
import { timersIn } from '@muster/base';
import { type Beat, beatSchema, describeIssues, publicUrl, readBeat, urlSchema } from '@muster/contracts';
import { ClientTls } from '@muster/net';
import { TAGS_MAX } from '../engine/messages.js';
import type { AgentOptions } from '../options/options.js';
import { originTagsOf } from '../identity/origin.js';
import { proofTagOf } from './proof-tag.js';
import { versionOf } from '../identity/version.js';
import { HostLimits } from '../vitals/host-limits.js';

export function firstBeat(nodeId: string, intervalMs: number, incarnation: number, options: AgentOptions): Beat {
  const limits = new HostLimits();
  const timers = timersIn(options);
  return {
    v: 1,
    nodeId,
    incarnation,
    seq: 1,
    sentMonoMs: timers.nowMs(),
    sentUnixMs: timers.nowUnixMs(),
    intervalMs,
    state: 'running',
    service: options.service,
    zone: options.zone ?? 'default',
    tags: tagsOf(options),
    resources: options.resources ?? { cores: limits.cores, memoryBytes: limits.memory().limitBytes },
    httpUrl: null,
    probeUrl: null,
    mainLagMs: 0,
    vitals: { cpuProcess: 0, cpuHost: 0, memory: 0, eventLoopDelayMs: 0, errorRate: 0, checks: [] },
  };
}

export function tagsOf(options: AgentOptions): Beat['tags'] {
  const tags = { ...options.tags, ...(options.rpcUrl === undefined ? {} : { 'rpc-url': options.rpcUrl }) };
  const version = Object.keys(tags).length < TAGS_MAX ? versionOf(options) : undefined;
  const own = version === undefined ? tags : { ...tags, version };
  // One tag is kept free for `rpc-url`, because a preloaded process may get that address later.
  const room = Math.max(0, TAGS_MAX - Object.keys({ ...own, 'rpc-url': '' }).length);
  const origin = Object.entries({ ...originTagsOf(options, version), ...proofTagOf(options) }).filter(
    ([name]) => !(name in own),
  );
  return { ...own, ...Object.fromEntries(origin.slice(0, room)) };
}

/** Throws for unusable TLS files, so that the error reaches the caller and not only the log. */
export function requireTls({ tls }: AgentOptions): void {
  try {
    new ClientTls(tls).check();
  } catch (error) {
    throw new Error(`the files of the option tls cannot be used: ${(error as Error).message}`, { cause: error });
  }
}

/** Throws for an invalid heartbeat and names the field, because every coordinator would otherwise reject it later. */
export function requireValid(beat: Beat): void {
  if (readBeat(beat) !== null) return;
  if (beat.httpUrl !== null && !urlSchema.safeParse(beat.httpUrl).success)
    throw new Error(`httpUrl is '${publicUrl(beat.httpUrl)}': write it as http://host:port`);
  const parsed = beatSchema.safeParse(beat);
  if (!parsed.success) throw new Error(`this node cannot be a member: ${describeIssues(parsed.error)}`);
}
