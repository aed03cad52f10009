/**
 * Measures how the process and its host are doing since the last beat; the same from whatever thread it is read.
 *
 * Measuring only: what is good or bad is decided by the health score.
 */
import { cpus } from 'node:os';
import type { Vitals } from '@muster/contracts';
import { monoMs } from '../runtime/mono-clock.js';
import { type CpuTimes, cpuTimesOf, cpuTimesOfProcStat, hostShare, processShare, ratio } from './cpu-share.js';
import type { HostLimits } from './host-limits.js';
import { treeCpuMicros } from './process-tree.js';

/** A reading over a shorter time is noise, so the previous one is repeated. Milliseconds. */
const WINDOW_MS_MIN = 10;

export type ProcessReadings = Pick<Vitals, 'cpuProcess' | 'cpuHost' | 'memory' | 'unmeasured'>;

/** The vitals that cannot be measured from outside a program. */
const INSIDE = { eventLoop: true, errors: true };
const NO_READINGS = { cpuProcess: 0, cpuHost: 0, memory: 0, unmeasured: { ...INSIDE, cpu: true, memory: true } };

export class ProcessVitals {
  private hostBefore: CpuTimes;
  private microsBefore: number;
  private readAtMs = monoMs();
  private latest: ProcessReadings | null = null;

  /** `of`: the pid of another program, false for one that cannot be measured, and undefined for this process. */
  constructor(
    private readonly limits: HostLimits,
    private readonly of?: number | false,
  ) {
    this.microsBefore = this.cpuMicros();
    this.hostBefore = this.hostTimes();
  }

  /** Readings since the last call; begins a new window. */
  read(): ProcessReadings {
    if (this.of === false) return NO_READINGS;
    const nowMs = monoMs();
    const elapsedMs = nowMs - this.readAtMs;
    if (this.latest !== null && elapsedMs < WINDOW_MS_MIN) return this.latest;
    const micros = this.cpuMicros();
    const host = this.hostTimes();
    const memory = this.limits.memory();
    this.latest = rounded({
      cpuProcess: processShare({
        cpuMicros: micros - this.microsBefore,
        elapsedMs,
        cores: this.limits.cores,
      }),
      cpuHost: hostShare(this.hostBefore, host),
      memory: ratio(memory.usedBytes, memory.limitBytes),
      ...(this.of !== undefined && { unmeasured: INSIDE }),
    });
    this.hostBefore = host;
    this.microsBefore = micros;
    this.readAtMs = nowMs;
    return this.latest;
  }

  private cpuMicros(): number {
    if (typeof this.of === 'number') return treeCpuMicros(this.of);
    const { user, system } = process.cpuUsage();
    return user + system;
  }

  /** `os.cpus()` opens several files per core and is kept for systems without `/proc`. */
  private hostTimes(): CpuTimes {
    return cpuTimesOfProcStat(this.limits.read('proc/stat') ?? '') ?? cpuTimesOf(cpus());
  }
}

/** Rounds to three decimals: the readings are no more precise, and people read beats too. */
function rounded(vitals: ProcessReadings): ProcessReadings {
  const round = (value: number): number => Math.round(value * 1000) / 1000;
  return {
    ...vitals,
    cpuProcess: round(vitals.cpuProcess),
    cpuHost: round(vitals.cpuHost),
    memory: round(vitals.memory),
  };
}
