/** Holds the members of a system and their leader, which runs the real `step`. */
import type { Beat } from '@muster/contracts';
import { MemoryLeader } from '@muster/problems';
import { Marks } from '../incidents/marks.js';
import { SeededRandom } from '../seeded-random.js';
import { type Period, unixMsOf } from '../week/calendar.js';
import { Agent, type Ending } from './agent.js';
import { type Fate, listEndings } from './endings.js';
import { type Hop, nameDigest, type Operation, type System } from './system.js';

/** The defaults of a coordinator. */
const SETTINGS = { receiver: 'r', closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };
const FACTS = { brakes: [], groups: [], kafkas: [], bus: null, minMembers: {}, graceMs: 60_000 };
const BYSTANDER: { readonly ending: Ending; readonly perSecond: number } = {
  ending: { series: 'GET /items', answer: 200, ms: 10 },
  perSecond: 50,
};

export class Cluster {
  readonly leader = new MemoryLeader(SETTINGS);
  private readonly random: SeededRandom;
  private readonly marks = new Marks();
  /** The running members of each hop. */
  private readonly agents: Agent[][];
  private readonly bystanders: Agent[];
  private readonly departed: Agent[] = [];
  private readonly endings = new Map<Operation, Map<Fate, (Ending | undefined)[]>>();

  constructor(
    private readonly system: System,
    private readonly startedAt: number,
    private readonly onBeat?: (beat: Beat) => void,
  ) {
    this.random = new SeededRandom(system.seed).fork('members');
    this.agents = system.hops.map((hop) => this.start(hop, '1.0', startedAt));
    this.bystanders = Array.from({ length: system.bystanderCount }, (_, at) =>
      this.start({ service: `other${at}`, memberCount: 1, hasHandlers: false }, '1.0', startedAt),
    ).flat();
  }

  /** Passes requests with the same fate through all hops. */
  serve(operation: Operation, fate: Fate, count: number, step: Period): void {
    if (count === 0) return;
    for (const [at, ending] of this.findEndings(operation, fate).entries())
      if (ending !== undefined) this.deal(at, count, (agent, part) => agent.begin(ending, part, step));
  }

  serveUnmatched(count: number): void {
    this.deal(0, count, (agent, part) => agent.countUnmatched(part));
  }

  /** Replaces all members of the last hop with those of a new version. */
  release(now: number): void {
    for (const agent of this.agents.pop()!) {
      this.hear(agent.beat({ from: now - 1, until: now }, 'left'), now);
      agent.record = { ...agent.record, status: 'LEFT', reason: 'left', changedAtUnixMs: unixMsOf(now) };
      this.departed.push(agent);
    }
    this.agents.push(this.start(this.system.hops.at(-1)!, '1.1', now));
  }

  sendHeartbeats(step: Period): void {
    for (const agent of this.bystanders) {
      agent.begin(BYSTANDER.ending, this.random.poisson(BYSTANDER.perSecond * (step.until - step.from)), step);
      this.hear(agent.beat(step), step.until);
    }
    for (const peers of this.agents)
      for (const agent of peers)
        this.marks.take(agent, peers, this.hear(agent.beat(step), step.until), unixMsOf(step.until));
  }

  evaluate(now: number): void {
    const members = [...this.agents.flat(), ...this.bystanders, ...this.departed].map(({ record }) => record);
    const facts = { ...FACTS, sinceUnixMs: unixMsOf(this.startedAt), members };
    this.leader.tick({ nowMs: this.toMonotonicMs(now), nowUnixMs: unixMsOf(now), facts });
  }

  private toMonotonicMs(second: number): number {
    return 1000 * (second - this.startedAt);
  }

  private hear(beat: Beat, now: number): Beat {
    this.onBeat?.(beat);
    this.leader.take({ kind: 'beat', nowMs: this.toMonotonicMs(now), beat });
    return beat;
  }

  private start({ service, memberCount, hasHandlers }: Hop, version: string, now: number): Agent[] {
    return Array.from({ length: memberCount }, (_, at) => {
      const nodeId = `${service}-${(version === '1.0' ? 0 : memberCount) + at + 1}`;
      const agent = new Agent({ service, nodeId, version }, now, this.random);
      if (hasHandlers) agent.subscriptions = this.system.operations.map(nameDigest).join('');
      return agent;
    });
  }

  /** Each request goes to a random member of the hop. */
  private deal(hop: number, count: number, give: (agent: Agent, part: number) => void): void {
    const agents = this.agents[hop]!;
    for (let at = 0, left = count; left > 0; at++) {
      const part = at === agents.length - 1 ? left : this.random.binomial(left, 1 / (agents.length - at));
      if (part > 0) give(agents[at]!, part);
      left -= part;
    }
  }

  private findEndings(operation: Operation, fate: Fate): (Ending | undefined)[] {
    const byFate = this.endings.get(operation) ?? this.endings.set(operation, new Map()).get(operation)!;
    return byFate.get(fate) ?? byFate.set(fate, listEndings(this.system, operation, fate)).get(fate)!;
  }
}
