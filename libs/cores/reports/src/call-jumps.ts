/** When the calls of one process to a database have last become several times as many, within seconds. */
import type { CallReport } from '@muster/contracts';
import { WINDOW_MS } from './failing.js';
import { JUMP, SURGE_TIMES, TOGETHER_MS, WARM_MS } from './policy.js';
import { systemOf } from './systems.js';

export interface Jump {
  readonly atMs: number;
  /** The most calls in a window of the minute before. */
  readonly before: number;
}

/** Calls that pile up at a stalled server grow by their usual number in each window, so they never jump. */
export const demandOf = ({ n, slow = 0 }: CallReport): number => Math.max(n, slow);

const EVERY_MS = WINDOW_MS / 2;

export class CallJumps {
  /** By target. The newest sample comes first. */
  private targets = new Map<string, { readonly samples: readonly number[]; readonly jump: Jump | undefined }>();
  private sampledAtMs = -Infinity;
  private firstAtMs: number | undefined;

  /** `isNewLoad`: even its first calls are a jump. */
  constructor(private readonly isNewLoad: boolean) {}

  of(to: string): Jump | undefined {
    return this.targets.get(to)?.jump;
  }

  take(calls: readonly CallReport[], nowMs: number): void {
    if (nowMs - this.sampledAtMs < EVERY_MS) return;
    const { targets } = this;
    const hasPast = nowMs - (this.firstAtMs ??= nowMs) >= WARM_MS || this.isNewLoad;
    [this.targets, this.sampledAtMs] = [new Map(), nowMs];
    for (const call of calls) {
      if (!systemOf(call.to.slice(0, call.to.indexOf(':')))?.isDatabase) continue;
      const demand = demandOf(call);
      const { samples = [], jump: last } = targets.get(call.to) ?? {};
      // The window of the last sample overlaps this one.
      const before = Math.max(0, ...samples.slice(1));
      const exceeds = (count: number): boolean => demand >= SURGE_TIMES * count + JUMP.more;
      const lasting = last !== undefined && exceeds(last.before) ? last : undefined;
      // One step shows as a rise until the window has filled, and keeps its first date.
      const isNew = hasPast && exceeds(before) && nowMs - (lasting?.atMs ?? -Infinity) > TOGETHER_MS;
      this.targets.set(call.to, {
        samples: [demand, ...samples].slice(0, JUMP.historyMs / EVERY_MS),
        jump: isNew ? { atMs: nowMs, before } : lasting,
      });
    }
  }
}
