/**
 * One incarnation of a process that takes leases through the real `LeaseClient`, in the ways in which applications do.
 */
import { JOB_AFTER_CRASH_MS } from '@muster/leases';
import { type Lease, LeaseClient, LeaseError, type LeaseOptions, lockStoreOf, runCoordinatorOf } from '@muster/leasing';
import { ProcessSockets } from './lease-hosts.js';
import { LeaseLink, type LinkWorld } from './lease-link.js';
import type { Claim } from './lease-monitors.js';
import { DRIFT_MAX, type Form, oneOf } from './lease-settings.js';
import { OwnLife } from './own-life.js';

type Options = { readonly [K in keyof LeaseOptions]-?: NonNullable<LeaseOptions[K]> };

const WRITE_EVERY_MS = 400;
const TICK_MS = 3000;
const IDLE_MS_MEAN = 700;
const SCHEDULE_MS_MEAN = 30_000;
const ignore = (): void => undefined;

export class LeaseHolder {
  readonly life: OwnLife;
  readonly link: LeaseLink;
  readonly sockets: ProcessSockets;
  readonly client: LeaseClient;
  /** Rounds that have begun and not ended. */
  busyCount = 0;
  killedMs = Infinity;
  hasReportedExit = false;
  private impairment: 'check' | 'drain' | null = null;

  constructor(
    private readonly world: LinkWorld,
    readonly nodeId: string,
    readonly incarnation: number,
  ) {
    let ids = 0;
    this.life = new OwnLife(world.clock, world.random);
    this.link = new LeaseLink(world, this.life);
    this.sockets = new ProcessSockets(world, world.drawNamespace(), this.life);
    this.client = new LeaseClient({
      transport: this.link,
      timers: this.life,
      sockets: this.sockets,
      holder: () => ({ service: 'billing', nodeId, incarnation }),
      impairment: () => this.impairment,
      newId: () => `${this.name}/${++ids}`,
      random: () => world.random.next(),
      logger: { info: ignore, warn: ignore, error: (_, message) => world.monitors.violate(`${this.name}: ${message}`) },
    });
  }

  get name(): string {
    return `${this.nodeId}#${this.incarnation}`;
  }

  /** Whether the coordinators can have a proof of its end. */
  get isEndKnown(): boolean {
    return this.hasReportedExit || this.sockets.own !== null;
  }

  impair(impairment: 'check' | 'drain' | null): void {
    this.impairment = impairment;
    this.life.receive(() => this.client.healthChanged());
  }

  /** Takes one lease after the other, until the faults end. */
  async run(): Promise<void> {
    const { world } = this;
    const { random, settings } = world;
    for (;;) {
      await this.life.sleep(random.exponential(IDLE_MS_MEAN));
      if (world.isCalm || this.client.isEnding) return;
      const name = `lease-${random.nextInt(settings.names)}`;
      const ttlMs = oneOf(random, settings.ttlsMs);
      const fenced = random.chance(settings.fenced);
      const options = {
        ttlMs,
        keepMs: oneOf(random, [0, 0, 0, 600]),
        freeOnCrash: fenced || random.chance(0.8),
        fenced,
      };
      this.busyCount += 1;
      await this.round(oneOf(random, settings.forms), name, options).catch((error: unknown) => {
        const isExpected = error instanceof LeaseError && ['LEASE_UNAVAILABLE', 'LEASE_STOPPED'].includes(error.code);
        if (!isExpected) world.monitors.violate(`${this.name} got ${String(error)}`);
      });
      this.busyCount -= 1;
    }
  }

  /** Registers a lease that has a signal with the monitors. `afterCrashMs`: the minimum for this form of lease. */
  claim(lease: Lease, { freeOnCrash, keepMs, fenced }: Options, afterCrashMs: number): void {
    const { counts } = this.world;
    const { name, token, signal } = lease;
    if (signal.aborted) return;
    let wasNotified = false;
    signal.addEventListener('abort', () => {
      wasNotified = true;
      if (this.life.host.presence !== 'gone' && (signal.reason as LeaseError).code === 'LEASE_LOST')
        counts.add('losses');
    });
    void this.work({
      holder: this,
      isFenced: fenced,
      name,
      token,
      afterCrashMs: freeOnCrash ? Math.max(keepMs, afterCrashMs) : Infinity,
      // A running process must get the abort event. A paused one can only check the signal when it resumes.
      isLive: () => (this.life.host.presence === 'running' ? !wasNotified : !signal.aborted),
    });
  }

  /** A fenced holder writes for as long as it believes in its lease. */
  private async work(claim: Claim): Promise<void> {
    const { monitors } = this.world;
    monitors.claimed(claim);
    while (claim.isFenced && claim.isLive() && monitors.write(claim)) await this.life.sleep(WRITE_EVERY_MS);
  }

  private round(form: Form, name: string, options: Options): Promise<void> {
    switch (form) {
      case 'lease':
        return this.wait(name, options);
      case 'tryLease':
        return this.client.tryLease(name, options).then((lease) => this.use(lease, options, JOB_AFTER_CRASH_MS));
      case 'lead':
        return this.lead(name, options);
      case 'schedule':
        return this.schedule(name, options);
      case 'lockStore':
        return this.lock(name, options);
      case 'tick':
        return this.tick();
    }
  }

  private async wait(name: string, options: Options): Promise<void> {
    const { random } = this.world;
    const timeout = new AbortController();
    if (random.chance(0.2))
      this.life.wakeAfter(random.exponential(1000), () => timeout.abort(new LeaseError('LEASE_STOPPED', 'enough')));
    await this.use(await this.client.lease(name, { ...options, signal: timeout.signal }), options, 0);
  }

  private async use(lease: Lease | null, options: Options, afterCrashMs: number): Promise<void> {
    if (lease === null) return;
    this.claim(lease, options, afterCrashMs);
    await this.client.channel.options.timers.sleep(this.workMs(options), lease.signal);
    await lease.release();
  }

  /** Leads, through any number of losses, until one term of office has lasted its time. */
  private async lead(name: string, options: Options): Promise<void> {
    const { channel } = this.client;
    const enough = Promise.withResolvers<void>();
    const work = async (lease: Lease): Promise<void> => {
      this.claim(lease, options, 0);
      await channel.options.timers.sleep(this.workMs(options), lease.signal);
      if (!lease.signal.aborted || this.world.isCalm) enough.resolve();
    };
    const leadership = this.client.lead(name, work, { ...options, graceMs: options.freeOnCrash ? options.ttlMs : 0 });
    await enough.promise;
    await leadership.stop();
  }

  /** Runs a job that often fails, at every tick of a scheduler. A run ends only at `signal`, so it uses the grace period. */
  private async schedule(name: string, options: Options): Promise<void> {
    const { life, client, world } = this;
    const { random, counts, monitors } = world;
    const failing = oneOf(random, [0, 0.5, 1]);
    let runningCount = 0;
    const work = (lease: Lease): void => {
      this.claim(lease, options, 0);
      lease.stopping.addEventListener('abort', () => {
        if (!(lease.stopping.reason as Error).message.includes('gives up')) return;
        counts.add('givenWay');
        if (runningCount > 0 && !lease.signal.aborted) counts.add('runsInGrace');
      });
    };
    const job = async ({ signal }: Lease): Promise<void> => {
      runningCount += 1;
      await client.channel.options.timers.sleep(this.workMs(options), signal);
      runningCount -= 1;
      // After a recovery, the reason of a lost lease may also say that an earlier holder has released it.
      if (signal.aborted && (signal.reason as Error).message === `the lease '${name}' was released`)
        monitors.violate(`${this.name} has released ${name} during a run`);
      if (random.chance(failing)) throw new Error('the run has failed');
    };
    const graceMs = oneOf(random, [0, options.ttlMs / 2, 3 * options.ttlMs]);
    const leadership = client.lead(name, work, { ...options, graceMs, failureThreshold: oneOf(random, [1, 3]) });
    const endMs = life.nowMs() + random.exponential(SCHEDULE_MS_MEAN);
    while (life.nowMs() < endMs && !world.isCalm && !client.isEnding) {
      leadership.run(job).catch(ignore);
      await life.sleep(options.ttlMs / 2);
    }
    await leadership.stop();
  }

  /** As `@nestjs/locks` does: it counts from each call, and renews every third of the time to live. */
  private async lock(name: string, options: Options): Promise<void> {
    const { life, client } = this;
    const { ttlMs, freeOnCrash, fenced } = options;
    const store = lockStoreOf(client, { freeOnCrash, fenced });
    const owner = client.channel.options.newId();
    const lastsMs = ttlMs * (1 - 2 * DRIFT_MAX);
    let untilMs = life.nowMs() + lastsMs;
    const isLive = (): boolean => life.nowMs() < untilMs;
    const lock = await store.acquire(name, owner, ttlMs);
    if (!lock.acquired) return;
    const afterCrashMs = freeOnCrash ? JOB_AFTER_CRASH_MS : Infinity;
    if (isLive())
      void this.work({ holder: this, isFenced: fenced, name, token: lock.fencingToken, afterCrashMs, isLive });
    for (const endMs = life.nowMs() + this.workMs(options); isLive() && life.nowMs() < endMs;) {
      await life.sleep(ttlMs / 3);
      const sentMs = life.nowMs();
      const isRenewed = await store.renew(name, owner, ttlMs);
      untilMs = isRenewed && isLive() ? sentMs + lastsMs : -Infinity;
    }
    untilMs = -Infinity;
    await store.release(name, owner);
  }

  /** All instances ask for the same tick, each at its own time. */
  private async tick(): Promise<void> {
    const { clock, settings, monitors } = this.world;
    const requestedMs = clock.nowMs();
    const name = `tick-${Math.floor(requestedMs / TICK_MS)}`;
    const ttlMs = Math.max(...settings.ttlsMs);
    if (await runCoordinatorOf(this.client).shouldRun(name, ttlMs)) monitors.ticked(this, name, { requestedMs, ttlMs });
  }

  private workMs({ ttlMs }: Options): number {
    return this.world.random.between(0, 1.5 * ttlMs);
  }
}
