/**
 * Coordinators as processes of their own, on one bus: they can be killed, stopped, cut off from each other, and moved
 * to other addresses.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type RaftStatus, raftStatusSchema } from '@muster/contracts';
import { isApart, Link } from './own-network.js';
import { freePort } from '@muster/testing';
import { programOf, ROOT, scratchFolder, Service, until } from './service.js';

const START_MS_MAX = 60_000;
const ASK_MS_MAX = 1000;
export const SECRET = 'only-for-tests-0123456789';

export interface CoordinatorGroupOptions {
  readonly count: number;
  /** True inside a private network namespace: each coordinator gets a link that can be cut. */
  readonly isApart: boolean;
  /** Overrides default settings. */
  readonly env?: Readonly<Record<string, string>>;
  /** Overrides settings for one coordinator. */
  readonly envOf?: (nodeId: string) => Readonly<Record<string, string>>;
  /** The folder of the build that all start from. Default: this one. */
  readonly build?: string;
  /** An existing bus. Default: a new embedded one. */
  readonly busUrl?: string;
  /** How long `start` waits for a leader. Default: a minute. */
  readonly startMsMax?: number;
}

/** One coordinator, across restarts of its process. */
export class Seat {
  private service: Service | null = null;
  /** The network link of the current process; null if it shares our network. */
  link: Link | null = null;
  url = '';
  /** Chosen anew at each start; 0 lets the system choose. */
  raftPort = 0;

  /** `build`: the folder of the build that it starts from the next time. */
  constructor(
    readonly nodeId: string,
    readonly dataDir: string,
    public build: string,
    private readonly settings: (seat: Seat) => Readonly<Record<string, string>>,
  ) {}

  get isRunning(): boolean {
    return this.service?.isRunning ?? false;
  }

  get pid(): number {
    if (this.service === null) throw new Error(`${this.nodeId} was not started`);
    return this.service.pid;
  }

  get output(): string {
    return this.service?.output ?? '';
  }

  /** Calls the listener with each line that its present process logs from now on. */
  onLine(listener: (line: string) => void): void {
    const output = this.service?.child.stdout;
    if (output) createInterface(output).on('line', listener);
  }

  /** `slot` is the number of its link, or null to share our network. */
  async start(slot: number | null): Promise<void> {
    const program = [programOf('coordinator', this.build)];
    if (slot === null) {
      // Another suite could take an ephemeral port between its reservation and its use.
      this.raftPort = await freePort();
      this.service = Service.start(this.nodeId, program, this.settings(this));
      return;
    }
    this.service = Service.startApart(this.nodeId, program, this.settings(this));
    const { pid } = this.service;
    await until(
      `${this.nodeId} to have a network of its own`,
      START_MS_MAX,
      () => Promise.resolve(isApart(pid) ? true : undefined),
      5,
    );
    this.link = Link.plugIn(pid, slot);
  }

  kill(): void {
    this.service?.child.kill('SIGKILL');
  }

  pause(): void {
    this.service?.pause();
  }

  resume(): void {
    this.service?.resume();
  }

  /** Sends SIGTERM by default. */
  async stop(signal?: NodeJS.Signals): Promise<void> {
    await this.service?.stop(signal);
  }

  /** Drops its packets to `other`. */
  mute(other: Seat): void {
    this.link?.mute(new URL(other.url).hostname);
  }

  unmute(other: Seat): void {
    this.link?.unmute(new URL(other.url).hostname);
  }

  async raft(): Promise<RaftStatus> {
    const answer = await fetch(`${this.url}/raft/status`, { signal: AbortSignal.timeout(ASK_MS_MAX) });
    return raftStatusSchema.parse(await answer.json());
  }
}

export class CoordinatorGroup {
  readonly seats: readonly Seat[];
  readonly busUrl: string;
  /** Null if the bus is external. */
  private readonly bus: Service | null;
  private generation = 0;

  private constructor(
    private readonly options: CoordinatorGroupOptions,
    private readonly data: string,
  ) {
    const { build = ROOT } = options;
    const socket = join(data, 'bus.sock');
    const bus = [programOf('cli', build), 'bus', '--socket', socket, '--file', join(data, 'bus.sqlite')];
    this.busUrl = options.busUrl ?? `embedded:${socket}`;
    this.bus = options.busUrl === undefined ? Service.start('bus', bus, {}) : null;
    this.seats = Array.from({ length: options.count }, (_, at) => {
      const nodeId = `coordinator-${at + 1}`;
      return new Seat(nodeId, join(data, nodeId), build, (seat) => this.settings(seat));
    });
  }

  /** Resolves once the group has a leader. */
  static async start(options: CoordinatorGroupOptions): Promise<CoordinatorGroup> {
    const group = new CoordinatorGroup(options, scratchFolder('coordinators'));
    try {
      await group.move();
      await group.startAll();
      await group.leader(options.startMsMax ?? START_MS_MAX);
      return group;
    } catch (error) {
      const said = group.seats.map(({ nodeId, output }) => `${nodeId} said: ${output || 'nothing'}`).join('; ');
      await group.stop();
      throw new Error(`${String(error)}; ${said}`, { cause: error });
    }
  }

  get urls(): readonly string[] {
    return this.seats.map(({ url }) => url);
  }

  /** Gives every coordinator an address that none of them had before; to be called while none runs. */
  async move(): Promise<void> {
    this.generation += 1;
    for (const seat of this.seats)
      seat.url = this.options.isApart
        ? `http://${Link.addressAt(this.slot(seat))}:8081`
        : `http://127.0.${this.generation}.${this.seats.indexOf(seat) + 1}:${await freePort()}`;
  }

  async startAll(): Promise<void> {
    await Promise.all(this.seats.filter(({ isRunning }) => !isRunning).map((seat) => this.start(seat)));
  }

  start(seat: Seat): Promise<void> {
    return seat.start(this.options.isApart ? this.slot(seat) : null);
  }

  /** Waits for a leader in the highest known term that a majority follows. */
  leader(timeoutMs: number, among: readonly Seat[] = this.seats): Promise<Seat> {
    return until(`a leader among ${among.map(({ nodeId }) => nodeId).join(', ')}`, timeoutMs, async () => {
      const received = await Promise.all(
        among.map(async (seat) => ({ seat, status: await seat.raft().catch(() => null) })),
      );
      const term = Math.max(0, ...received.map(({ status }) => status?.term ?? 0));
      const led = received.find(({ status }) => status?.state === 'leader' && status.term === term && status.hasQuorum);
      const followers = received.filter(({ status }) => status?.term === term && status.leaderId === led?.seat.nodeId);
      return followers.length > this.seats.length / 2 ? led?.seat : undefined;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.seats.map((seat) => seat.stop()));
    await this.bus?.stop();
    rmSync(this.data, { recursive: true, force: true });
  }

  pauseBus(): void {
    this.bus?.pause();
  }

  resumeBus(): void {
    this.bus?.resume();
  }

  private slot(seat: Seat): number {
    return ((this.generation - 1) % 8) * 10 + this.seats.indexOf(seat) + 1;
  }

  private settings(seat: Seat): Readonly<Record<string, string>> {
    const { hostname, port } = new URL(seat.url);
    return {
      MUSTER_NODE_ID: seat.nodeId,
      MUSTER_NODE_DATA_DIR: seat.dataDir,
      MUSTER_NODE_ADVERTISE_HOST: hostname,
      MUSTER_HTTP_HOST: this.options.isApart ? '0.0.0.0' : hostname,
      MUSTER_HTTP_PORT: port,
      ...(this.options.isApart && { MUSTER_ACCESS_OPEN: 'true' }),
      MUSTER_RAFT_HOST: this.options.isApart ? '0.0.0.0' : hostname,
      MUSTER_RAFT_PORT: String(seat.raftPort),
      MUSTER_BUS_URL: this.busUrl,
      MUSTER_CLUSTER_COORDINATORS: this.urls.join(','),
      MUSTER_CLUSTER_SECRET: SECRET,
      MUSTER_LOG_LEVEL: 'warn',
      ...this.options.env,
      ...this.options.envOf?.(seat.nodeId),
    };
  }
}
