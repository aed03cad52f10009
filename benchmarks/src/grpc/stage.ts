/** A server with a route for each case of the benchmark, and the members behind it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, Service, TestServer } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import type { Peer, RunningPeer } from '../gateway/peers.js';

export interface GrpcMember {
  readonly host: string;
  readonly process: Service;
}

export class Stage {
  private memberCount = 0;

  private constructor(
    readonly server: TestServer,
    readonly gatewayPid: number,
  ) {}

  static async start(services: readonly string[]): Promise<Stage> {
    const server = await TestServer.plan();
    const routes = services.map((service) => ({ prefix: `/bench.${service}`, service, grpc: true, allow: 'anyone' }));
    const routesFile = join(server.home, 'routes.yaml');
    writeFileSync(routesFile, JSON.stringify({ routes }));
    const { output } = await server.startOpen({
      MUSTER_GATEWAY_ROUTES_FILE: routesFile,
      MUSTER_GATEWAY_STREAMS_MAX: '6000',
    });
    const upLine = output.split('\n').find((line) => line.includes('"gateway is up"')) ?? '';
    return new Stage(server, (JSON.parse(upLine) as { pid: number }).pid);
  }

  /** Resolves when the member is HEALTHY. `usualMs` is the time that it takes for a call. */
  async join(service: string, usualMs: number, cleanup: AsyncDisposableStack): Promise<GrpcMember> {
    const [port, nodeId] = [await freePort(), `${service}-${(this.memberCount += 1)}`];
    const preload = join(ROOT, 'libs/sdk/agent/dist/register.js');
    const args = [
      '--require',
      preload,
      join(import.meta.dirname, 'member-main.js'),
      service,
      String(port),
      String(usualMs),
    ];
    const env = { MUSTER_URL: this.server.url, MUSTER_SERVICE: service, MUSTER_NODE_ID: nodeId };
    const process = Service.start(nodeId, args, env);
    cleanup.defer(() => process.stop());
    await this.server.answers(`/cluster/members/${nodeId}`, '"status":"HEALTHY"');
    return { host: `127.0.0.1:${port}`, process };
  }
}

/** Starts those of the peers that are installed. */
export async function startPeers(
  peers: readonly Peer[],
  members: readonly GrpcMember[],
  cleanup: AsyncDisposableStack,
): Promise<(RunningPeer & { readonly name: string })[]> {
  const started = [];
  for (const peer of peers) {
    const version = peer.version();
    if (version === null) continue;
    const running = await peer.start(members.map(({ host }) => host));
    cleanup.defer(running.stop);
    started.push({ ...running, name: `${peer.name} ${version}`.trim() });
  }
  return started;
}
