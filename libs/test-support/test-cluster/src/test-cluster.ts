/** The cluster under test: the shipped bus, coordinator and gateway, and members with fault injection. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, launch } from '@muster/testing';
import { type Join, type MemberCommand, type MemberReport, reportSchema } from './member-messages.js';
import { HUB_ADDRESS, Link } from './own-network.js';
import { programOf, ROOT, scratchFolder, Service, until } from './service.js';
import { Verdicts } from './verdicts.js';

const START_MS_MAX = 60_000;
const MEMBER_PROGRAM = join(ROOT, 'libs', 'test-support', 'test-cluster', 'dist', 'member.js');
/** A young generation of 1 MiB instead of 16 saves 25 MB a member. */
const MEMBER_ARGS = ['--max-semi-space-size=1', MEMBER_PROGRAM];

export interface TestClusterOptions {
  /** True inside a private network namespace. */
  readonly isApart: boolean;
  /** Overrides the coordinator's default settings. */
  readonly env: Readonly<Record<string, string>>;
}

export interface GatewayOptions {
  readonly nodeId: string;
  /** Arguments for Node itself. */
  readonly nodeArgs?: readonly string[];
  /** Additional settings. */
  readonly env?: Readonly<Record<string, string>>;
  /** The folder of the build that the gateway starts from. Default: this one. */
  readonly build?: string | undefined;
}
export interface Gateway {
  readonly url: string;
  readonly service: Service;
}

export interface MemberOptions {
  readonly nodeId: string;
  readonly intervalMs: number;
  /** Default `node`. The member answers any HTTP path; a `consumer` gets the gateway's `/api/logs` requests. */
  readonly service?: string;
  /** Number of a link that can be cut, to the member's own network namespace; null for none. */
  readonly linkSlot: number | null;
}

export class Member {
  private readonly received: MemberReport[] = [];

  private constructor(
    readonly nodeId: string,
    private readonly child: ChildProcess,
    private readonly link: Link | null,
  ) {
    child.on('message', (report) => this.received.push(reportSchema.parse(report)));
  }

  static async start(
    { nodeId, service = 'node', intervalMs, linkSlot }: MemberOptions,
    facts: Pick<Join, 'busUrl' | 'zone' | 'address' | 'coordinators'>,
  ): Promise<Member> {
    const [command, ...args] =
      linkSlot === null ? [process.execPath, ...MEMBER_ARGS] : ['unshare', '--net', process.execPath, ...MEMBER_ARGS];
    const child = launch(command, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const link = await once(child, 'message', { signal: AbortSignal.timeout(START_MS_MAX) })
      .then(() => (linkSlot === null ? null : Link.plugIn(child.pid ?? 0, linkSlot)))
      .catch((error: unknown) => {
        child.kill('SIGKILL');
        throw error;
      });
    const member = new Member(nodeId, child, link);
    member.send({
      kind: 'join',
      nodeId,
      service,
      intervalMs,
      ...facts,
      address: link?.address ?? facts.address,
    });
    return member;
  }

  /** The last drain notice that its agent received, or null. */
  get drain(): Extract<MemberReport, { kind: 'drain' }> | null {
    return this.received.findLast((report) => report.kind === 'drain') ?? null;
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }

  pause(): void {
    this.child.kill('SIGSTOP');
  }

  resume(): void {
    this.child.kill('SIGCONT');
  }

  /** Simulates a lost host: no packet passes, and no connection is closed. */
  vanish(): void {
    this.link?.cut();
    this.pause();
  }

  /** Makes its address silent for new connections. A `kill` then looks like that of a container. */
  hideAddress(): void {
    this.link?.dropNewConnections();
  }

  /** Blocks only the main loop. */
  block(forMs: number): void {
    this.send({ kind: 'block', forMs });
  }

  private send(command: MemberCommand): void {
    this.child.send(command);
  }
}

type StartService = (name: 'coordinator' | 'gateway', port: number, options: Partial<GatewayOptions>) => Service;

export class TestCluster {
  readonly verdicts = new Verdicts();
  private readonly members = new Set<Member>();
  private readonly furtherGateways = new Set<Service>();

  private constructor(
    readonly services: { readonly bus: Service; readonly coordinator: Service; readonly gateway: Service },
    private readonly data: string,
    private readonly startService: StartService,
    private readonly facts: {
      readonly busUrl: string;
      readonly address: string;
      readonly coordinatorPort: number;
      readonly gatewayPort: number;
    },
  ) {}

  static async start({ isApart, env }: TestClusterOptions): Promise<TestCluster> {
    const data = scratchFolder('cluster');
    const address = isApart ? HUB_ADDRESS : '127.0.0.1';
    const [coordinatorPort, gatewayPort] = [await freePort(), await freePort()];
    const socket = join(data, 'bus.sock');
    const busUrl = `embedded:${socket}`;
    const service: StartService = (name, port, { nodeId = `${name}-1`, nodeArgs = [], build, env: more = {} }) =>
      Service.start(nodeId, [...nodeArgs, programOf(name, build)], {
        MUSTER_NODE_ID: nodeId,
        MUSTER_NODE_DATA_DIR: join(data, nodeId),
        MUSTER_NODE_ADVERTISE_HOST: address,
        MUSTER_HTTP_HOST: isApart ? '0.0.0.0' : address,
        MUSTER_HTTP_PORT: String(port),
        ...(isApart && { MUSTER_ACCESS_OPEN: 'true' }),
        MUSTER_BUS_URL: busUrl,
        MUSTER_CLUSTER_COORDINATORS: `http://${address}:${coordinatorPort}`,
        MUSTER_LOG_LEVEL: 'warn',
        ...more,
      });
    const bus = Service.start(
      'bus',
      [programOf('cli'), 'bus', '--socket', socket, '--file', join(data, 'bus.sqlite')],
      {},
    );
    const services = {
      bus,
      coordinator: service('coordinator', coordinatorPort, { env }),
      gateway: service('gateway', gatewayPort, {}),
    };
    const all = Object.values(services);
    const cluster = new TestCluster(services, data, service, { busUrl, address, coordinatorPort, gatewayPort });
    try {
      const url = cluster.gatewayUrl;
      await until('the gateway to know the cluster', START_MS_MAX, async () =>
        all.some((one) => !one.isRunning) || (await fetch(`${url}/cluster/status`)).ok ? true : undefined,
      );
      const ended = all.find((one) => !one.isRunning);
      if (ended !== undefined) throw new Error(`${ended.name} has ended`);
      cluster.verdicts.follow(url);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw new Error(
        `${String(error)}; ${all.map((one) => `${one.name} said: ${one.output || 'nothing'}`).join('; ')}`,
        { cause: error },
      );
    }
  }

  get gatewayUrl(): string {
    return `http://${this.facts.address}:${this.facts.gatewayPort}`;
  }

  get coordinatorUrl(): string {
    return `http://${this.facts.address}:${this.facts.coordinatorPort}`;
  }

  /** Starts a member and waits until it is HEALTHY. */
  async join(options: MemberOptions, zone = 'default'): Promise<Member> {
    const { busUrl, address } = this.facts;
    const member = await Member.start(options, { busUrl, address, coordinators: [this.coordinatorUrl], zone });
    this.members.add(member);
    await this.verdicts.untilHealthy([options.nodeId], START_MS_MAX);
    return member;
  }

  /** Starts another gateway and waits until it is ready. Pass `port` to replace an earlier one. */
  async startGateway(options: GatewayOptions, port?: number): Promise<Gateway> {
    const at = port ?? (await freePort());
    const service = this.startService('gateway', at, options);
    this.furtherGateways.add(service);
    const url = `http://${this.facts.address}:${at}`;
    await until(options.nodeId, START_MS_MAX, async () => {
      if (!service.isRunning) return true;
      return (await fetch(`${url}/health/ready`)).ok ? true : undefined;
    });
    if (!service.isRunning) throw new Error(`${options.nodeId} has ended: ${service.output}`);
    return { url, service };
  }

  /** Kills the member. Verdicts about it no longer count as false. */
  remove(member: Member): void {
    this.verdicts.expect(member.nodeId);
    member.kill();
    this.members.delete(member);
  }

  async stop(): Promise<void> {
    this.verdicts.stop();
    for (const member of this.members) member.kill();
    const { gateway, coordinator, bus } = this.services;
    for (const service of [...this.furtherGateways, gateway, coordinator, bus]) await service.stop();
    rmSync(this.data, { recursive: true, force: true });
  }
}
