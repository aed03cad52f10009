/**
 * Tracks one member's health from beat to beat. Load is smoothed, so that one busy second does not degrade the member.
 * Grades have hysteresis, so that a borderline score does not flap. Checks, errors and a stalled loop are explicit
 * faults, and are not smoothed. Between beats, growing suspicion lowers the score. Reads no clock.
 */
import type { HealthGate, ScoreTerm } from '@muster/contracts';
import type { ScoreConfig } from './config.js';
import {
  gateOf,
  heartbeatValue,
  namedTerms,
  type Readings,
  type Rhythm,
  scoreOf,
  type TermValues,
  termValues,
} from './score.js';

export type Grade = 'HEALTHY' | 'DEGRADED';

/** All terms are perfect until the first reading. */
const UNKNOWN: TermValues = { heartbeat: 1, cpu: 1, memory: 1, eventLoop: 1, errors: 1, checks: 1, moving: 1 };

export class HealthTracker {
  /** Updated in place by every beat. */
  private values: { -readonly [Name in keyof TermValues]: TermValues[Name] } = { ...UNKNOWN, unmeasured: undefined };
  private readAtMs: number | null = null;
  private current: Grade;
  private latest: number;

  constructor(
    private readonly config: ScoreConfig,
    grade: Grade = 'HEALTHY',
  ) {
    this.current = grade;
    this.latest = scoreOf(config, UNKNOWN);
  }

  /** Takes the readings of a beat. */
  read(readings: Readings, rhythm: Rhythm, nowMs: number): void {
    const fresh = termValues(this.config, rhythm, readings);
    // The first reading counts in full: there is nothing to smooth it with.
    const share =
      this.readAtMs === null ? 1 : 1 - Math.exp(-Math.max(0, nowMs - this.readAtMs) / this.config.smoothingMs);
    const follow = (from: number, to: number): number => from + (to - from) * share;
    const { values } = this;
    values.heartbeat = fresh.heartbeat;
    values.cpu = follow(values.cpu, fresh.cpu);
    values.memory = follow(values.memory, fresh.memory);
    values.eventLoop = follow(values.eventLoop, fresh.eventLoop);
    values.errors = fresh.errors;
    values.checks = fresh.checks;
    values.moving = fresh.moving;
    values.unmeasured = fresh.unmeasured;
    this.readAtMs = nowMs;
    this.regrade();
  }

  /** The score and its terms with the current rhythm, for display. Changes nothing. */
  shown(rhythm: Rhythm): {
    readonly score: number;
    readonly terms: ScoreTerm[];
    readonly gate: HealthGate | null;
  } {
    const values = { ...this.values, heartbeat: heartbeatValue(this.config, rhythm) };
    return { score: scoreOf(this.config, values), terms: namedTerms(this.config, values), gate: gateOf(values) };
  }

  /** Records whether gateways can connect to the member. */
  readServed(isServed: boolean): void {
    if (isServed === ((this.values.served ?? 1) === 1)) return;
    this.values.served = isServed ? 1 : 0;
    this.regrade();
  }

  /** Records whether it keeps up with its peers. Counts from the next reading on. */
  readSpeed(keepsUp: boolean): void {
    if (keepsUp !== ((this.values.speed ?? 1) === 1)) this.values.speed = keepsUp ? 1 : 0;
  }

  /** Takes the rhythm alone, while no beat comes. */
  readRhythm(rhythm: Rhythm): void {
    this.values.heartbeat = heartbeatValue(this.config, rhythm);
    this.regrade();
  }

  get score(): number {
    return this.latest;
  }

  get grade(): Grade {
    return this.current;
  }

  private regrade(): void {
    const score = scoreOf(this.config, this.values);
    this.latest = score;
    if (score < this.config.degradedBelow) this.current = 'DEGRADED';
    else if (score >= this.config.healthyFrom) this.current = 'HEALTHY';
  }
}
