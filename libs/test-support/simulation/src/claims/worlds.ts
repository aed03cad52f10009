/** Gives the worlds of `harm`, `sequences` and `incidents` one interface, and draws a fault in each of them. */
import type { MemoryLeader } from '@muster/problems';
import { formatLoss, type Loss } from '../harm/loss.js';
import { Play } from '../harm/play.js';
import { drawBusyLoss } from '../harm/properties/property.js';
import { formatSystem, getLastHop, pick } from '../harm/system.js';
import { Fleet, startMember, targetOf } from '../incidents/fleet.js';
import { Leader } from '../incidents/leader.js';
import { drawFaults } from '../incidents/simulate-incident.js';
import { SeededRandom } from '../seeded-random.js';
import { generateSequence } from '../sequences/generate.js';
import { CALM_SECONDS, CALM_STEPS_SECONDS, FACTS } from '../sequences/play.js';
import { findKey, findPart, isFault } from '../sequences/sequence.js';
import { Shop } from '../sequences/shop.js';
import { unixMsOf } from '../week/calendar.js';

export type Role = 'faulty' | 'caller' | 'unrelated';

/** A calm system with a fault that has not begun yet. Its time starts at second 0, after the leader has learned. */
export interface World {
  /** Names the kind of fault, for the totals. */
  readonly kind: string;
  readonly description: readonly string[];
  readonly services: Partial<Record<Role, string | undefined>>;
  /** The problem keys that blame the right party. */
  readonly rightKeys: readonly string[];
  /** The service whose release brings the fault, if one does. */
  readonly guilty: string | undefined;
  /** Matches what is known to be untrue of this fault. */
  readonly untrue?: RegExp | undefined;
  /** No bystander comes earlier than this before the fault, because the time between them must be played. */
  readonly leadSecondsMax: number;
  runUntil(second: number): void;
  beginFault(): void;
  /** Replaces the members of a service with a version that changes nothing. */
  release(service: string): void;
  restart?(service: string): void;
  scan?(): void;
}

/** The same seed gives the same world, with the same fault. */
export type CreateWorld = (seed: number, leader: MemoryLeader) => World;

const SCAN = { status: 404, perSecond: 5 };
const FLEET = { sizeMin: 4, sizeMax: 7, calmSeconds: 30 };

export const createChain: CreateWorld = (seed, leader) => {
  const random = new SeededRandom(seed).fork('case');
  const drawn = drawBusyLoss(seed, random);
  const { service, hasHandlers } = getLastHop(drawn.system);
  const transport = pick(random, ['tcp', 'kafka', 'redis'] as const);
  const system = { ...drawn.system, bystanderCount: 1, ...(hasHandlers && { transport }) };
  const caller = system.hops.at(-2)?.service;
  let loss: Loss = drawn.loss;
  if (caller !== undefined && random.chance(0.3)) loss = { ...loss, form: 'unreached', share: 1, evidence: undefined };
  if (loss.form !== 'absent' && !loss.evidence && random.chance(0.2)) loss = { ...loss, evidence: 'release' };
  const play = new Play(system, undefined, leader);
  const isGuilty = loss.evidence === 'release';
  const areHandlersFailing = loss.form === 'failure' || loss.form === 'refusal' || loss.form === 'hanging';
  return {
    kind: `${loss.form}${isGuilty ? ' by a release' : ''}, ${hasHandlers ? transport : 'http'}`,
    description: [...formatSystem(system), formatLoss(loss)],
    services: { faulty: service, caller, unrelated: 'other0' },
    // Requests that stay away are missing in every hop.
    rightKeys: (loss.form === 'absent' ? system.hops : [{ service }]).map((hop) => `service/${hop.service}`),
    guilty: isGuilty ? service : undefined,
    untrue: areHandlersFailing ? /None of its handlers/ : undefined,
    leadSecondsMax: 600,
    runUntil: (second) => void play.runUntil(second),
    beginFault() {
      if (isGuilty && play.now > 0) play.releaseLoss(loss);
      play.lose(loss);
    },
    release: (name) => play.cluster.release(name, isGuilty && play.loss ? '1.1.1' : '1.0.1', play.now),
    restart: (name) => play.cluster.release(name, '1.0', play.now),
    scan: () => void play.changeTraffic({ text: 'a scan', seconds: 0, clientCount: 1, extras: () => [SCAN] }),
  };
};

export const createShop: CreateWorld = (seed, leader) => {
  const sequence = generateSequence(seed);
  const fault = sequence.steps.find(isFault)!;
  if (!isFault(fault)) throw new Error('A sequence begins with a fault.');
  const random = new SeededRandom(seed).fork('requests');
  const shop = new Shop({ ...sequence, hasBilling: true }, random, (input) => leader.take(input));
  let now = 0;
  const advance = (seconds: number): void => shop.play({ from: now, until: (now += seconds) });
  for (const seconds of CALM_STEPS_SECONDS) advance(seconds);
  const part = findPart(fault);
  return {
    kind: fault.kind === 'database' ? `database ${fault.condition}` : fault.kind,
    description: [`${sequence.memberCount} members, ${sequence.perSecond} a second`, JSON.stringify(fault)],
    services: { [part === 'database' ? 'caller' : findKey(part) === 'service/shop' ? 'faulty' : 'unrelated']: 'shop' },
    rightKeys: [findKey(part), ...(part === 'database' ? ['dependency/pg-primary:5432'] : [])],
    guilty: fault.kind === 'bad-version' ? 'shop' : undefined,
    leadSecondsMax: 300,
    runUntil(second) {
      while (now < CALM_SECONDS + second) {
        advance(2);
        const facts = { ...FACTS, ...shop.facts, sinceUnixMs: unixMsOf(0) };
        leader.tick({ nowMs: 1000 * now, nowUnixMs: unixMsOf(now), facts });
      }
    },
    beginFault: () => shop.breakPart(fault),
    release: () => shop.beginRelease(),
  };
};

export const createFleet: CreateWorld = (seed, problems) => {
  const random = new SeededRandom(seed);
  const fleet = new Fleet(random, FLEET.sizeMin + random.nextInt(FLEET.sizeMax - FLEET.sizeMin + 1));
  const leader = new Leader(fleet, problems);
  const { kind, parts, keys, set } = drawFaults(fleet, 1)[0]!;
  const observed = fleet.services.filter(({ agent }) => agent === 'new');
  const others = observed.filter((service) => !parts.includes(service));
  const callers = others.filter(({ routes }) =>
    routes.some(({ calls }) => calls.some((call) => parts.includes(targetOf(call)))),
  );
  const replace = (name: string, version: string): void => {
    const { processes } = observed.find((service) => service.name === name)!;
    for (const [at, old] of processes.entries()) {
      if (!old.isServing) continue;
      const beat = old.beat({ from: fleet.second - 1, until: fleet.second }, 'left');
      problems.take({ kind: 'beat', beat, nowMs: unixMsOf(fleet.second) });
      processes[at] = startMember(name, old.record.nodeId, { ...old.record.tags, version }, fleet.second);
    }
  };
  leader.run(FLEET.calmSeconds);
  return {
    kind,
    description: [`${kind}: ${keys.join(' ')}`],
    services: {
      faulty: observed.find((service) => parts.includes(service))?.name,
      caller: callers[0]?.name,
      unrelated: others.find((service) => !callers.includes(service))?.name,
    },
    rightKeys: keys,
    guilty: undefined,
    leadSecondsMax: 90,
    runUntil: (second) => leader.run(FLEET.calmSeconds + second - fleet.second),
    beginFault: () => set(true),
    release: (name) => replace(name, '2'),
    restart: (name) => replace(name, '1'),
  };
};
