/** Holders and one keeper in virtual time, with a log that agrees at once and a network that a test can disturb. */
import type { LeaseRequest } from '@muster/contracts';
import { type JobView, type LeasesCommand, WITNESSES_FROM } from '@muster/leases';
import { TestTimers } from '@muster/testing';
import { LeaseClient, LeaseKeeper, LeaseState, LeaseWaits, type Sockets } from '../src/index.js';

/** A host without witnesses. */
const NO_SOCKETS: Sockets = {
  place: () => null,
  bindForLife: () => null,
  follow: () => Promise.resolve('unreached'),
  canBind: () => false,
};

export class Rig {
  errorMessages = true;
  /** With a number, each attempt runs out of time, and its answer comes this much after that. */
  lateByMs: number | null = null;
  readonly timers = new TestTimers();
  readonly requests: LeaseRequest[] = [];
  readonly commands: LeasesCommand[] = [];
  /** Nodes that the membership does not have as serving. */
  readonly outOfService = new Set<string>();
  readonly lines: string[] = [];
  /** Runs before a request arrives, and before its answer does. */
  onRequest: (request: LeaseRequest) => unknown = () => undefined;
  onAnswer: (request: LeaseRequest) => unknown = () => undefined;
  readonly state = new LeaseState((error) => void this.lines.push(String(error)));
  private count = 0;
  private readonly impairments = new Map<string, 'check' | 'drain' | null>();
  private readonly clients: LeaseClient[] = [];

  private readonly waits = new LeaseWaits(this.state, this.timers);
  readonly keeper = new LeaseKeeper({
    state: this.state,
    timers: this.timers,
    nowUnixMs: () => this.nowMs,
    settings: { freeOnCrash: false, pauseMs: 0, perServiceMax: 500, totalMax: 500 },
    serves: (_, nodeId) => !this.outOfService.has(nodeId),
    log: {
      leaderState: () => ({ isLeader: true, term: 1 }),
      onLeaderState: () => undefined,
      group: () => 'group',
      stateVersion: () => WITNESSES_FROM,
      propose: (command) => {
        this.commands.push(command);
        return Promise.resolve(this.state.apply(command, { index: ++this.count, term: 1 }).leases ?? null);
      },
    },
  });

  get nowMs(): number {
    return this.timers.nowMs();
  }

  get jobs(): JobView[] {
    return this.keeper.lessor.sweepJobs(this.nowMs);
  }

  holder(nodeId: string): LeaseClient {
    const note = (_: object, line: string): void => void this.lines.push(line);
    const client = new LeaseClient({
      impairment: () => this.impairments.get(nodeId) ?? null,
      holder: () => ({ service: 'billing', nodeId, incarnation: 1 }),
      timers: this.timers,
      sockets: NO_SOCKETS,
      errorMessages: this.errorMessages,
      newId: () => `id-${++this.count}`,
      random: () => 0.5,
      logger: { info: () => undefined, warn: note, error: note },
      transport: {
        steps: async (request, timeoutMs, onLate) => {
          this.requests.push(request);
          await this.onRequest(request);
          const results = [...((await this.keeper.perform(request)) ?? [])];
          await this.onAnswer(request);
          const answer = { group: 'group', isForwarded: false, results };
          if (this.lateByMs === null) return answer;
          this.timers.wakeAfter(timeoutMs + this.lateByMs, () => onLate?.(answer));
          await this.timers.sleep(timeoutMs);
          throw new Error('no answer in time');
        },
        wait: async (request, _, signal) => ({ ended: await this.waits.ended(request, signal) }),
      },
    });
    this.clients.push(client);
    return client;
  }

  impair(nodeId: string, impairment: 'check' | 'drain' | null): void {
    this.impairments.set(nodeId, impairment);
    for (const client of this.clients) client.healthChanged();
  }

  declareCrashed(nodeId: string): void {
    this.state.followMembership([{ kind: 'transition', member: { nodeId, incarnation: 1 }, failure: 'crashed' }]);
  }

  /** The process reports its exit, and is then declared crashed. */
  exit(nodeId: string): void {
    this.keeper.exitReported({ nodeId, incarnation: 1 });
    this.declareCrashed(nodeId);
  }

  holderOf(name: string): string | null {
    return this.state.table.lease({ service: 'billing', name })?.holding?.nodeId ?? null;
  }

  async pass(forMs: number): Promise<void> {
    await this.timers.advance(forMs);
  }

  /** Lets time pass until the promise is settled. */
  async result<T>(promise: Promise<T>): Promise<T> {
    const seen = { isSettled: false };
    void Promise.allSettled([promise]).then(() => (seen.isSettled = true));
    for (const endMs = this.nowMs + 120_000; !seen.isSettled; await this.pass(50))
      if (this.nowMs > endMs) throw new Error('the promise was not settled within two minutes');
    return promise;
  }
}
