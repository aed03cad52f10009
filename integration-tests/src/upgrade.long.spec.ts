/**
 * A cluster of the previous release becomes one of this build, process by process, while clients write log records, ask
 * gateways and give orders. Old agents live beside new coordinators and the other way round, and one coordinator goes
 * back before it goes forward again.
 *
 * Every process is stopped in order, so that a doubt about anybody is a mistake.
 *
 * @alone It compares pauses of writes, and allows no doubt about any member.
 */
import { randomUUID } from 'node:crypto';
import { renameSync, rmSync } from 'node:fs';
import { ROOT, type Seat, until } from '@muster/test-cluster';
import { findServer, type SearchResult, SERVER_KINDS } from '@muster/test-servers';
import { pastRelease, PREVIOUS_RELEASE } from '../../tools/past-release.mjs';
import { Drill, tableOf } from './upgrade/drill.js';
import { Fleet } from './upgrade/fleet.js';
import type { Place } from './upgrade/place.js';

/** Above every time limit, so that what takes longer is broken and not slow. */
const LIMIT_MS = 90_000;
const TEST_MS = 600_000;
/** `raft.electionTimeoutMs`: what is shorter did not wait for an election after silence. */
const ELECTION_MS = 500;

let name = '';
let servers: readonly SearchResult[] = [];
let old = '';
let fleet: Fleet;
let drill: Drill;
/** Steps at the beginning that the others are compared with. Count. */
let planned = 0;
let stored: readonly string[] = [];

const leader = (): Promise<Seat> => fleet.group.leader(LIMIT_MS);
async function follower(): Promise<Seat> {
  const led = await leader();
  return fleet.group.seats.find((seat) => seat !== led) ?? led;
}

/** Followers first, so that leadership is handed over once. */
async function oneAfterTheOther(run: (seat: Seat) => Promise<void>): Promise<void> {
  const left = new Set(fleet.group.seats);
  while (left.size > 0) {
    const led = await leader();
    const seat = [...left].find((one) => one !== led) ?? led;
    left.delete(seat);
    await run(seat);
  }
}

/** The step keeps every promise. */
async function kept(title: string, run: () => Promise<unknown>): Promise<void> {
  expect((await drill.step(title, run)).broken).toEqual([]);
}
const restarted = (node: Place | Seat): Promise<void> =>
  kept(`${node.nodeId}: old build again`, () => drill.restart(node, old));
const upgraded = (node: Place | Seat): Promise<void> =>
  kept(`${node.nodeId}: new build`, () => drill.restart(node, ROOT));
const takesOver = ({ nodeId }: Seat): Promise<void> =>
  kept(`${nodeId}: takes over`, () => fleet.muster('raft', 'transfer', nodeId));

/** Longest pause of writes while the old release restarted and handed over, and during the upgrade. Milliseconds. */
function pauses(): readonly [number, number] {
  const all = drill.steps.map(({ pauseMs }) => pauseMs);
  return [Math.max(...all.slice(0, planned)), Math.max(...all.slice(planned))];
}

/** The table of what was seen, and what it comes to. */
function report(): string {
  const found = servers.map((server) => `${server.kind} ${server.found ? server.foundBy : 'embedded'}`);
  const [plannedMs, upgradeMs] = pauses().map((pauseMs) => `${pauseMs.toFixed(0)} ms`);
  return `
${tableOf(drill.steps)}
  writes paused at most   ${upgradeMs}; ${plannedMs} in planned handovers of the old release
  log records             ${drill.traffic.acknowledged.size} acknowledged, ${stored.length} stored
  servers                 ${found.join(', ')}

`;
}

/** What it says of itself with no data of its own, which it has again afterwards. */
async function saidWithoutData(seat: Seat): Promise<string> {
  const aside = `${seat.dataDir}-aside`;
  renameSync(seat.dataDir, aside);
  await fleet.group.start(seat);
  const { detail } = await until(`${seat.nodeId} to ask for its place`, LIMIT_MS, async () => {
    const status = await seat.raft();
    return /has not (taken|admitted) this coordinator/.test(status.detail) ? status : undefined;
  });
  await seat.stop();
  rmSync(seat.dataDir, { recursive: true });
  renameSync(aside, seat.dataDir);
  return detail;
}

describe(`from commit ${PREVIOUS_RELEASE}`, () => {
  beforeAll(async () => {
    name = `upgrade-${randomUUID().slice(0, 8)}`;
    old = await pastRelease();
    servers = await Promise.all(SERVER_KINDS.map((kind) => findServer(kind, { env: process.env })));
    const urls = servers.flatMap((server) => (server.found ? [[server.kind, server.url]] : []));
    fleet = await Fleet.start({ servers: Object.fromEntries(urls), name, build: old });
    drill = new Drill(fleet, name);
  }, TEST_MS);
  afterAll(async () => {
    await drill?.stop().catch(() => undefined);
    await fleet?.stop();
    for (const server of servers) if (server.found) await server.stop();
    if (drill !== undefined) process.stdout.write(report());
  }, TEST_MS);

  test(
    'coordinators of the old release restart one after the other, and hand over',
    async () => {
      await oneAfterTheOther(restarted);
      await takesOver(await follower());
      planned = drill.steps.length;
    },
    TEST_MS,
  );

  test(
    'half of the agents are new beside old coordinators',
    async () => {
      for (const agent of fleet.agents.slice(0, fleet.agents.length / 2)) await upgraded(agent);
    },
    TEST_MS,
  );

  test(
    'coordinators are upgraded one after the other',
    async () => {
      await oneAfterTheOther(upgraded);
      expect(fleet.group.seats.map(({ build }) => build)).toEqual(fleet.group.seats.map(() => ROOT));
    },
    TEST_MS,
  );

  const expectUpgradeRefusedFor = (nodeId: string) =>
    expect(fleet.muster('raft', 'upgrade', '--yes')).rejects.toThrow(
      new RegExp(`'${nodeId}' .*reads .*up to version 6`),
    );

  test(
    'a coordinator goes back to the old build, leads the new ones, and goes forward again',
    async () => {
      const seat = await follower();
      await restarted(seat);
      await takesOver(seat);
      await expectUpgradeRefusedFor(seat.nodeId);
      await upgraded(seat);
    },
    TEST_MS,
  );

  test(
    'consumers, gateways, producers and the other agents follow',
    async () => {
      const { consumers, gateways, producers, agents } = fleet;
      for (const place of [...consumers, ...gateways, ...producers, ...agents.slice(agents.length / 2)])
        await upgraded(place);
    },
    TEST_MS,
  );

  test(
    'after the state has its new version, a coordinator of the old build is refused with a clear line, and harms nobody',
    async () => {
      await kept('state version: raised', () => fleet.muster('raft', 'upgrade', '--yes'));
      const seat = await follower();
      await kept(`${seat.nodeId}: old build refused`, async () => {
        await seat.stop();
        seat.build = old;
        await fleet.group.start(seat);
        await until('it to end by itself', LIMIT_MS, async () => (seat.isRunning ? undefined : true));
        expect(seat.output).toContain('the agreed state has version 7, and this release reads it up to version 6');
        expect(await saidWithoutData(seat)).toContain('start it with a release that reads version 7');
      });
      await upgraded(seat);
    },
    TEST_MS,
  );

  test(
    'every record that was acknowledged is stored, exactly once',
    async () => {
      expect(await drill.stop()).toEqual([]);
      const { acknowledged } = drill.traffic;
      expect(acknowledged.size).toBeGreaterThan(0);
      await until('the records to be stored', LIMIT_MS, async () => {
        stored = await fleet.storedIds(name);
        return stored.length >= acknowledged.size ? true : undefined;
        // Which are missing is said below.
      }).catch(() => undefined);
      expect(stored.toSorted()).toEqual([...acknowledged].toSorted());
    },
    TEST_MS,
  );

  test('no step paused writes for longer than a planned handover of the old release, but for chance', () => {
    const [plannedMs, upgradeMs] = pauses();
    expect(upgradeMs).toBeLessThanOrEqual(Math.max(2 * plannedMs, ELECTION_MS));
  });
});
