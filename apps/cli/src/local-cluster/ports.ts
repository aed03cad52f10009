/** Checks the ports before the start, so that a conflict gives one clear line instead of a crashed service. */
import { createServer } from 'node:net';
import { getJson } from '../cluster-client/http-json.js';
import type { ProcessSpec } from './process-spec.js';

const ASK_MS_MAX = 500;

export interface TakenPort {
  readonly port: number;
  /** The process of this cluster that needs the port. */
  readonly wantedBy: string;
  /** The member of another cluster that answers there, if one does. */
  readonly heldByNodeId: string | null;
}

export async function takenPorts(specs: readonly ProcessSpec[]): Promise<TakenPort[]> {
  const wanted = specs.flatMap(({ ports, name }) => ports.map((port) => ({ port, name })));
  const checked = await Promise.all(
    wanted.map(async ({ port, name }): Promise<TakenPort | null> =>
      (await whyNotFree(port, '127.0.0.1')) === null
        ? null
        : { port, wantedBy: name, heldByNodeId: await nodeIdAt(port) },
    ),
  );
  return checked.filter((taken) => taken !== null);
}

export function whyNotFree(port: number, host: string): Promise<string | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error) => resolve(error.message));
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(null)));
  });
}

async function nodeIdAt(port: number): Promise<string | null> {
  try {
    const { body } = await getJson(`http://127.0.0.1:${port}/health/live`, ASK_MS_MAX);
    return typeof body === 'object' && body !== null && 'nodeId' in body && typeof body.nodeId === 'string'
      ? body.nodeId
      : null;
  } catch {
    return null;
  }
}
