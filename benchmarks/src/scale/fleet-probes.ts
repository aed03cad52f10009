/** Gives a simulated member an agent's two parts in probing: it answers at a port of its own, and it is a witness. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { CoordinatorMessage } from '@muster/contracts';
import { probe, Reach } from '@muster/prober';
import { INCARNATION } from '../sample-beat.js';

const LOOPBACK = new Reach(['tcp://127.0.0.1:1']);

/** Resolves with the URL of the port. */
export async function openProbePort(nodeId: string): Promise<string> {
  const answer = `${JSON.stringify({ v: 1, nodeId, incarnation: INCARNATION, mainLagMs: 0 })}\n`;
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end(answer),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A request that is split over two chunks gets no answer, which a coordinator must expect of any witness. */
export function serveAsWitness(lane: Socket): void {
  lane.on('data', (bytes: Buffer) => {
    if (!bytes.includes('"probe"')) return;
    for (const [line] of String(bytes).matchAll(/^\{"v":1,"kind":"probe",.*\n/gm)) {
      const { id, target, timeLimitMs } = JSON.parse(line) as Extract<CoordinatorMessage, { kind: 'probe' }>;
      void probe(target, timeLimitMs, LOOPBACK).then((finding) =>
        lane.write(`${JSON.stringify({ v: 1, kind: 'probed', id, ...finding, lateMs: 0 })}\n`),
      );
    }
  });
}
