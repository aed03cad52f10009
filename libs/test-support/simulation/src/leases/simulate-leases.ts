/**
 * One seeded run of leases. The promises must hold during the faults. Afterwards every waiter must get its turn and
 * every lease must end; then a holder must outlast a pause and an election, and a waiter must follow it after a crash.
 */
import { SeededRandom } from '../seeded-random.js';
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { AWAY_MS_MAX, LeaseFaults } from './lease-faults.js';
import type { LeaseHolder } from './lease-holder.js';
import { drawLeaseSettings, type LeaseSettings, TTL_MS_MAX } from './lease-settings.js';
import { LeaseWorld } from './lease-world.js';

export interface LeaseRun extends SeedRun {
  readonly settings?: Partial<LeaseSettings>;
}

const CALM = { loss: 0, late: 0, duplicates: 0, pauseAtAnswer: 0, commitMsMean: 2, followerLagMsMean: 2 };
/** For the last faults to end, and for each job to wait for a lease of a dead holder and for the work of all others. */
const DRAIN_MS_MAX = 4 * AWAY_MS_MAX + 10 * 3 * TTL_MS_MAX;
const TAKE_OVER_MS_MAX = 1000;
const POLL_MS = 250;

export async function simulateLeases(run: LeaseRun): Promise<SeedResult> {
  const { seed, minutes, members } = run;
  const random = new SeededRandom(seed);
  const settings = { ...drawLeaseSettings(random.fork('settings'), members), ...run.settings };
  const world = new LeaseWorld(settings, random.fork('world'));
  const { violations, trace, hash } = world.monitors;
  try {
    if (settings.everyMs.firewalls !== undefined) world.counts.add('runsWithFirewalls');
    world.start();
    new LeaseFaults(world).begin();
    await world.clock.settleUntil(minutes * 60_000);
    [world.isCalm, world.settings] = [true, { ...settings, ...CALM }];
    if (violations.length === 0) await drain(world);
    if (violations.length === 0) await drill(world);
  } catch (error) {
    world.monitors.violate(error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
  return {
    seed,
    hash: hash.digest(),
    violations: violations.length === 0 ? [] : [...violations, JSON.stringify(settings), ...trace],
    rerun: `npm run simulate -- leases --seed ${seed} --minutes ${minutes}${members === undefined ? '' : ` --members ${members}`}`,
    counts: world.counts.all,
  };
}

async function drain(world: LeaseWorld): Promise<void> {
  const unfinished = (): string[] => [
    ...[...world.holders].filter(({ busyCount }) => busyCount > 0).map(({ name }) => `${name} has not had its turn`),
    ...(world.log.leader === null ? ['nobody leads'] : []),
    ...world.coordinators.flatMap(({ nodeId, serving, isWell }) => {
      if (!isWell || serving?.appliedIndex !== world.log.entries.length) return [`${nodeId} is behind`];
      const { table } = serving.state;
      if (table.pause !== null) return [`grants are paused at ${nodeId}`];
      if ((table.group ?? serving.group) !== serving.group) return [`${nodeId} has not noticed the recovery`];
      return [...table.held()].map(({ name, holding }) => `${holding.owner} holds ${name} at ${nodeId}`);
    }),
  ];
  // Wait until the group is too old to start a pause when a caller names an earlier group.
  await world.clock.settleUntil(Math.max(world.clock.nowMs(), world.refoundedMs + TTL_MS_MAX));
  if (!(await until(world, DRAIN_MS_MAX, () => unfinished().length === 0)))
    world.monitors.violate(`long after the faults, ${unfinished().join(', ')}`);
}

async function drill(world: LeaseWorld): Promise<void> {
  const { clock, monitors, log, settings, random } = world;
  const options = { ttlMs: TTL_MS_MAX, keepMs: 0, freeOnCrash: true, fenced: random.chance(settings.fenced) };
  const tokens: number[] = [];
  const lead = (holder: LeaseHolder): void =>
    holder.life.receive(() =>
      holder.client.lead(
        'drill',
        (lease) => {
          tokens.push(lease.token);
          holder.claim(lease, options, 0);
        },
        options,
      ),
    );
  const [first, second] = [world.boot('first'), world.boot('second')];
  lead(first);
  if (!(await until(world, DRAIN_MS_MAX, () => tokens.length === 1)))
    return monitors.violate('a free lease is not granted');
  lead(second);
  clock.after(random.nextInt(TTL_MS_MAX / 2), () => first.life.host.pause(0.4 * TTL_MS_MAX));
  clock.after(TTL_MS_MAX + random.nextInt(TTL_MS_MAX / 3), () => log.elect());
  if (await until(world, 2.5 * TTL_MS_MAX, () => tokens.length > 1))
    return monitors.violate('a short pause or an election has ended a lease');
  const isReported = random.chance(0.5);
  if (isReported) world.reportExit(first, 1);
  world.kill(first, 50);
  // Elections do not begin the time to live anew.
  for (let at = 1; at <= 3; at++) clock.after((at * TTL_MS_MAX) / 4, () => log.elect());
  const { namespace } = first.sockets;
  const neighbours = [second, ...world.coordinators.map(({ serving }) => serving)];
  const hasWitness = namespace.place !== null && neighbours.some((each) => each?.sockets.namespace === namespace);
  const isFast = isReported || hasWitness || options.fenced || settings.freeOnCrash;
  const limitMs = TAKE_OVER_MS_MAX + (isFast ? 0 : TTL_MS_MAX);
  if (!(await until(world, limitMs, () => tokens.length > 1)))
    monitors.violate(`${limitMs} ms after a crash the waiter does not have the lease`);
}

async function until({ clock }: LeaseWorld, withinMs: number, isSo: () => boolean): Promise<boolean> {
  const endMs = clock.nowMs() + withinMs;
  while (!isSo() && clock.nowMs() < endMs) await clock.settleUntil(clock.nowMs() + POLL_MS);
  return isSo();
}
