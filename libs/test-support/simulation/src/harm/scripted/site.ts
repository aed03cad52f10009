/** Holds a few services that a stage starts and stops itself, and their leader. */
import { MemoryLeader } from '@muster/problems';
import { reasonFields } from '@muster/wording';
import { createVisitors } from '../../member/clients.js';
import { Member } from '../../member/member.js';
import type { Work } from '../../member/work.js';
import { SeededRandom } from '../../seeded-random.js';
import { type Period, unixMsOf } from '../../week/calendar.js';
import { FACTS, SETTINGS } from '../cluster.js';
import { pick } from '../system.js';
import type { Stage } from './stage.js';

export interface Deployment {
  readonly memberCount: number;
  readonly version?: string;
  readonly subscriptions?: string;
}

/** This service takes the requests of users. */
export const SHOP = 'shop';
const BROWSING: Work = { name: 'GET /items', answer: 200, ms: 10 };

export class Site implements Omit<Stage, 'serve'> {
  readonly leader = new MemoryLeader(SETTINGS);
  readonly random: SeededRandom;
  private readonly running = new Map<string, Member[]>();
  private readonly all: Member[] = [];

  constructor(
    seed: number,
    private readonly startedAt: number,
  ) {
    this.random = new SeededRandom(seed).fork('site');
  }

  /** Replaces all members of the service. The old ones leave cleanly. */
  deploy(service: string, { memberCount, version = '1.0', subscriptions = '' }: Deployment, now: number): void {
    for (const member of this.running.get(service) ?? []) {
      this.leader.take({
        kind: 'beat',
        nowMs: this.toMs(now),
        beat: member.beat({ from: now - 1, until: now }, 'left'),
      });
      member.record = {
        ...member.record,
        status: 'LEFT',
        ...reasonFields({ kind: 'left' }),
        changedAtUnixMs: unixMsOf(now),
      };
    }
    const members = Array.from({ length: memberCount }, (_, at) => {
      const nodeId = `${service}-${this.all.length + at + 1}`;
      return new Member({ service, nodeId, tags: { version }, startedAt: now, subscriptions });
    });
    this.all.push(...members);
    this.running.set(service, members);
  }

  /** Gives one piece of work to a random member of the service. */
  give(service: string, work: Work, step: Period, client = 0): void {
    pick(this.random, this.running.get(service)!).receive(work, 1, step, () => client);
  }

  browse(count: number, step: Period): void {
    const visitors = createVisitors('users', count / (step.until - step.from));
    pick(this.random, this.running.get(SHOP)!).receive(BROWSING, count, step, visitors);
  }

  beat(step: Period): void {
    for (const member of [...this.running.values()].flat())
      this.leader.take({ kind: 'beat', nowMs: this.toMs(step.until), beat: member.play(step, this.random) });
  }

  evaluate(now: number): void {
    const facts = { ...FACTS, sinceUnixMs: unixMsOf(this.startedAt), members: this.all.map(({ record }) => record) };
    this.leader.tick({ nowMs: this.toMs(now), nowUnixMs: unixMsOf(now), facts });
  }

  toStage(serve: Stage['serve']): Stage {
    return {
      leader: this.leader,
      serve,
      browse: (count, step) => this.browse(count, step),
      beat: (step) => this.beat(step),
      evaluate: (now) => this.evaluate(now),
    };
  }

  private toMs(second: number): number {
    return 1000 * (second - this.startedAt);
  }
}
