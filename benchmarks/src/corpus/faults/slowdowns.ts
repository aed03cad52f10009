/** Faults that make work slow, with one or more for each place where the added time can go. */
import { cpuSecondsOf, hasLocalPort } from '../../processes.js';
import { CHARGE, LIST, RESERVE } from '../applications/nest.js';
import { CpuQuota } from '../deploy/cpu-quota.js';
import { type Env, releaseWith, type Repair } from '../deploy/deployment.js';
import type { Instance } from '../deploy/instance.js';
import type { Fault, Faults, Testbed } from '../play/fault.js';
import type { Cause } from '../score/cause.js';
import { heldBy, NO_DETAIL, tableNamed } from '../score/enough.js';

const TIMES = { seconds: 75, hasPeer: true };
/** A database on another machine. On the loopback, many queries would mainly cost CPU. */
const REMOTE = { proxy: 'database', delayMs: 5 } as const;
const UNPLACED = { says: /neither the CPU nor any call/, isUnknown: true };
const IS_SLOW = /^.* is slow$/m;
const WAY = { parties: ['database'], says: /^Queries from .* are slow/, isOfOneMember: true, enough: NO_DETAIL };
const STARVED = { says: /starved of CPU/, enough: NO_DETAIL };
/** At this wait, starved processes get as much CPU as they usually use. */
const STARVED_MS = 3000;
const USE_SECONDS = 5;

/** For the applications that name a program for it. That program is the cause, unless another party is given. */
const slowdown =
  (
    cause: Partial<Cause> & Pick<Cause, 'enough'>,
    rest: (program: string) => Partial<Fault> = () => ({}),
  ): Faults[string] =>
  ({ bugs }, name) =>
    bugs?.[name] !== undefined && {
      program: bugs[name],
      cause: { parties: [bugs[name]], ...cause },
      harms: ['slowdown'],
      inject: ({ deployment }) => deployment.switchBug(name),
      ...TIMES,
      ...rest(bugs[name]),
    };

const delaying =
  (part: 'proxy' | 'provider', delayMs: number): Fault['inject'] =>
  ({ deployment }) => {
    deployment.part(part).delayMs = delayMs;
    return () => (deployment.part(part).delayMs = 0);
  };

const slowDatabase = (delayMs: number): Fault => ({
  cause: { parties: ['database'], says: /slow/, enough: NO_DETAIL },
  harms: ['latency'],
  needs: { proxy: 'database' },
  inject: delaying('proxy', delayMs),
  ...TIMES,
});

/** All callers use the same address, and only the connections of one process are delayed. */
const slowWay = (program: string, delayMs: number, instances: number): Partial<Fault> => ({
  needs: { proxy: 'database', instances },
  inject(testbed) {
    const { pid } = testbed.deployment.firstOf(program);
    const known = new Map<number, boolean>();
    testbed.deployment.part('proxy').isDelayed = (port) => {
      if (!known.has(port)) known.set(port, hasLocalPort(pid, port));
      return known.get(port) === true;
    };
    return delaying('proxy', delayMs)(testbed);
  },
});

/** A fixed quota would be either enough or an outage. So it follows the wait of the oldest open request. */
function starving(chosen: (testbed: Testbed) => readonly Instance[]): Pick<Fault, 'prepare' | 'inject'> {
  const pidsOf = (testbed: Testbed): number[] => chosen(testbed).map(({ pid }) => pid);
  let usualCores = 0;
  return {
    async prepare(testbed) {
      const before = cpuSecondsOf(pidsOf(testbed));
      await testbed.watch.wait(1000 * USE_SECONDS);
      usualCores = (cpuSecondsOf(pidsOf(testbed)) - before) / USE_SECONDS;
    },
    inject(testbed) {
      const quota = new CpuQuota(pidsOf(testbed));
      const adjust = (): void => quota.set(usualCores * Math.max(0.2, testbed.traffic.longestWaitMs / STARVED_MS));
      const timer = setInterval(adjust, 1000);
      adjust();
      return () => (clearInterval(timer), quota.remove());
    },
  };
}

async function rollOut({ deployment }: Testbed, program: string, env: Env): Promise<void> {
  for (const instance of deployment.of(program)) await instance.restart(env).then(() => instance.ready());
}

function flood({ traffic, deployment }: Testbed): Repair {
  traffic.scale(4);
  return () => {
    traffic.scale(1);
    // Otherwise the backlog would last for five minutes.
    deployment.part('provider').delayMs = 0;
  };
}

export const SLOWDOWNS: Faults = {
  'database-slow': () => slowDatabase(300),
  // Where a request makes many queries, its customer gives up first, which is `database-frozen` again.
  'database-very-slow': ({ hasFewQueries }) => hasFewQueries && slowDatabase(2000),
  'api-slow': slowdown({ parties: ['provider'], says: IS_SLOW, enough: NO_DETAIL }, () => ({
    inject: delaying('provider', 800),
  })),
  'redis-slow': slowdown({ parties: ['broker'], says: IS_SLOW, enough: NO_DETAIL }, () => ({
    needs: { proxy: 'broker' },
    inject: delaying('proxy', 600),
  })),
  'way-slow': slowdown(WAY, (program) => slowWay(program, 700, 1)),
  'more-queries': slowdown({ says: /more queries/, enough: [tableNamed('products')] }, () => ({ needs: REMOTE })),
  // A page has started the tasks, so it may be named for them.
  'pool-held': slowdown({ says: /waiting for the pool/, enough: [heldBy('(background|outside|no request|GET /)')] }),
  'cpu-bound': slowdown({ says: /its own code/, enough: [RESERVE] }, () => ({
    customers: { requestsPerSecond: 3 },
  })),
  'gc-bound': slowdown({ says: /garbage collection/, enough: [LIST] }, () => ({
    customers: { requestsPerSecond: 3 },
  })),
  'cpu-limit': slowdown(STARVED, (program) => starving(({ deployment }) => deployment.of(program))),
  'host-starved': slowdown({ ...STARVED, parties: ['host'] }, () => starving(({ deployment }) => deployment.instances)),
  crowd: slowdown({ says: /more traffic/, enough: NO_DETAIL }, () => ({
    needs: REMOTE,
    inject: ({ traffic }) => traffic.crowd(50),
  })),
  'consumer-slow': slowdown({ parties: ['provider'], says: IS_SLOW, enough: NO_DETAIL }, () => ({
    harms: ['lag'],
    seconds: 120,
    inject: delaying('provider', 1200),
  })),
  'consumer-flooded': slowdown({ says: /more (records|traffic)/, enough: [CHARGE] }, () => ({
    harms: ['lag'],
    needs: { delayMs: 800 },
    customers: { requestsPerSecond: 2 },
    watchesKafka: true,
    seconds: 160,
    inject: flood,
  })),
  'handler-slow': slowdown({ ...UNPLACED, enough: [RESERVE] }),
  'timer-added': slowdown({ ...UNPLACED, enough: [/GET \/(products|reviews|rates)/] }),
  'version-slow': slowdown({ says: /slower on version 1\.1\.0/, enough: ['1.1.0'] }, (program) => ({
    needs: { ...REMOTE, instances: 2 },
    async inject(testbed) {
      await rollOut(testbed, program, releaseWith('more-queries'));
      return () => rollOut(testbed, program, {});
    },
  })),
  'member-starved': slowdown({ ...STARVED, isOfOneMember: true }, (program) => ({
    needs: { instances: 2 },
    ...starving(({ deployment }) => [deployment.firstOf(program)]),
  })),
  'member-way-slow': slowdown(WAY, (program) => slowWay(program, 100, 2)),
};
