/**
 * A program that stands for many members. Like an agent, each beats once a second over the bus, holds a direct lane to
 * every coordinator, and checks its lanes with every sixth beat. Unlike agents, they share one connection to the bus,
 * have no probe port, and open lost lanes again only on a signal: on one machine their retries at a closed port would starve
 * the cluster. After SIGUSR2 they retry like agents, and after SIGHUP like agents that ignore `reconnectSpreadMs`.
 * After SIGWINCH, half of the services fail on their database.
 */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { jitteredBackOffMs } from '@muster/base';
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

export interface FleetSetup {
  readonly from: number;
  readonly count: number;
  readonly busUrl: string;
  readonly coordinators: readonly string[];
  /** The coordinators whose lanes are checked; the other lanes are only kept from being cut as idle. */
  readonly checked: readonly string[];
  readonly compact: boolean;
  /** Each member reports calls to five targets. */
  readonly calls: boolean;
  /** The members belong to services of ten each, and not all to one. */
  readonly hasServices?: boolean;
}

const INTERVAL_MS = 1000;
/** The members beat in this many groups, spread over the interval. */
const GROUPS = 5;
const LANE_CHECK_BEATS = 6;
/** A multiple of that. Coordinators cut a lane that has been idle for three minutes. */
const KEEP_LANE_BEATS = 120;
const DIALS_AT_ONCE = 50;
/** As in the agent, whose back-off has reached its limit by the time a coordinator is back. */
const BACK_OFF = { pauseMsMin: 5000, pauseMsMax: 5000 };
const WELCOME_MS_MAX = 2000;
const UPGRADE = `GET ${LANE_PATH} HTTP/1.1\r\nHost: fleet\r\nConnection: Upgrade\r\nUpgrade: ${LANE_PROTOCOL}\r\n\r\n`;

const { from, count, busUrl, coordinators, checked, compact, calls, hasServices } = JSON.parse(
  process.argv[2]!,
) as FleetSetup;
const bus = createMessageBus(busUrl, { clientId: `fleet-${from}` });
const members = Array.from({ length: count }, (_, at) => ({ position: from + at, lanes: new Map<string, Socket>() }));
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
  socket.write(UPGRADE + lineOf({ kind: 'hello', nodeId: nodeIdOf(position), incarnation: INCARNATION }));
  return new Promise((resolve) => socket.once('data', resolve).once('end', resolve).once('close', resolve));
}

function beatGroup(turn: number): void {
  const seq = 1 + Math.floor(turn / GROUPS);
  const own = { sentMonoMs: performance.now(), sentUnixMs: Date.now(), httpUrl: null, probeUrl: null };
  const records = members
    .filter(({ position }) => position % GROUPS === turn % GROUPS)
    .map(({ position, lanes }, at) => {
      const beat: Beat = Object.assign(beatOf(position, seq, INTERVAL_MS), own);
      if (calls) beat.results = resultsOf(position, seq, failsFromSeq);
      if (hasServices) beat.service = nameService(position);
      if ((at + seq) % LANE_CHECK_BEATS === 0) {
        const line = lineOf({ kind: 'beat', beat });
        const urls = (at + seq) % KEEP_LANE_BEATS === 0 ? coordinators : checked;
        for (const lane of urls.map((url) => lanes.get(url))) if (lane?.readable === true) lane.write(line);
      }
      return { key: beat.nodeId, value: compact ? encodeCompactBeat(beat) : encodeBeat(beat) };
    });
  bus.publish(HEARTBEATS_TOPIC.name, records).catch((error: unknown) => console.error(String(error)));
}

process.on('SIGUSR2', () => redialAll(spreadMs));
process.on('SIGHUP', () => redialAll(0));
await openLanes();
const startedMs = performance.now();
let turns = 0;
process.on('SIGWINCH', () => (failsFromSeq = 1 + Math.ceil(turns / GROUPS)));
setInterval(() => {
  // A late timer must not slow the members down.
  const due = Math.round(((performance.now() - startedMs) * GROUPS) / INTERVAL_MS);
  while (turns < due) beatGroup(turns++);
}, INTERVAL_MS / GROUPS);
