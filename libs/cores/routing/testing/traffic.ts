/** Sends requests through a router in virtual time, to members that answer as a script says. Seeded. */
import { type Candidate, type Finding, type Random, Router } from '../src/index.js';

/** Mulberry32: small, and good enough to spread requests. */
export function seeded(seed: number): Random {
  let state = seed >>> 0;
  return {
    nextInt: (bound) => {
      state = (state + 0x6d2b79f5) >>> 0;
      let mixed = Math.imul(state ^ (state >>> 15), state | 1);
      mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
      return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * bound);
    },
  };
}

export interface Script {
  readonly perSecond: number;
  /** The key of the next caller on a sticky route. */
  readonly caller?: () => string;
  readonly answer: (member: number, nowMs: number, caller?: string) => { status: number; latencyMs: number };
}

interface Pending {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly nowMs: number;
  readonly latencyMs: number;
  readonly status: number;
  readonly caller: string | undefined;
  readonly outcome: 'answered';
}

const NOBODY: ReadonlySet<string> = new Set();

export class Traffic {
  readonly router = new Router();
  nowMs = 0;
  /** Called after each answer that was a failure or took long. */
  onFindings: (findings: readonly Finding[]) => void = () => {};
  private readonly random: Random;
  private readonly pending: Pending[] = [];

  /** Members are named by their number. */
  constructor(
    private readonly memberCount: number,
    seed: number,
  ) {
    this.random = seeded(seed);
    const facts = { incarnation: 1, status: 'HEALTHY', healthScore: 100, zone: 'a', marks: [] } as const;
    this.router.update(Array.from({ length: memberCount }, (_, at): Candidate => ({ ...facts, nodeId: String(at) })));
  }

  /** Above 0 and below 1. */
  readonly unit = (): number => (this.random.nextInt(2 ** 30) + 0.5) / 2 ** 30;

  /** Returns the requests of each member, and the number that failed. */
  run(durationMs: number, script: Script): { requests: number[]; failed: number } {
    const counts = { requests: Array.from({ length: this.memberCount }, () => 0), failed: 0 };
    for (const untilMs = this.nowMs + durationMs; this.nowMs < untilMs;) {
      const nowMs = (this.nowMs += (-Math.log(this.unit()) * 1000) / script.perSecond);
      this.finishUntil(nowMs);
      const caller = script.caller?.();
      const affinity = caller === undefined ? null : { key: caller };
      const choice = this.router.choose(
        { nowMs, zone: null, tried: NOBODY, isViewStale: false, affinity },
        this.random,
      );
      if (choice.kind === 'nobody') throw new Error('nobody was chosen');
      const { nodeId } = choice;
      const { status, latencyMs } = script.answer(Number(nodeId), nowMs, caller);
      counts.requests[Number(nodeId)] = (counts.requests[Number(nodeId)] ?? 0) + 1;
      if (status >= 500) counts.failed += 1;
      this.router.started(nodeId, nowMs);
      const endMs = nowMs + latencyMs;
      const at = this.pending.findLastIndex((one) => one.nowMs <= endMs) + 1;
      this.pending.splice(at, 0, {
        nodeId,
        incarnation: 1,
        nowMs: endMs,
        latencyMs,
        status,
        caller,
        outcome: 'answered',
      });
    }
    return counts;
  }

  private finishUntil(untilMs: number): void {
    for (let next = this.pending[0]; next !== undefined && next.nowMs <= untilMs; next = this.pending[0]) {
      this.pending.shift();
      this.router.responded(next);
      this.router.finished(next);
      if (next.status >= 500 || next.latencyMs >= 100) this.onFindings(this.router.findings(next.nowMs));
    }
  }
}
