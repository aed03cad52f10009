/** The link from one holder to the coordinators. Each message may be lost, delayed, reordered or duplicated. */
import type { LeaseAnswer, LeaseRequest, LeaseWait, LeaseWaitAnswer } from '@muster/contracts';
import type { LeaseTransport } from '@muster/leasing';
import type { CoordinatorWorld, LeaseCoordinator, Serving } from './lease-coordinator.js';
import type { OwnLife } from './own-life.js';

export interface LinkWorld extends CoordinatorWorld {
  readonly coordinators: readonly LeaseCoordinator[];
  admits(request: LeaseRequest): boolean;
}

/** Resolves with null for a 503. */
type Handler<T> = (serving: Serving, coordinator: LeaseCoordinator) => Promise<T | null>;

const LATE_MS_MEAN = 1200;
// Made once, because a stack trace costs more than a simulated request.
const SILENT = new Error('no answer in time');
const REFUSED = new Error('connection refused');
const UNAVAILABLE = new Error('the coordinator cannot answer now');

export class LeaseLink implements LeaseTransport {
  readonly cutUntilMs = { requests: 0, answers: 0 };
  refusedUntilMs = 0;
  private position: number;

  constructor(
    private readonly world: LinkWorld,
    private readonly life: OwnLife,
  ) {
    this.position = world.random.nextInt(world.coordinators.length);
  }

  steps(leaseRequest: LeaseRequest, timeoutMs: number, onLate?: (answer: LeaseAnswer) => void): Promise<LeaseAnswer> {
    const { log, settings } = this.world;
    const request = settings.namesGroup ? leaseRequest : { ...leaseRequest, group: undefined };
    const perform = async ({ keeper, group }: Serving): Promise<LeaseAnswer | null> => {
      const results = this.world.admits(request) ? await keeper.perform(request) : null;
      return results && { group, isForwarded: false, results: [...results] };
    };
    const handle: Handler<LeaseAnswer> = (serving, { isCut }) => {
      if (serving.leaderState.isLeader) return perform(serving);
      const leader = isCut || log.leader?.isCut !== false ? null : log.leader.serving;
      return new Promise((resolve) =>
        leader === null ? resolve(null) : leader.life.receive(() => resolve(perform(leader))),
      );
    };
    return this.exchange(timeoutMs, handle, undefined, onLate);
  }

  wait(request: LeaseWait, timeoutMs: number, signal: AbortSignal): Promise<LeaseWaitAnswer> {
    const handle: Handler<LeaseWaitAnswer> = async ({ waits }, { isCut }) =>
      isCut || !this.world.log.hasMajority ? null : { ended: await waits.ended(request) };
    return this.exchange(timeoutMs, handle, signal);
  }

  private exchange<T>(
    timeoutMs: number,
    handle: Handler<T>,
    signal?: AbortSignal,
    onLate?: (value: T) => void,
  ): Promise<T> {
    const { world, life, position } = this;
    const { coordinators, random, settings } = world;
    const coordinator = coordinators[position % coordinators.length] as LeaseCoordinator;
    return new Promise((resolve, reject) => {
      let deliver: typeof onLate = resolve;
      const fail = (error: Error): void => {
        deliver = onLate;
        if (position === this.position && signal?.aborted !== true) this.position += 1;
        reject(error);
      };
      const timer = life.wakeAfter(timeoutMs, () => fail(SILENT));
      const answer = (value: T | null): void =>
        this.carry('answers', () =>
          life.receive(() => {
            timer.cancel();
            if (value === null) fail(UNAVAILABLE);
            else this.afterStall(() => deliver?.(value));
          }),
        );
      const arrive = (): void => {
        const { serving } = coordinator;
        if (serving === null) answer(null);
        else serving.life.receive(() => void handle(serving, coordinator).then(answer));
      };
      if (world.clock.nowMs() < this.refusedUntilMs) {
        timer.cancel();
        return void life.wakeAfter(1, () => fail(REFUSED));
      }
      this.carry('requests', arrive);
      if (!random.chance(settings.duplicates)) return;
      world.counts.add('duplicates');
      world.clock.after(random.exponential(LATE_MS_MEAN), arrive);
    });
  }

  /** The process may stand still between the arrival of an answer and its callback, which then runs before any timer. */
  private afterStall(run: () => void): void {
    const { random, settings, clock, counts } = this.world;
    const { host } = this.life;
    if (!random.chance(settings.pauseAtAnswer)) return run();
    counts.add('pausesAtAnswers');
    host.pause(random.exponential(settings.awayMsMean));
    host.due(() => {
      clock.expectPromises();
      run();
    });
  }

  private carry(way: keyof LeaseLink['cutUntilMs'], arrive: () => void): void {
    const { clock, random, settings } = this.world;
    if (clock.nowMs() < this.cutUntilMs[way] || random.chance(settings.loss / 2)) return;
    clock.after(random.chance(settings.late / 2) ? random.exponential(LATE_MS_MEAN) : random.between(0, 4), arrive);
  }
}
