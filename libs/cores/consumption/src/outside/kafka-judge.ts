/**
 * The groups of one Kafka, from round to round. Keeps observed time, so that a clock that jumps causes no false
 * verdict.
 */
import { GroupJudge, POLL_OUTSIDE_MS } from './group-judge.js';
import type { Doubt } from './partition-track.js';
import type { KafkaReading, Recognise } from './reading.js';

/** Partitions that are read in one round. */
const DOUBTS_MAX = 100;

/** A group whose coordinator moves is listed by no broker until the next one has loaded it. */
const UNLISTED_MS_MAX = 90_000;

export class KafkaJudge {
  readonly groups = new Map<string, GroupJudge>();
  problem = 'the brokers have not been asked yet';
  private readonly unlistedSinceMs = new Map<string, number>();
  private observedMs = 0;
  private polledAtMs: number | null = null;
  private doubtsQueried = 0;

  /** Returns the doubts that the shell is to resolve before the next round. */
  take(reading: KafkaReading, nowMs: number, recognise: Recognise): Doubt[] {
    const passedMs = nowMs - (this.polledAtMs ?? nowMs);
    this.observedMs += passedMs > 0 && passedMs < 2 * POLL_OUTSIDE_MS ? passedMs : POLL_OUTSIDE_MS;
    this.polledAtMs = nowMs;
    this.problem = reading.problem;
    const missing = new Map(this.groups);
    for (const one of reading.groups) {
      const judge = this.groups.get(one.group) ?? new GroupJudge(one.group);
      this.groups.set(one.group, judge);
      missing.delete(one.group);
      this.unlistedSinceMs.delete(one.group);
      judge.take(one, this.observedMs, recognise);
    }
    for (const [group, judge] of missing) {
      const phase = reading.isComplete ? 'unlisted' : 'unavailable';
      judge.take({ phase, partitions: [] }, this.observedMs, recognise);
      if (reading.isComplete) this.forgetInTime(group);
    }
    return this.nextDoubts();
  }

  private forgetInTime(group: string): void {
    const sinceMs = this.unlistedSinceMs.get(group) ?? this.observedMs;
    this.unlistedSinceMs.set(group, sinceMs);
    if (this.observedMs - sinceMs < UNLISTED_MS_MAX) return;
    this.groups.delete(group);
    this.unlistedSinceMs.delete(group);
  }

  /** Round-robin, so that doubts which cannot be resolved do not keep the others waiting. */
  private nextDoubts(): Doubt[] {
    const doubts = [...this.groups.values()].flatMap((judge) => judge.doubts);
    if (doubts.length <= DOUBTS_MAX) return doubts;
    return Array.from({ length: DOUBTS_MAX }, () => doubts[this.doubtsQueried++ % doubts.length]!);
  }
}
