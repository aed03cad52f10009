/**
 * Real gossip cores in the processes of a simulated `World`, linked to its coordinator as in apps/coordinator.
 *
 * Gossip draws random numbers of its own. A run therefore equals the run without gossip until gossip changes a decision.
 */
import {
  failuresToSpread,
  type Now,
  Observer,
  type ObserverInput,
  type ObserverOptions,
  type Survey,
  toSurvey,
} from '@muster/evidence';
import { type Effect, Gossip, type Input, type Message, type Report } from '@muster/gossip';
import type { Planned, SimulatedProcess } from '@muster/testing';
import { SeededRandom } from '../seeded-random.js';
import { LAN } from '../simulated-network.js';
import { COORDINATOR, World, type WorldSettings } from '../world.js';

export interface GossipConditions {
  /** Members that answer every request for an indirect probe in this way, without probing. */
  readonly liars?: ReadonlyMap<string, 'ack' | 'nack'>;
  /** Faults of the network spare gossip, as a firewall rule for other ports does. */
  readonly isSpared?: boolean;
  /** Whether the coordinator spreads its decisions. Default true. */
  readonly spreads?: boolean;
}

interface Participant {
  readonly name: string;
  readonly incarnation: number;
  readonly process: SimulatedProcess;
  readonly core: Gossip;
  alarm: Planned | null;
}

const BROADCAST_BYTES = 100;
const addressOf = (name: string) => ({ host: name, port: 7946 });

export class GossipBeside {
  readonly world: World;
  /** Surveys that have ended. Count. */
  surveys = 0;
  private readonly participants = new Map<string, Participant>();
  private readonly random: SeededRandom;
  /** The observer takes them with its next input. */
  private readonly results: Survey[] = [];

  constructor(
    settings: WorldSettings,
    plan: (world: World) => void,
    private readonly conditions: GossipConditions = {},
  ) {
    this.random = new SeededRandom(settings.seed).fork('gossip');
    this.world = new World(settings, (options, now) => this.observer(options, now));
    plan(this.world);
    const { onStarted } = this.world;
    this.world.onStarted = (node, life) => {
      onStarted?.(node, life);
      this.start(node.nodeId, node.incarnation, node.main);
    };
  }

  /** Whether all running members take this one for failed. */
  isKnownDead(name: string): boolean {
    return [...this.participants.values()].every(
      ({ core, process }) => process.presence === 'gone' || core.member(name)?.condition === 'dead',
    );
  }

  private observer(options: ObserverOptions, startedAt: Now): Observer {
    const observer = new Observer(options, startedAt);
    const step = observer.step.bind(observer);
    observer.step = (input, now) => {
      const surveyed = this.results.splice(0).map((survey): ObserverInput => ({ kind: 'surveyed', ...survey }));
      const effects = [input, ...surveyed].flatMap((one) => step(one, now));
      if (input.kind === 'role') this.start(COORDINATOR, now.unixMs, this.world.coordinator.process);
      if (input.kind === 'changes' && this.conditions.spreads !== false)
        for (const { nodeId, incarnation } of failuresToSpread(input.changes, options.membership))
          this.instruct('declare-dead', nodeId, incarnation);
      for (const nodeId of effects.flatMap((effect) => (effect.kind === 'report' ? (toSurvey(effect.note) ?? []) : [])))
        this.instruct('survey', nodeId, observer.incarnation(nodeId));
      return effects;
    };
    return observer;
  }

  private instruct(kind: 'survey' | 'declare-dead', node: string, incarnation: number | null): void {
    const coordinator = this.participants.get(COORDINATOR);
    if (coordinator !== undefined && this.participants.get(node)?.incarnation === incarnation)
      this.give(coordinator, { kind, node });
  }

  private start(name: string, incarnation: number, process: SimulatedProcess): void {
    const nowMs = this.world.clock.nowMs();
    const own = { name, address: addressOf(name), meta: new Uint8Array(), incarnation: 1 + Math.floor(nowMs / 1000) };
    const core = new Gossip({ ...own, random: () => this.random.next(), sizeOf: () => BROADCAST_BYTES }, nowMs);
    const participant = { name, incarnation, process, core, alarm: null };
    this.participants.set(name, participant);
    this.give(participant, { kind: 'join', addresses: [COORDINATOR, 'node-1', 'node-2'].map(addressOf) });
  }

  private give(to: Participant, input: Input): void {
    for (const effect of to.core.step(input, this.world.clock.nowMs())) this.perform(to, effect);
  }

  private perform(by: Participant, effect: Effect): void {
    const { clock } = this.world;
    switch (effect.kind) {
      case 'arm':
        by.alarm?.cancel();
        by.alarm = by.process.wakeAfter(effect.atMs - clock.nowMs(), () => this.give(by, { kind: 'alarm' }));
        return;
      case 'send':
        return this.send(by, effect.to.host, effect.messages);
      case 'knock':
        return this.knock(by, effect.node, effect.seq);
      case 'exchange':
        return this.carry(by.name, effect.with.host, (other) => {
          const knowledge = other.core.knowledge(effect.isJoin, clock.nowMs());
          this.give(other, { kind: 'told-all', knowledge: by.core.knowledge(effect.isJoin, clock.nowMs()) });
          this.reply(other.name, by, { kind: 'told-all', knowledge });
        });
      case 'report':
        return this.note(effect.report);
      case 'gone':
    }
  }

  private note(report: Report): void {
    if (report.kind !== 'surveyed') return;
    const { name: nodeId, reachedBy, missedBy } = report;
    this.surveys += 1;
    this.results.push({ nodeId, incarnation: this.participants.get(nodeId)?.incarnation ?? 0, reachedBy, missedBy });
  }

  private knock(by: Participant, name: string, seq: number): void {
    const node = this.world.nodes.find(({ nodeId }) => nodeId === name);
    if (node?.isHostUp === true && !node.isRunning) this.reply(name, by, { kind: 'knocked', seq, result: 'refused' });
    else this.carry(by.name, name, () => this.reply(name, by, { kind: 'knocked', seq, result: 'answered' }));
  }

  private send(by: Participant, to: string, messages: readonly Message[]): void {
    this.carry(by.name, to, (other) => {
      const [first] = messages;
      const lie = this.conditions.liars?.get(to);
      if (lie === undefined || first?.kind !== 'ask-ping')
        return this.give(other, { kind: 'packet', from: addressOf(by.name), messages });
      // A liar also answers in the name of other helpers, as far as it can guess their numbers.
      const guesses = [0, -2, -1, 1, 2].map((off) => ({ kind: lie, seq: first.seq + off, payload: new Uint8Array() }));
      this.send(other, by.name, guesses);
    });
  }

  private reply(from: string, to: Participant, input: Input): void {
    this.carry(from, to.name, (present) => this.give(present, input));
  }

  private carry(from: string, to: string, deliver: (to: Participant) => void): void {
    const { clock, network } = this.world;
    const link = this.conditions.isSpared === true ? LAN : network.weather(from, to);
    if (link.isCut || this.random.chance(link.lossRate)) return;
    const overtakenMs = this.random.chance(link.reorderRate) ? this.random.between(0, link.reorderMs) : 0;
    const delayMs = link.delayMsMin + this.random.exponential(link.delayMsTail) + overtakenMs;
    clock.at(Math.max(clock.nowMs() + delayMs, link.cloggedUntilMs), () => {
      const receiver = this.participants.get(to);
      receiver?.process.receive(() => deliver(receiver));
    });
  }
}
