/** A real server, and the members of two services. Each member has a loopback address of its own, and all have the same ports. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterStatus, MemberStatusView } from '@muster/contracts';
import { SERVER_WAIT_MS, Service, TestServer } from '@muster/test-cluster';
import { eventually, freePort, Inbox } from '@muster/testing';
import { repositoryFile } from '../../src/repository.js';

export interface MemberPlan {
  readonly service: 'shop' | 'stock';
  readonly nodeId: string;
  readonly host: string;
  readonly environment: string;
  readonly version: string;
  /** It belongs to another environment, and must get no requests. */
  readonly isCopy?: boolean;
  /** It announces this host, at which somebody else answers. */
  readonly wrongHost?: string;
}

export interface Member extends MemberPlan {
  readonly process: Service;
}

/** Where callers find Muster and the members. */
export interface Place {
  readonly url: string;
  readonly port: number;
  readonly dnsPort: number;
  readonly agentCheckPort: number;
  readonly haproxyPort: number;
}

export const HOSTS = Array.from({ length: 32 }, (_, index) => `127.0.77.${index + 1}`);
const SPLIT = ['0', '1'].map((version) => ({ tags: { version }, weight: 50 }));

export class Fleet {
  /** The members that a Kubernetes Service would list. */
  running: Member[] = [];
  readonly all: Member[] = [];
  environment = 'prod';
  onChange: () => unknown = () => {};
  private muster: Service | null = null;

  private constructor(
    readonly server: TestServer,
    readonly inbox: Inbox,
    readonly place: Place,
  ) {}

  static async plan(): Promise<Fleet> {
    const [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
    const [port, dnsPort, agentCheckPort, haproxyPort] = await Promise.all([
      freePort(),
      freePort(),
      freePort(),
      freePort(),
    ]);
    return new Fleet(server, inbox, { url: server.url, port, dnsPort, agentCheckPort, haproxyPort });
  }

  get shop(): Member[] {
    return this.running.filter(({ service }) => service === 'shop');
  }

  async startMuster(): Promise<void> {
    const routes = ['shop', 'stock'].flatMap((service) =>
      Object.entries({ plain: {}, sticky: { sticky: true }, split: { split: SPLIT } }).map(([name, options]) => ({
        prefix: `/${name}-${service}`,
        service,
        allow: 'anyone',
        ...options,
      })),
    );
    const ofGrpc = ['shop', 'stock'].map((service) => ({
      prefix: `/twin.${service}`,
      service,
      allow: 'anyone',
      grpc: true,
    }));
    const routesFile = join(this.server.home, 'routes.yaml');
    writeFileSync(routesFile, JSON.stringify({ routes: [...routes, ...ofGrpc] }));
    this.muster = await this.server.startOpen({
      MUSTER_GATEWAY_ROUTES_FILE: routesFile,
      MUSTER_ACCOUNTS_PROXIES: '127.0.0.1',
      MUSTER_DISCOVERY_DNS_PORT: String(this.place.dnsPort),
      MUSTER_DISCOVERY_AGENT_CHECK_PORT: String(this.place.agentCheckPort),
      MUSTER_NOTIFY_WEBHOOK_URL: this.inbox.url,
    });
  }

  async stopMuster(): Promise<void> {
    await this.muster?.stop();
  }

  /** Resolves when the member listens and has joined. */
  async start(differences: Partial<MemberPlan> = {}): Promise<Member> {
    const number = this.all.length;
    const { service = 'shop' } = differences;
    const usual = { nodeId: `${service}-${number}`, host: HOSTS[number] ?? '', version: String(number % 2) };
    const plan = { service, environment: service === 'shop' ? this.environment : 'prod', ...usual, ...differences };
    const before = (await this.members())[plan.nodeId]?.incarnation;
    const member = { ...plan, process: this.run(plan) };
    this.all.push(member);
    await this.until(plan.nodeId, 'has joined', ({ incarnation }) => incarnation !== before);
    if (plan.isCopy !== true && plan.wrongHost === undefined) this.list([...this.running, member]);
    return member;
  }

  async end(member: Member, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.list(this.running.filter((other) => other !== member));
    await member.process.stop(signal);
  }

  /** Replaces each member of the shop in turn, and starts the new one first. */
  async rollOut(): Promise<void> {
    for (const old of this.shop) {
      await this.start({ version: old.version });
      await this.end(old, 'SIGTERM');
    }
  }

  async order(action: 'drain' | 'uncordon' | 'adopt', { nodeId }: Member): Promise<void> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${this.server.url}/cluster/members/${nodeId}/${action}`, {
      method: 'POST',
      headers,
      body: '{}',
    });
    if (!response.ok) throw new Error(`${action} ${nodeId}: ${await response.text()}`);
  }

  async members(): Promise<ClusterStatus['membership']> {
    return (JSON.parse(await this.server.read('/cluster/status')) as ClusterStatus).membership;
  }

  async until(nodeId: string, claim: string, holds: (member: MemberStatusView) => boolean): Promise<void> {
    const read = async () => (await this.members())[nodeId];
    await eventually(
      `${nodeId} ${claim}`,
      read,
      (member) => member !== undefined && holds(member),
      SERVER_WAIT_MS,
      pause,
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.all.map((member) => member.process.kill()));
    await Promise.all([this.server.close(), this.inbox.close()]);
  }

  private list(running: Member[]): void {
    this.running = running;
    this.onChange();
  }

  private run({ service, nodeId, host, environment, version, isCopy, wrongHost }: MemberPlan): Service {
    const { url, port } = this.place;
    const args = [
      '--require',
      repositoryFile('libs/sdk/agent/dist/register.js'),
      repositoryFile('integration-tests/testing/twin/member.mjs'),
    ];
    return Service.start(nodeId, args, {
      HOST: host,
      PORT: String(port),
      MUSTER_URL: url,
      MUSTER_SERVICE: service,
      MUSTER_NODE_ID: nodeId,
      MUSTER_ENVIRONMENT: environment,
      MUSTER_SERVICE_VERSION: version,
      MUSTER_NODE_TAGS: `rpc-url=tcp://${wrongHost ?? host}:${port + 1}`,
      MUSTER_READINESS: 'true',
      ...(isCopy === true && { IS_COPY: 'true' }),
      ...(wrongHost !== undefined && { MUSTER_NODE_ADVERTISE_HOST: wrongHost }),
    });
  }
}

/** Polling leaves the two cores to the processes under test. */
export const pause = (): Promise<void> => new Promise((wake) => setTimeout(wake, 50));
