/** The member that stands for a program: it joins when the program is ready, and reports its checks. */
import { setTimeout as pause } from 'node:timers/promises';
import { Agent, type AgentOptions } from '@muster/agent';
import { withinMs } from '@muster/base';
import type { CheckOutcome, Ending } from '@muster/contracts';
import { runCheck } from '@muster/prober';
import type { RunPlan } from './plan.js';

/** A program that is not ready by then joins as failing, so that people see why. Milliseconds. */
const STARTING_MS = 30_000;
/** Longest time between two checks of a program that is starting. Milliseconds. */
const STARTING_CHECK_MS = 250;
/** A program that we did not start counts as ended once each check was refused this many times in a row. */
const REFUSALS_MIN = 2;
/** The agent's timeout exceeds the check's by this much, because the check gives the better reason. Milliseconds. */
const MARGIN_MS = 500;
/** The report of a crash at start waits this long at most for the list of coordinators. Milliseconds. */
const SEARCH_MS_MAX = 2000;

const isGood = ({ result }: CheckOutcome): boolean => result === 'passing' || result === 'warning';

export class ProgramMember {
  private agent: Agent | null = null;
  private isOver = false;

  /** `pid` is the program's, or false if we did not start it. Then only its port shows that it has ended. */
  constructor(
    private readonly plan: RunPlan,
    private readonly pid: number | false,
    private readonly say: (line: string) => void,
  ) {}

  async join(): Promise<void> {
    const { checks, checkIntervalMs } = this.plan;
    const untilMs = performance.now() + STARTING_MS;
    let isSaid = false;
    for (; !this.isOver; await pause(Math.min(STARTING_CHECK_MS, checkIntervalMs), null, { ref: this.pid === false })) {
      const outcomes = await Promise.all(checks.map((check) => runCheck(check)));
      const bad = outcomes.find((outcome) => !isGood(outcome));
      const isLate = performance.now() >= untilMs;
      const isThere = this.pid !== false || outcomes.some(({ result }) => result !== 'refused');
      if (bad !== undefined && isLate && !isSaid)
        this.say(`it is not ready after ${STARTING_MS / 1000} s: ${bad.detail}`);
      isSaid = isLate;
      if (!this.isOver && (bad === undefined || (isLate && isThere))) return this.begin();
    }
  }

  /** True if the member has joined, and the connections of all its checks are now refused. */
  async hasStoppedListening(): Promise<boolean> {
    if (this.agent === null || this.plan.checks.length === 0) return false;
    const outcomes = await Promise.all(this.plan.checks.map((check) => runCheck(check)));
    return outcomes.every(({ result }) => result === 'refused');
  }

  /** Stops new requests to the program. True if it had joined. */
  async announceLeaving(): Promise<boolean> {
    this.isOver = true;
    await this.agent?.announceLeaving();
    return this.agent !== null;
  }

  async leave(): Promise<void> {
    this.isOver = true;
    await this.agent?.leave();
  }

  /** Reports the ending, then closes lanes and probe port, as a crash does. True if it was a member. */
  async crash(ending: Promise<Ending>): Promise<boolean> {
    this.isOver = true;
    const agent = this.agent ?? new Agent({ ...(await withCoordinators(this.plan.agent)), vitalsOf: false });
    await agent.reportExit(await ending);
    agent.stop();
    return this.agent !== null;
  }

  private async begin(): Promise<void> {
    const { checks, checkIntervalMs: intervalMs, address } = this.plan;
    const agent = (this.agent = new Agent({ ...this.plan.agent, vitalsOf: this.pid }));
    const refusals = new Map<string, number>();
    for (const check of checks) {
      const run = async (): Promise<{ ok: boolean; detail: string }> => {
        const outcome = await runCheck(check);
        refusals.set(check.name, outcome.result === 'refused' ? (refusals.get(check.name) ?? 0) + 1 : 0);
        if (checks.every(({ name }) => (refusals.get(name) ?? 0) >= REFUSALS_MIN)) this.refused(agent, outcome);
        return { ok: isGood(outcome), detail: outcome.detail };
      };
      agent.registerCheck(check.name, run, {
        critical: true,
        verbatim: true,
        intervalMs,
        timeLimitMs: check.timeoutMs + MARGIN_MS,
      });
    }
    this.say(`${agent.nodeId} joins the service ${this.plan.agent.service}${address === null ? '' : ` at ${address}`}`);
    await agent.start();
  }

  private refused(agent: Agent, { detail }: CheckOutcome): void {
    if (this.pid !== false || this.agent !== agent || this.isOver) return;
    agent.stop();
    this.agent = null;
    this.say(`${detail}: ${agent.nodeId} is DOWN until it answers again`);
    void this.join();
  }
}

/** An agent searches for coordinators only once it has started, so one that only reports a crash needs their list. */
async function withCoordinators(options: AgentOptions): Promise<AgentOptions> {
  const { coordinators } = options;
  if (typeof coordinators !== 'function') return options;
  const found = await withinMs(
    coordinators().catch(() => []),
    SEARCH_MS_MAX,
  );
  return found?.length ? { ...options, coordinators: found } : options;
}
