/**
 * A minimal member program, `node member.js`. IPC commands make it join or block its main loop.
 *
 * It is small, so that dozens can run at once and fifty trials take minutes.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { Agent } from '@muster/agent';
import { OWNER_TAG } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { type Join, commandSchema, type MemberReport } from './member-messages.js';

const say = (report: MemberReport): void => void process.send?.(report);
const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/** A body of that size, as `?bytes=N` asks for. */
function zeros(bytes: number): Readable {
  const block = Buffer.alloc(256 * 1024);
  let left = bytes;
  return new Readable({
    read() {
      const part = block.subarray(0, Math.min(left, block.length));
      left -= part.length;
      this.push(part.length === 0 ? null : part);
    },
  });
}

async function join(command: Join): Promise<void> {
  const { nodeId, service, address, busUrl, coordinators, intervalMs, zone } = command;
  let incarnation = 0;
  const server = createServer((request, response) => {
    if (request.method === 'POST') {
      let received = 0;
      request.on('data', (chunk: Buffer) => (received += chunk.length));
      request.on('end', () => response.end(JSON.stringify({ received }))).on('error', () => {});
      return;
    }
    const bytes = /[?&]bytes=(\d+)/.exec(request.url ?? '')?.[1];
    if (bytes !== undefined) return void pipeline(zeros(Number(bytes)), response, () => {});
    response
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify({ status: 'ok', service, nodeId, incarnation }));
  });
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  const { port } = server.address() as AddressInfo;
  const agent = new Agent({
    nodeId,
    service,
    // A member that is called `consumer` passes for Muster's own, and so gets the requests for `/api/logs`.
    tags: service === 'consumer' ? { [OWNER_TAG]: 'muster' } : {},
    zone,
    httpUrl: `http://${address}:${port}`,
    bus: createMessageBus(busUrl, { clientId: nodeId, logger: silent }),
    coordinators,
    heartbeat: { intervalMs },
    onIncarnation: (one) => (incarnation = one),
    onDrain: (isDraining, reason) => say({ kind: 'drain', isDraining, reason }),
  });
  await agent.start();
}

process.on('message', (message) => {
  const command = commandSchema.parse(message);
  if (command.kind === 'join') void join(command);
  else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, command.forMs);
});
// Exit with the parent.
process.on('disconnect', () => process.exit(0));
say({ kind: 'here' });
