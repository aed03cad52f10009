/** Lanes on a real port for a spec file. They are closed after each test. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Beat, BeatResult, MemberMark, MemberRecord } from '@muster/contracts';
import { eventually } from '@muster/testing';
import { type LaneUpdate, Lanes } from '../src/lanes.js';
import { hello, type LaneClient, laneClient } from './lane-client.js';
import { sampleBeat } from './sample-beat.js';

export const beat = (more: Partial<Beat> = {}): Beat => ({ ...sampleBeat, incarnation: 7, ...more });

const logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
export const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

/** Lanes on a server of their own, and notes of all that they did. */
export async function start(options: { lanesMax?: number; marks?: MemberMark[]; isStarting?: boolean } = {}) {
  const seen = {
    changes: [] as string[],
    beats: [] as Beat[],
    cut: [] as string[],
    refused: [] as string[],
    hasEnded: false,
  };
  const record = (marks: readonly MemberMark[]) =>
    ({ nodeId: 'n', incarnation: 7, marks, index: 3 }) as unknown as MemberRecord;
  const lanes = new Lanes({
    coordinatorId: 'c1',
    lanesMax: options.lanesMax ?? 10,
    whyNot: () => null,
    beat: (it): BeatResult => {
      seen.beats.push(it);
      return { nodeId: it.nodeId, outcome: 'accepted', knownIncarnation: it.incarnation };
    },
    knownIncarnation: () => 7,
    isGone: () => seen.hasEnded,
    changed: (nodeId, incarnation, is) => void seen.changes.push(`${nodeId}/${incarnation} ${is}`),
    member: () => record(options.marks ?? []),
    metrics: {
      laneMessage: () => undefined,
      laneCut: (reason) => void seen.cut.push(reason),
      laneRefused: (code) => void seen.refused.push(code),
    },
    logger,
  });
  if (options.isStarting !== true) lanes.open();
  const server: Server = createServer((_, response) => void response.end());
  server.on('upgrade', (request, socket, head) => lanes.upgrade(request, socket, head));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closers.push(
    () => new Promise((resolve) => server.close(resolve)),
    () => lanes.close(),
  );
  const { port } = server.address() as AddressInfo;
  const open = (request?: string): LaneClient => {
    const client = laneClient(port, request);
    closers.push(() => client.socket.destroy());
    return client;
  };
  /** A lane whose agent said who it is and was welcomed. */
  const welcomed = async (nodeId = 'n', incarnation = 7): Promise<LaneClient> => {
    const client = open();
    client.say(hello(nodeId, incarnation));
    await eventually(
      'it is welcomed',
      () => client.heard.length,
      (count) => count >= 2,
    );
    return client;
  };
  const marked = (marks: readonly MemberMark[], reason: string): LaneUpdate => ({
    kind: 'updated',
    member: record(marks),
    reason,
  });
  return { lanes, seen, port, open, welcomed, marked };
}
