/**
 * A program that stands for many members. Like an agent, each beats once a second over the bus, holds a direct lane to
 * every coordinator, and checks its lanes with every sixth beat. Unlike agents, they share one connection to the bus,
 * have no probe port, and open lost lanes again only on a signal: on one machine their retries at a closed port would starve
 * the cluster. After SIGUSR2 they retry like agents, and after SIGHUP like agents that ignore `reconnectSpreadMs`.
 * After SIGWINCH, half of the services fail on their database.
 *
 * On Kafka they are closer to agents: they beat one by one, have probe ports, are witnesses, and send on their lanes
 * what Kafka does not confirm in time. Each SIGALRM switches between beating one by one and in bunches.
 */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { jitteredBackOffMs, withinMsOrThrow } from '@muster/base';
import {
  type Beat,
  encodeBeat,
  encodeCompactBeat,
  HEARTBEATS_TOPIC,
  LANE_PATH,
  LANE_PROTOCOL,
} from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { beatOf, INCARNATION, nameService, nodeIdOf, resultsOf } from '../sample-beat.js';
import { openProbePort, serveAsWitness } from './fleet-probes.js';

export interface FleetSetup {
  readonly from: number;
  readonly count: number;
  readonly busUrl: string;
  /** The prefix of the topics. It is given only on Kafka. */
  readonly prefix?: string | undefined;
  readonly coordinators: readonly string[];
  /** The coordinators whose lanes are checked; the other lanes are only kept from being cut as idle. */
  readonly checked: readonly string[];
  readonly compact: boolean;
  /** Each member reports calls to five targets. */
  readonly calls: boolean;
  /** The members belong to services of ten each, and not all to one. */
  readonly hasServices?: boolean;
  /** The members beat in bunches from the start, even on Kafka. */
  readonly isBunched?: boolean;
}

const INTERVAL_MS = 1000;
/** The members beat in this many groups, spread over the interval. */
const GROUPS = { bunched: 5, oneByOne: 200 };
const CONFIRM_MS = INTERVAL_MS / 2;
const LANE_CHECK_BEATS = 6;
/** A multiple of that. Coordinators cut a lane that has been idle for three minutes. */
const KEEP_LANE_BEATS = 120;
const DIALS_AT_ONCE = 50;
/** As in the agent, whose back-off has reached its limit by the time a coordinator is back. */
const BACK_OFF = { pauseMsMin: 5000, pauseMsMax: 5000 };
const WELCOME_MS_MAX = 2000;
const UPGRADE = `GET ${LANE_PATH} HTTP/1.1\r\nHost: fleet\r\nConnection: Upgrade\r\nUpgrade: ${LANE_PROTOCOL}\r\n\r\n`;

const { from, count, busUrl, prefix, coordinators, checked, compact, calls, hasServices, isBunched } = JSON.parse(
  process.argv[2]!,
) as FleetSetup;
const isOnKafka = prefix !== undefined;
const bus = createMessageBus(busUrl, { clientId: `fleet-${from}`, kafka: { prefix } });
const members = await Promise.all(
  Array.from({ length: count }, async (_, at) => ({
    position: from + at,
    lanes: new Map<string, Socket>(),
    probeUrl: isOnKafka ? await openProbePort(nodeIdOf(from + at)) : null,
  })),
);
const lineOf = (message: object): string => `${JSON.stringify({ v: 1, ...message })}\n`;
type Member = (typeof members)[number];
/** The lanes that are being opened again, by position and URL. */
const redialling = new Set<string>();
let spreadMs = 0;
let failsFromSeq = Infinity;

async function openLanes(): Promise<void> {
  for (let at = 0; at < count; at += DIALS_AT_ONCE)
    await Promise.all(
      members
        .slice(at, at + DIALS_AT_ONCE)
        .flatMap((member) =>
          coordinators.filter((url) => member.lanes.get(url)?.readable !== true).map((url) => dial(member, url)),
        ),
    );
}

async function redial(member: Member, url: string, overMs: number): Promise<void> {
  const key = `${member.position} ${url}`;
  if (redialling.has(key) || member.lanes.get(url)?.readable === true) return;
  redialling.add(key);
  const pauseMs = (): number => jitteredBackOffMs(BACK_OFF, 0) + Math.random() * overMs;
  // An agent would be somewhere within a pause by now.
  let waitMs = -60_000;
  while (waitMs < 0) waitMs += pauseMs();
  for (; member.lanes.get(url)?.readable !== true; waitMs = pauseMs()) {
    await sleep(waitMs);
    let limit = setTimeout(() => {
      const socket = member.lanes.get(url)!;
      limit = setTimeout(() => socket.destroy(), socket.connecting ? 0 : overMs);
    }, WELCOME_MS_MAX);
    await dial(member, url);
    clearTimeout(limit);
  }
  redialling.delete(key);
}

function redialAll(overMs: number): void {
  for (const member of members) for (const url of coordinators) void redial(member, url, overMs);
}

function noteSpread(bytes: Buffer): void {
  spreadMs = Math.max(spreadMs, Number(/"reconnectSpreadMs":(\d+)/.exec(String(bytes))?.[1] ?? 0));
}

function dial({ position, lanes }: Member, url: string): Promise<unknown> {
  const { hostname, port } = new URL(url);
  const socket = connect({ host: hostname, port: Number(port), noDelay: true, allowHalfOpen: true });
  // Only now: closing thousands at the moment of a kill would take the CPU from the election.
  lanes.get(url)?.destroy();
  lanes.set(url, socket);
  socket.on('error', () => undefined);
  // A coordinator that is still starting refuses the upgrade, and keeps the connection open.
  socket.once('data', (answer) => String(answer).startsWith('HTTP/1.1 101') || socket.destroy());
  // All members get the same answer, so one reads it.
  if (position === from) socket.on('data', noteSpread);
  if (isOnKafka) serveAsWitness(socket);
  socket.write(UPGRADE + lineOf({ kind: 'hello', nodeId: nodeIdOf(position), incarnation: INCARNATION }));
  return new Promise((resolve) => socket.once('data', resolve).once('end', resolve).once('close', resolve));
}

function sendOnLanes({ lanes }: Member, beat: Beat, urls: readonly string[]): void {
  const line = lineOf({ kind: 'beat', beat });
  for (const lane of urls.map((url) => lanes.get(url))) if (lane?.readable === true) lane.write(line);
}

function makeBeat({ position, probeUrl }: Member, seq: number): Beat {
  const own = { sentMonoMs: performance.now(), sentUnixMs: Date.now(), httpUrl: null, probeUrl };
  const beat: Beat = Object.assign(beatOf(position, seq, INTERVAL_MS), own);
  if (calls) beat.results = resultsOf(position, seq, failsFromSeq);
  if (hasServices) beat.service = nameService(position);
  return beat;
}

/** Lets the members beat whose turns lie in that range. All turns of one interval make up a round. */
function beatTurns(fromTurn: number, untilTurn: number): void {
  const sent: { member: Member; beat: Beat }[] = [];
  for (let turn = fromTurn; turn < untilTurn; turn++) {
    const [member, seq] = [members[turn % count]!, 1 + Math.floor(turn / count)];
    const [beat, phase] = [makeBeat(member, seq), member.position + seq];
    if (phase % LANE_CHECK_BEATS === 0)
      sendOnLanes(member, beat, phase % KEEP_LANE_BEATS === 0 ? coordinators : checked);
    sent.push({ member, beat });
  }
  const records = sent.map(({ beat }) => ({
    key: beat.nodeId,
    value: (compact ? encodeCompactBeat : encodeBeat)(beat),
  }));
  const published = bus.publish(HEARTBEATS_TOPIC.name, records);
  if (!isOnKafka) return void published.catch((error: unknown) => console.error(String(error)));
  withinMsOrThrow(published, CONFIRM_MS, () => new Error('not confirmed')).catch(() => {
    for (const { member, beat } of sent) sendOnLanes(member, beat, coordinators);
  });
}

process.on('SIGUSR2', () => redialAll(spreadMs));
process.on('SIGHUP', () => redialAll(0));
await openLanes();
const startedMs = performance.now();
let turns = 0;
let groups = isOnKafka && !isBunched ? GROUPS.oneByOne : GROUPS.bunched;
process.on('SIGWINCH', () => (failsFromSeq = 1 + Math.ceil(turns / count)));
process.on('SIGALRM', () => (groups = groups === GROUPS.bunched ? GROUPS.oneByOne : GROUPS.bunched));
setInterval(() => {
  // A late timer must not slow the members down.
  const dueGroups = Math.floor(((performance.now() - startedMs) * groups) / INTERVAL_MS);
  const dueTurns = Math.floor((dueGroups * count) / groups);
  while (turns < dueTurns) beatTurns(turns, (turns = Math.min(dueTurns, turns + Math.ceil(count / GROUPS.bunched))));
}, INTERVAL_MS / GROUPS.oneByOne);
