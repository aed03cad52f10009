/** Feeds the history of performance, and runs its queries one at a time, in slices that leave room for heartbeats. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import {
  attributed,
  type PerformanceFacts,
  performanceOf,
  performanceOfProblem,
  performanceOfServices,
} from '@muster/charts';
import type { PerformanceRequest } from '@muster/cluster-api';
import type { Performance, Problem, ServicesPerformance } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { ProblemInputs } from '../recording/problem-inputs.js';

const TICK_MS = 1000;
const ANNOTATE_EVERY_MS = 5000;
/** A slice lasts as long as the rest of the loop did before it, so that a busy loop does not starve a query. */
const SLICE_MS = { least: 5, most: 50 };
const WAITING_MAX = 16;

@Injectable()
export class PerformanceViews implements OnModuleInit, OnModuleDestroy {
  private timersInUse: Timer[] = [];
  /** Equal queries share an answer. */
  private readonly waiting = new Map<string, Promise<unknown>>();
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly inputs: ProblemInputs,
    private readonly cluster: Cluster,
    @Inject(TIMERS) private readonly timers: Timers,
  ) {}

  onModuleInit(): void {
    const [{ history, state }, { timers }] = [this.inputs, this];
    state.reports.baselines.listeners.push((increment, beat) =>
      history.take(attributed(increment, beat), beat, timers.nowUnixMs()),
    );
    this.timersInUse = [
      timers.every(TICK_MS, () => history.tick(timers.nowUnixMs())),
      timers.every(ANNOTATE_EVERY_MS, () => this.annotate()),
    ];
  }

  onModuleDestroy(): void {
    for (const timer of this.timersInUse) timer.cancel();
  }

  ofSubject({ key, row, minutes = 60, until = Infinity }: PerformanceRequest): Promise<Performance> {
    return this.answer(JSON.stringify([key, row, minutes, until]), (facts) => {
      const untilUnixMs = Math.min(until, facts.nowUnixMs);
      return performanceOf({ key, row, fromUnixMs: Math.max(0, untilUnixMs - 60_000 * minutes), untilUnixMs }, facts);
    });
  }

  ofProblem(problem: Problem): Promise<Performance> {
    return this.answer(`${problem.openedAtUnixMs} ${problem.key}`, (facts) => performanceOfProblem(problem, facts));
  }

  ofServices(): Promise<ServicesPerformance> {
    return this.answer('services', performanceOfServices);
  }

  /** Queries with the same `id` must be of the same kind. */
  private async answer<T>(id: string, query: (facts: PerformanceFacts) => Generator<void, T>): Promise<T> {
    const shared = this.waiting.get(id);
    if (shared !== undefined) return shared as Promise<T>;
    if (this.waiting.size >= WAITING_MAX)
      throw new AppError('OVERLOADED', `${WAITING_MAX} queries for charts wait already: try again in a second`, {
        statusCode: 503,
      });
    const answer = this.last.then(() => this.run(query(this.facts()))).finally(() => this.waiting.delete(id));
    this.waiting.set(id, answer);
    this.last = answer.catch(() => undefined);
    return answer;
  }

  private async run<T>(query: Generator<void, T>): Promise<T> {
    for (let untilMs = this.timers.nowMs() + SLICE_MS.least; ;) {
      const { done, value } = query.next();
      if (done) return value;
      const pausedAtMs = this.timers.nowMs();
      if (pausedAtMs < untilMs) continue;
      await new Promise<void>((resolve) => this.timers.immediately(resolve));
      const nowMs = this.timers.nowMs();
      untilMs = nowMs + Math.min(SLICE_MS.most, Math.max(SLICE_MS.least, nowMs - pausedAtMs));
    }
  }

  private annotate(): void {
    const { history, members, reports, nowUnixMs } = this.facts();
    history.sample(members, reports, nowUnixMs);
    history.annotate(members, reports, nowUnixMs);
  }

  private facts(): PerformanceFacts {
    return {
      history: this.inputs.history,
      members: Array.from(this.cluster.membership.all(), ({ record }) => record),
      reports: this.inputs.state.reports.view(this.timers.nowMs()),
      nowUnixMs: Math.round(this.timers.nowUnixMs()),
    };
  }
}
