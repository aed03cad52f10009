/** One situation while it is played: its own services, their customers, and what can be done to them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inTurn, type Program } from '../corpus/deploy/application.js';
import type { Env } from '../corpus/deploy/deployment.js';
import type { Instance } from '../corpus/deploy/instance.js';
import type { LocalDeployment } from '../corpus/deploy/local-deployment.js';
import type { Server } from '../corpus/deploy/servers.js';
import type { Internet } from './internet.js';

export interface Situation {
  readonly name: string;
  /** No other situation uses them, so that each message belongs to one. */
  readonly programs: readonly Program[];
  /** Those that only `play` starts. */
  readonly laterPrograms?: readonly Program[];
  /** Matches the keys of its further problems. */
  readonly keys?: RegExp;
  readonly hasOwnDatabase?: boolean;
  /** Requests to each of its programs. */
  readonly perSecond: number;
  /** Null: no request. */
  readonly path: (isOn: boolean) => string | null;
  /** Begins after the steady traffic. Default: it is on from then. */
  readonly play?: (scene: Scene) => Promise<unknown>;
}

export interface Stage {
  readonly deployment: LocalDeployment;
  readonly internet: Internet;
  readonly musterUrl: string;
  readonly signal: AbortSignal;
}

export const program = (name: string, more: Partial<Program> = {}): Program => ({
  name,
  args: ['service.cjs'],
  ...more,
});
export const chance = (probability: number): boolean => Math.random() < probability;
export const itemPath = (): string => `/items/${Math.ceil(100 * Math.random())}`;

export class Scene {
  isOn = false;
  headers: Env = { 'x-forwarded-proto': 'https' };
  /** The instances that get requests, the oldest first. */
  readonly serving: Instance[] = [];
  readonly answers = { count: 0, good: 0 };
  private sentCount = 0;

  constructor(
    readonly situation: Situation,
    readonly stage: Stage,
    readonly database: Server,
  ) {}

  owns(key: string): boolean {
    const { programs, keys, hasOwnDatabase } = this.situation;
    return (
      programs.some(({ name }) => key === `service/${name}`) ||
      keys?.test(key) === true ||
      (hasOwnDatabase === true && key === this.databaseKey)
    );
  }

  async start(name: string, env: Env = {}): Promise<Instance> {
    const instance = await this.stage.deployment.add(name);
    instance.start({ DATABASE_URL: this.database.url, ...env });
    await instance.ready();
    return instance;
  }

  /** Returns the old instance, which still runs and gets no more requests. */
  async replace(env: Env): Promise<Instance> {
    const old = this.serving[0]!;
    this.serving[0] = await this.start(old.program.name, env);
    return old;
  }

  async wait(seconds: number): Promise<void> {
    await sleep(1000 * seconds, undefined, { signal: this.stage.signal });
  }

  /** Maintenance of its database, from now on. */
  async announce(seconds: number): Promise<void> {
    const body = JSON.stringify({
      kind: 'maintenance',
      key: this.databaseKey,
      forMs: 1000 * seconds,
      reason: this.situation.name,
    });
    const answer = await fetch(`${this.stage.musterUrl}/cluster/problems/silence`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    if (!answer.ok) throw new Error(`the maintenance was refused with ${answer.status}: ${await answer.text()}`);
  }

  /** The requests and health probes of one second, at random times. */
  visit(): void {
    const { perSecond, programs } = this.situation;
    const gapMs = (): number => (-1000 * Math.log(Math.random())) / (perSecond * programs.length);
    for (let ms = gapMs(); ms < 1000; ms += gapMs()) setTimeout(() => void this.request(), ms);
    for (const instance of this.serving) if (chance(0.2)) void this.succeeds(instance, '/healthz');
  }

  private get databaseKey(): string {
    return `dependency/localhost:${new URL(this.database.url).port}`;
  }

  private async request(): Promise<void> {
    const path = this.situation.path(this.isOn);
    if (path === null || this.serving.length === 0) return;
    if (await this.succeeds(inTurn(this.sentCount++, this.serving), path)) this.answers.good += 1;
    this.answers.count += 1;
  }

  private succeeds({ url }: Instance, path: string): Promise<boolean> {
    return fetch(url + path, { headers: this.headers, redirect: 'manual' })
      .then((answer) => answer.arrayBuffer().then(() => answer.ok))
      .catch(() => false);
  }
}
