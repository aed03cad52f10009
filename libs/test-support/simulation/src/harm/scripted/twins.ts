/** Lists what calls and queues do that looks like a loss, and is none. Each twin changes at second 0, if it does. */
import type { Work } from '../../member/work.js';
import type { Period } from '../../week/calendar.js';
import { drawMagnitude, pick } from '../system.js';
import { CACHE, type Dependency, describeCaller, LOOKUP, PARTNER, STORE } from './calls.js';
import { JOB, NO_WORKERS, ORDER, WORKER, WORKERS } from './queue.js';
import { SHOP, type Site } from './site.js';

export interface Twin {
  readonly text: string;
  /** True if calls really begin to fail, which is worth a warning. */
  readonly mayWarn?: boolean;
  /** Takes the clients of the requests that arrive in the step. */
  play(clients: readonly number[], step: Period): void;
}

type DrawTwin = (site: Site, startedAt: number, perSecond: number) => Twin;

const covers = ({ from, until }: Period, second: number): boolean => from <= second && second < until;

const playCalls =
  (site: Site, choose: (step: Period) => Work): Twin['play'] =>
  (clients, step) => {
    for (const client of clients) site.give(SHOP, choose(step), step, client);
  };

const failInPart = (site: Site, dependency: Dependency, share: number): Work =>
  describeCaller(dependency, site.random.chance(share) ? 'failed' : 'good');

const drawRetries: DrawTwin = (site, _startedAt, perSecond) => {
  const [dependency, share] = [pick(site.random, [PARTNER, STORE]), pick(site.random, [0.12, 0.2, 0.4])];
  const [good, retried] = [describeCaller(dependency, 'good'), describeCaller(dependency, 'failed', 'good')];
  return {
    text: `${100 * share}% of the calls to ${dependency.call.to} begin to succeed only at the second attempt`,
    // Ten failures within seconds are a warning before any retry is reported.
    mayWarn: share * perSecond >= 0.3,
    play: playCalls(site, ({ from }) => (from >= 0 && site.random.chance(share) ? retried : good)),
  };
};

const drawChronic: DrawTwin = (site) => {
  const [dependency, share] = [pick(site.random, [CACHE, LOOKUP, PARTNER]), pick(site.random, [0.02, 0.05, 0.08])];
  return {
    text: `${100 * share}% of the calls to ${dependency.call.to} always fail`,
    play: playCalls(site, () => failInPart(site, dependency, share)),
  };
};

const drawFallback: DrawTwin = (site) => {
  const [dependency, share] = [pick(site.random, [CACHE, LOOKUP]), pick(site.random, [0.3, 1])];
  return {
    text: `${100 * share}% of the reads from ${dependency.call.to} begin to fail, and the work does without them`,
    mayWarn: true,
    play: playCalls(site, ({ from }) => failInPart(site, dependency, from >= 0 ? share : 0)),
  };
};

/** `findDueAt` says when a job is taken. `deploy` may replace the workers before each step. */
function playJobs(site: Site, findDueAt: (sentAt: number) => number, deploy: (step: Period) => void): Twin['play'] {
  const due: number[] = [];
  return (clients, step) => {
    deploy(step);
    for (const client of clients) {
      site.give(SHOP, ORDER, step, client);
      due.push(findDueAt(step.from));
    }
    for (; (due[0] ?? Infinity) < step.until; due.shift()) site.give(WORKER, JOB, step);
  };
}

const drawDelayed: DrawTwin = (site, startedAt) => {
  const [seconds, isNew] = [drawMagnitude(site.random, 20, 900), site.random.chance(0.3)];
  site.deploy(WORKER, WORKERS, startedAt);
  return {
    text: isNew ? `jobs begin to be delayed by ${seconds} s` : `jobs are delayed by ${seconds} s, and a release comes`,
    play: playJobs(
      site,
      (sentAt) => sentAt + (isNew && sentAt < 0 ? 0 : seconds),
      (step) => !isNew && covers(step, 0) && site.deploy(WORKER, { ...WORKERS, version: '1.1' }, step.from),
    ),
  };
};

const drawBatches: DrawTwin = (site, startedAt) => {
  const [seconds, isOnDemand] = [pick(site.random, [120, 300, 600]), site.random.chance(0.5)];
  const runSeconds = pick(site.random, [10, 40]);
  const findRunAt = (second: number): number => startedAt + seconds * Math.ceil((second - startedAt + 1) / seconds);
  if (!isOnDemand) site.deploy(WORKER, WORKERS, startedAt);
  return {
    text: `a worker ${isOnDemand ? 'starts and ' : ''}drains the queue every ${seconds} s`,
    play: playJobs(site, findRunAt, (step) => {
      // The first wait teaches Muster the schedule. A worker that leaves before that looks like one that was stopped.
      if (step.from === startedAt) return;
      if (isOnDemand && covers(step, findRunAt(step.from - 1))) site.deploy(WORKER, WORKERS, step.from);
      const stopAt = findRunAt(step.from - 1 - runSeconds) + runSeconds;
      if (isOnDemand && covers(step, stopAt)) site.deploy(WORKER, NO_WORKERS, step.from);
    }),
  };
};

const drawRestart: DrawTwin = (site, startedAt) => {
  const [seconds, version] = [pick(site.random, [5, 20, 40]), pick(site.random, ['1.0', '1.1'])];
  site.deploy(WORKER, WORKERS, startedAt);
  return {
    text: `the worker is away for ${seconds} s, and returns as ${version}`,
    play: playJobs(
      site,
      (sentAt) => (sentAt >= 0 ? Math.max(sentAt, seconds) : sentAt),
      (step) => {
        if (covers(step, 0)) site.deploy(WORKER, NO_WORKERS, step.from);
        if (covers(step, seconds)) site.deploy(WORKER, { ...WORKERS, version }, step.from);
      },
    ),
  };
};

const drawUnobserved: DrawTwin = (site) => ({
  text: 'the workers of the queue have no agent',
  play: playCalls(site, () => ORDER),
});

export const TWINS: readonly DrawTwin[] = [
  drawRetries,
  drawChronic,
  drawFallback,
  drawDelayed,
  drawBatches,
  drawRestart,
  drawUnobserved,
];
