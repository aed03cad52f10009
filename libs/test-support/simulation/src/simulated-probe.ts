/**
 * A probe, with just enough of TCP to decide its result. The target's kernel accepts or refuses the connection, and its
 * process may answer. Lost packets are not retransmitted within the time limit.
 */
import type { ProbeResult } from '@muster/contracts';
import { ScheduledEvent, type Planned, type SimulatedProcess, type VirtualClock } from '@muster/testing';
import { type Link, LOST, type SimulatedNetwork } from './simulated-network.js';

/** What can be probed. */
export interface Target {
  readonly nodeId: string;
  readonly isHostUp: boolean;
  readonly incarnation: number;
  readonly process: SimulatedProcess;
  /** How long its main loop has been stalled. */
  readonly mainLagMs: number;
}

export interface Prober {
  readonly nodeId: string;
  readonly process: SimulatedProcess;
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork;
}

export interface Finding {
  readonly result: ProbeResult;
  readonly mainLagMs: number;
  /** How late the prober's timeout fired; 0 without a timeout. */
  readonly lateMs: number;
}

export function probe(
  asker: Prober,
  target: Target,
  incarnation: number,
  timeLimitMs: number,
  done: (finding: Finding) => void,
): void {
  new Probe(asker, target, incarnation, timeLimitMs, done).send();
}

/** One event, scheduled twice: for the arrival at the target, and for the reply. */
class Probe extends ScheduledEvent {
  private readonly startedAtMs: number;
  private readonly way: Link;
  private timer: Planned | null = null;
  private where: 'under way' | 'on its way back' = 'under way';
  /** When the prober's kernel learns that the connection was accepted. */
  private acceptedAtMs = LOST;
  private answer: ProbeResult = 'silent';
  private mainLagMs = 0;

  constructor(
    private readonly asker: Prober,
    private readonly target: Target,
    private readonly incarnation: number,
    private readonly timeLimitMs: number,
    private done: ((finding: Finding) => void) | null,
  ) {
    super();
    this.startedAtMs = asker.clock.nowMs();
    this.way = asker.network.link(asker.nodeId, target.nodeId);
  }

  send(): void {
    const { clock, process } = this.asker;
    // An unread reply still counts: it is handled before the timeout.
    this.timer = process.wakeAfter(this.timeLimitMs, () => process.immediately(() => this.timeIsUp()));
    const atMs = this.way.arrivalMs(this.startedAtMs);
    if (atMs !== LOST) clock.plan(atMs, this);
  }

  happen(nowMs: number): void {
    if (this.where === 'under way') this.reachTarget(nowMs);
    else this.asker.process.receive(() => this.finish(this.answer, this.mainLagMs, 0));
  }

  private reachTarget(nowMs: number): void {
    const { target } = this;
    if (!target.isHostUp) return;
    if (target.process.presence === 'gone') return this.reply('refused', nowMs);
    this.acceptedAtMs = this.way.back.arrivalMs(nowMs);
    target.process.receive(() => {
      const isIt = target.incarnation === this.incarnation;
      this.mainLagMs = isIt ? target.mainLagMs : 0;
      this.reply(isIt ? 'answered' : 'refused', this.asker.clock.nowMs());
    });
  }

  private reply(answer: ProbeResult, nowMs: number): void {
    this.answer = answer;
    this.where = 'on its way back';
    const atMs = this.way.back.arrivalMs(nowMs);
    if (atMs !== LOST) this.asker.clock.plan(atMs, this);
  }

  private timeIsUp(): void {
    const nowMs = this.asker.clock.nowMs();
    this.finish(this.acceptedAtMs <= nowMs ? 'accepted' : 'silent', 0, nowMs - this.startedAtMs - this.timeLimitMs);
  }

  private finish(result: ProbeResult, mainLagMs: number, lateMs: number): void {
    const { done } = this;
    this.done = null;
    this.timer?.cancel();
    done?.({ result, mainLagMs, lateMs });
  }
}
