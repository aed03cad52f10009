/**
 * This file remembers two kinds of change in what one service does: targets whose last calls have failed, and topics
 * that it has begun to use. Neither is trouble by itself. A message about lost work lists those that came with the loss.
 */
import type { CallReport, Failures, Results, TopicFlows } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';
import { AT_ONSET } from '../policy/index.js';

/** Describes a target whose last call has failed, as far as any member of the service has reported. */
export interface FailedTarget {
  readonly url: string;
  readonly failures: Failures;
  readonly failedAtMs: number;
}

export interface NewTopic {
  readonly topic: string;
  readonly isRead: boolean;
  readonly firstAtMs: number;
}

export type RecentChangesView = Pick<RecentChanges, 'listFailedTargets' | 'listNewTopics'>;

const TARGETS_MAX = 16;
const TOPICS_MAX = 64;
/** An agent marks the figures of a target as `old` once no call has ended for this long. */
const OLD_MS = 4000;
/** Two heartbeats date the same failure differently by up to this time, because they take different times to arrive. */
const JITTER_MS = 1000;

export class RecentChanges {
  /** A call to the target is known to have succeeded at `answeredAtMs` or later. */
  private readonly targets = new Map<string, FailedTarget & { answeredAtMs: number }>();
  private readonly topics = new Map<string, NewTopic>();
  private firstAtMs = Infinity;

  take({ calls, flows }: Results, nowMs: number): void {
    this.firstAtMs = Math.min(this.firstAtMs, nowMs);
    if (flows !== undefined) this.takeFlows(flows, nowMs);
    if (calls === undefined) return;
    for (const call of calls) {
      if (call.failures?.streak) this.noteFailure(call.to, call.failures, nowMs);
      else if (call.n > 0 && this.targets.size > 0) this.noteAnswer(call, nowMs);
    }
  }

  /** The target that has failed last comes first. */
  listFailedTargets(): FailedTarget[] {
    return [...this.targets.values()]
      .filter(({ answeredAtMs, failedAtMs }) => answeredAtMs < failedAtMs)
      .sort((a, b) => b.failedAtMs - a.failedAtMs);
  }

  /** The topics of the first minutes are left out, because they are only new to this coordinator. */
  listNewTopics(): NewTopic[] {
    return [...this.topics.values()].filter(({ firstAtMs }) => firstAtMs - this.firstAtMs >= AT_ONSET.watchedMs);
  }

  private noteFailure(url: string, failures: Failures, nowMs: number): void {
    const { targets } = this;
    const failedAtMs = nowMs - failures.lastMs;
    const known = targets.get(url);
    // Each member repeats its own last failure in every heartbeat, so only a later failure replaces the known one.
    if (known !== undefined && failedAtMs <= known.failedAtMs) return;
    targets.set(url, { url, failures, failedAtMs, answeredAtMs: known?.answeredAtMs ?? -Infinity });
    if (targets.size <= TARGETS_MAX) return;
    targets.delete([...targets.values()].reduce((a, b) => (b.failedAtMs < a.failedAtMs ? b : a)).url);
  }

  /** The last call of this member has succeeded, so that success is younger than any failure in the member's window. */
  private noteAnswer({ to, old, failures }: CallReport, nowMs: number): void {
    const known = this.targets.get(to);
    if (known === undefined) return;
    const afterFailureMs = failures === undefined ? -Infinity : nowMs - failures.lastMs + JITTER_MS;
    known.answeredAtMs = Math.max(known.answeredAtMs, nowMs - (old ? WINDOW_MS : OLD_MS), afterFailureMs);
  }

  private takeFlows({ inputs, outputs }: TopicFlows, nowMs: number): void {
    for (const { topic } of outputs) this.noteTopic(topic, false, nowMs);
    for (const { topic } of inputs) if (topic !== undefined) this.noteTopic(topic, true, nowMs);
  }

  /** A full table takes no more topics and drops none, because a topic that was dropped would later seem new. */
  private noteTopic(topic: string, isRead: boolean, nowMs: number): void {
    const { topics } = this;
    if (topics.size < TOPICS_MAX && !topics.has(topic)) topics.set(topic, { topic, isRead, firstAtMs: nowMs });
  }
}
