/** Restarts processes one by one, and stops if the cluster gets worse. `judge` decides, and a `Place` restarts. */
import { messageOf } from '@muster/base';
import type { RaftStatus } from '@muster/contracts';
import { formatCount, formatDuration, formatReason, reasonOf } from '@muster/explain';
import {
  newlyMissed,
  type Observation,
  takesPart,
  type Tally,
  type Verdict,
  verdictOnReturn,
  whyNobodyTakesOver,
  whyNoMajority,
  whyTooManyFail,
} from './judge.js';
import type { Plan, Process, Step } from './plan.js';
import {
  bothOf,
  isIdle,
  NO_WORK,
  since,
  formatWork,
  Tallies,
  tallyOf,
  type Work,
  workAtMember,
  workOfGateway,
} from './traffic.js';

/** Where the processes run. */
export interface Place {
  processes(observation: Observation): Promise<readonly Process[]>;
  /** Why the process cannot be restarted by itself; null if it can. */
  whyNot?(process: Process): string | null;
  /** Stops the process gracefully, and resolves once it has been started again. */
  restart(process: Process): Promise<void>;
  /** The node id of the process; null if it is not a member. */
  nodeIdOf(process: Process, observation: Observation): string | null;
  /** The body of the process's response at that path; null if the request fails. */
  read(process: Process, path: string): Promise<string | null>;
  /** Whether a load balancer may send requests to members of the service. */
  isBalanced(service: string): boolean;
}

/** The requests that a rollout makes to the cluster. */
export interface Cluster {
  poll(): Promise<Observation>;
  /** The status of the coordinator that claims to lead; null if none does. */
  leader(): Promise<RaftStatus | null>;
  /** Transfers leadership. False if the request fails; the leader then hands over when it stops. */
  handOver(): Promise<boolean>;
  drain(nodeId: string): Promise<void>;
  undrain(nodeId: string): Promise<void>;
}

export interface TimeLimits {
  /** Time for a process to become HEALTHY again. Milliseconds. */
  readonly returnMs: number;
  /** Time for requests and WebSockets to end. Milliseconds. */
  readonly finishMs: number;
  /** Time for load balancers to notice that a process left or returned. Milliseconds. */
  readonly balancerMs: number;
}

export interface Listener {
  /** What is being done now, in a few words. */
  doing(process: Process, what: string): void;
  done(process: Process, tookMs: number, notes: readonly string[]): void;
}

export interface RolloutOptions {
  readonly place: Place;
  readonly cluster: Cluster;
  readonly timeouts: TimeLimits;
  readonly listener: Listener;
  readonly stop: AbortSignal;
  /** Aborts the cleanup too. */
  readonly stopAtOnce: AbortSignal;
  readonly clock: { nowMs(): number; pause(ms: number): Promise<void> };
}

export interface Outcome {
  readonly done: readonly Process[];
  /** Where the rollout stopped, and why; null if it finished. */
  readonly halt: {
    readonly process: Process;
    /** The current node id of the process; null if it is not a member. */
    readonly nodeId: string | null;
    readonly why: string;
    readonly isRestarted: boolean;
  } | null;
  /** The unfinished processes, including the one at which the rollout stopped. */
  readonly left: readonly Process[];
  /** A node that is still drained because the drain could not be undone. */
  readonly stillDrained: string | null;
  readonly requests: Tally;
}

const POLL_EVERY_MS = 250;
/** How long a new suspicion or a lost quorum may last before the rollout stops. Milliseconds. */
const DOUBT_MS = 10_000;
/** How long to wait for a new leader after a transfer. Milliseconds. */
const SETTLE_MS = 15_000;
const UNDRAIN_TRIES = 5;

class Halt extends Error {
  override readonly name = 'Halt';
}

export class Rollout {
  private readonly tallies = new Tallies();
  private readonly done: Process[] = [];
  private usual: Tally = { total: 0, failed: 0 };
  private atRestart: Tally = { total: 0, failed: 0 };
  private gateways: readonly Process[] = [];
  private drained: string | null = null;
  private isRestarted = false;
  private missedSinceMs: number | null = null;

  constructor(private readonly options: RolloutOptions) {}

  async run({ steps }: Plan): Promise<Outcome> {
    const processes = await this.options.place.processes(await this.options.cluster.poll());
    this.gateways = processes.filter(({ service }) => service === 'gateway');
    await this.count();
    this.usual = this.atRestart = this.tallies.sum;
    let halt: Outcome['halt'] = null;
    for (const [at, step] of steps.entries()) {
      const { process } = step;
      const startedMs = this.options.clock.nowMs();
      try {
        const notes = await this.renew(step);
        this.done.push(process);
        this.options.listener.done(process, this.options.clock.nowMs() - startedMs, notes);
        const next = steps[at + 1]?.process.service;
        if (next === process.service) await this.untilBalanced(step);
      } catch (error) {
        const next = this.done.includes(process) ? (steps[at + 1]?.process ?? process) : process;
        const observation = await this.options.cluster.poll().catch(() => null);
        const nodeId = observation === null ? null : this.options.place.nodeIdOf(next, observation);
        halt = { process: next, nodeId, why: messageOf(error), isRestarted: this.isRestarted && next === process };
        break;
      }
    }
    const stillDrained = await this.takeBack();
    await this.count();
    return {
      done: this.done,
      halt,
      left: steps.map(({ process }) => process).filter((process) => !this.done.includes(process)),
      stillDrained,
      requests: since(this.usual, this.tallies.sum),
    };
  }

  /** Restarts one process, and returns short notes for its output line. */
  private async renew(step: Step): Promise<string[]> {
    const { place, listener } = this.options;
    const { process, isAlone } = step;
    const notes: string[] = [];
    this.isRestarted = false;
    this.missedSinceMs = null;
    listener.doing(process, 'checks that the others can take over');
    const before = await this.untilDispensable(step);
    const nodeId = place.nodeIdOf(process, before);
    const member = nodeId === null ? undefined : before.membership[nodeId];
    if (process.service === 'coordinator' && !isAlone) notes.push(...(await this.handOver(process, nodeId)));
    else if (nodeId !== null && member !== undefined && !isAlone && process.service !== 'coordinator')
      notes.push(...(await this.empty(process, nodeId, member.marks.length === 0)));
    await this.count();
    this.atRestart = this.tallies.sum;
    this.throwIfStopped();
    listener.doing(process, 'restarts');
    // From here on, the restart completes even if a stop is requested.
    this.isRestarted = true;
    await place.restart(process);
    this.drained = null;
    if (nodeId !== null) await this.untilBack(step, before, member?.incarnation ?? 0);
    const { failed } = since(this.atRestart, this.tallies.sum);
    if (isAlone && failed > 0) notes.push(`${formatCount(failed, 'request')} failed while it was away`);
    return notes;
  }

  /** Waits until others can take over the work of the process, and returns the cluster's state at that time. */
  private async untilDispensable({ process, isAlone }: Step): Promise<Observation> {
    const { cluster, place, timeouts } = this.options;
    let observation = await cluster.poll();
    await this.until(process, timeouts.returnMs, async () => {
      observation = await cluster.poll();
      if (!observation.hasQuorum) return wait('waits: the coordinators have no majority');
      const nodeId = place.nodeIdOf(process, observation);
      if (isAlone || nodeId === null) return { kind: 'done' };
      const why =
        process.service === 'coordinator'
          ? whyNoMajority(await cluster.leader(), nodeId)
          : whyNobodyTakesOver(observation, nodeId);
      return why === null ? { kind: 'done' } : wait(`waits: ${why}`);
    });
    return observation;
  }

  private async handOver(process: Process, nodeId: string | null): Promise<string[]> {
    const { cluster, listener } = this.options;
    if ((await cluster.leader())?.nodeId !== nodeId) return [];
    listener.doing(process, 'hands leadership over');
    if (!(await cluster.handOver())) return [];
    let leaderId: string | undefined;
    await this.until(process, SETTLE_MS, async () => {
      leaderId = (await cluster.leader())?.nodeId;
      return leaderId === undefined || leaderId === nodeId ? wait('waits for another leader') : { kind: 'done' };
    });
    return [`${leaderId} leads now`];
  }

  /** Drains the member, and waits a bounded time for its current work. */
  private async empty(process: Process, nodeId: string, mayDrain: boolean): Promise<string[]> {
    const { cluster, place, timeouts, clock, listener } = this.options;
    if (mayDrain) {
      listener.doing(process, 'drains');
      this.drained = nodeId;
      await cluster.drain(nodeId);
    }
    const drainedMs = clock.nowMs();
    const noticedMs = drainedMs + (place.isBalanced(process.service) ? timeouts.balancerMs : 0);
    const endMs = Math.max(noticedMs, drainedMs + timeouts.finishMs);
    let work: Work | null = NO_WORK;
    for (;;) {
      this.throwIfStopped();
      work = process.service === 'gateway' ? await this.workOf(process) : await this.workAt(nodeId);
      const nowMs = clock.nowMs();
      if (nowMs >= endMs) break;
      if (nowMs >= noticedMs && work !== null && isIdle(work)) return [];
      const isDone = work !== null && isIdle(work);
      const left = `${formatDuration(endMs - nowMs)} left at most`;
      listener.doing(
        process,
        isDone
          ? 'drains: load balancers get a moment to notice'
          : `drains: ${formatWork(work ?? NO_WORK) || 'requests'} under way, ${left}`,
      );
      await clock.pause(POLL_EVERY_MS);
    }
    if (work === null)
      throw new Halt("a gateway keeps sending it requests: check that gateway's connection to the cluster");
    return isIdle(work) ? [] : [`${formatWork(work)} did not end in time`];
  }

  private async workOf(gateway: Process): Promise<Work> {
    const metrics = await this.options.place.read(gateway, '/metrics');
    return metrics === null ? NO_WORK : workOfGateway(metrics);
  }

  /** The member's work in flight over all gateways; null while any of them still routes to it. */
  private async workAt(nodeId: string): Promise<Work | null> {
    const answers = await Promise.all(this.gateways.map((one) => this.options.place.read(one, '/cluster/routes')));
    return answers
      .filter((answer) => answer !== null)
      .map((answer) => workAtMember(JSON.parse(answer), nodeId))
      .reduce((sum, one) => (sum === null || one === null ? null : bothOf(sum, one)), NO_WORK);
  }

  private async untilBack({ process, isAlone }: Step, before: Observation, incarnation: number): Promise<void> {
    const { cluster, place, timeouts } = this.options;
    await this.until(process, timeouts.returnMs, async () => {
      const observation = await cluster.poll();
      const nodeId = place.nodeIdOf(process, observation);
      this.throwIfWorse(before, observation, nodeId);
      await this.count();
      const failing = whyTooManyFail(this.usual, since(this.atRestart, this.tallies.sum));
      // Requests to the only process of a service are bound to fail, and the operator has accepted that.
      if (failing !== null && !isAlone) throw new Halt(failing);
      const member = nodeId === null ? undefined : observation.membership[nodeId];
      const verdict = verdictOnReturn(member, incarnation);
      if (verdict.kind !== 'done' || process.service !== 'coordinator') return verdict;
      return takesPart(await cluster.leader(), nodeId ?? '') ? verdict : wait('catches up with the log');
    });
  }

  /** Gives load balancers time to use the process again before the next one stops. */
  private async untilBalanced({ process }: Step): Promise<void> {
    const { place, timeouts, clock, listener } = this.options;
    if (!place.isBalanced(process.service)) return;
    const endMs = clock.nowMs() + timeouts.balancerMs;
    while (clock.nowMs() < endMs) {
      this.throwIfStopped();
      listener.doing(process, 'is back; load balancers get a moment to notice');
      await clock.pause(POLL_EVERY_MS);
    }
  }

  private async until(process: Process, withinMs: number, probe: () => Promise<Verdict>): Promise<void> {
    const { clock, listener } = this.options;
    const startedMs = clock.nowMs();
    for (;;) {
      this.throwIfStopped();
      const verdict = await probe();
      if (verdict.kind === 'done') return;
      if (verdict.kind === 'stop') throw new Halt(`it ${verdict.why}`);
      const pastMs = clock.nowMs() - startedMs;
      if (pastMs > withinMs) throw new Halt(`it ${verdict.why}, after ${formatDuration(pastMs)}`);
      listener.doing(process, `${verdict.why} (${formatDuration(pastMs)} of ${formatDuration(withinMs)} at most)`);
      await clock.pause(POLL_EVERY_MS);
    }
  }

  /** Halts at once if another member is DOWN. A suspicion or a lost quorum gets `DOUBT_MS` to clear. */
  private throwIfWorse(before: Observation, now: Observation, own: string | null): void {
    const missed = newlyMissed(before, now, own);
    const down = missed.find(({ status }) => status === 'DOWN');
    if (down !== undefined) throw new Halt(`${down.nodeId} went DOWN meanwhile: ${formatReason(reasonOf(down))}`);
    const nowMs = this.options.clock.nowMs();
    if (missed.length === 0 && now.hasQuorum) this.missedSinceMs = null;
    else this.missedSinceMs ??= nowMs;
    if (this.missedSinceMs === null || nowMs - this.missedSinceMs < DOUBT_MS) return;
    const [first] = missed;
    throw new Halt(
      first === undefined
        ? 'the coordinators lost their majority'
        : `${first.nodeId} is SUSPECT since then: ${formatReason(reasonOf(first))}`,
    );
  }

  private throwIfStopped(): void {
    if (this.options.stop.aborted) throw new Halt('you stopped it');
  }

  private async count(): Promise<void> {
    await Promise.all(
      this.gateways.map(async (gateway) => {
        const metrics = await this.options.place.read(gateway, '/metrics');
        if (metrics !== null) this.tallies.note(gateway.name, tallyOf(metrics));
      }),
    );
  }

  /** Undoes the rollout's drain. Returns the node that is still drained, or null. */
  private async takeBack(): Promise<string | null> {
    const { cluster, clock, stopAtOnce } = this.options;
    for (let tries = 0; this.drained !== null && tries < UNDRAIN_TRIES && !stopAtOnce.aborted; tries++) {
      try {
        await cluster.undrain(this.drained);
        this.drained = null;
      } catch {
        await clock.pause(POLL_EVERY_MS * 2 ** tries);
      }
    }
    return this.drained;
  }
}

const wait = (why: string): Verdict => ({ kind: 'wait', why });
