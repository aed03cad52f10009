/**
 * An agent's direct lane to one coordinator. It reconnects when the connection breaks.
 *
 * The kernel closes the connection when the process ends. If the host is gone or the link is cut, the connection stays
 * half open until the agent times out and reconnects.
 */
import type { ProbeResult } from '@muster/contracts';
import type { SimulatedProcess, VirtualClock } from '@muster/testing';
import type { SimulatedBeat } from './simulated-beat.js';
import type { SimulatedNetwork } from './simulated-network.js';
import { SimulatedStream } from './simulated-stream.js';

/** A coordinator's request that a member probe another. */
export interface ProbeTask {
  readonly id: number;
  readonly nodeId: string;
  readonly incarnation: number;
  readonly timeLimitMs: number;
}

export interface ProbeReport {
  readonly id: number;
  readonly result: ProbeResult;
  readonly mainLagMs: number;
  /** Event-loop delay of the probing member. */
  readonly lateMs: number;
}

/** One connection, as both ends know it. */
export interface LaneConnection {
  readonly nodeId: string;
  readonly incarnation: number;
  /** The coordinator answers a beat. */
  acknowledge(): void;
  requestProbe(task: ProbeTask): void;
  /** The coordinator's kernel closes it, because its process ended. */
  hangUp(): void;
}

/** The coordinator's end. It is called even while the process is not running. */
export interface LaneServer {
  /** False while its process is gone: connections are refused. */
  readonly isListening: boolean;
  opened(connection: LaneConnection): void;
  closed(connection: LaneConnection): void;
  beat(connection: LaneConnection, beat: SimulatedBeat): void;
  probed(connection: LaneConnection, report: ProbeReport): void;
}

export interface LaneOptions {
  readonly nodeId: string;
  readonly coordinatorId: string;
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork;
  readonly process: SimulatedProcess;
  readonly server: LaneServer;
  readonly onProbeTask: (task: ProbeTask, report: (report: ProbeReport) => void) => void;
}

/** The connection is closed if a heartbeat is not acknowledged in this time. */
const ANSWER_MS = 3000;
/** Pause before the next attempt to connect. Milliseconds. */
const RECONNECT_MS = 1000;

class Connection implements LaneConnection {
  readonly up: SimulatedStream;
  readonly down: SimulatedStream;

  constructor(
    private readonly lane: SimulatedLane,
    readonly nodeId: string,
    readonly incarnation: number,
    { clock, network, coordinatorId }: LaneOptions,
  ) {
    this.up = new SimulatedStream(clock, network.link(nodeId, coordinatorId));
    this.down = new SimulatedStream(clock, network.link(coordinatorId, nodeId));
  }

  acknowledge(): void {
    this.down.send(() => this.lane.acknowledged(this));
  }

  requestProbe(task: ProbeTask): void {
    this.down.send(() => this.lane.probeRequested(this, task));
  }

  hangUp(): void {
    this.down.send(() => this.lane.hungUp(this));
  }
}

export class SimulatedLane {
  private connection: Connection | null = null;
  private incarnation = 0;
  private awaitsAnswer = false;

  constructor(private readonly options: LaneOptions) {}

  /** Connects when the process starts. */
  begin(incarnation: number): void {
    this.incarnation = incarnation;
    this.connect();
  }

  /** The process has ended. The coordinator sees the close only if the host is still up. */
  end(isHostUp: boolean): void {
    if (this.connection !== null) this.close(this.connection, isHostUp);
  }

  /** False while there is no connection. */
  send(beat: SimulatedBeat): boolean {
    const { connection } = this;
    if (connection === null) return false;
    const { server, process } = this.options;
    connection.up.send(() => server.beat(connection, beat));
    if (!this.awaitsAnswer) {
      this.awaitsAnswer = true;
      process.wakeAfter(ANSWER_MS, () => {
        if (this.connection !== connection || !this.awaitsAnswer) return;
        // Handle pending input first: the acknowledgement may be unread.
        process.immediately(() => this.giveUp(connection));
      });
    }
    return true;
  }

  /** Called by `Connection`. */
  acknowledged(connection: Connection): void {
    this.options.process.receive(() => {
      if (this.connection === connection) this.awaitsAnswer = false;
    });
  }

  /** Called by `Connection`. */
  probeRequested(connection: Connection, task: ProbeTask): void {
    const { process, onProbeTask, server } = this.options;
    process.receive(() => onProbeTask(task, (report) => connection.up.send(() => server.probed(connection, report))));
  }

  /** Called by `Connection`. */
  hungUp(connection: Connection): void {
    this.options.process.receive(() => {
      if (this.connection !== connection) return;
      this.close(connection, false);
      this.options.process.wakeAfter(RECONNECT_MS, () => this.connect());
    });
  }

  private giveUp(connection: Connection): void {
    if (this.connection !== connection || !this.awaitsAnswer) return;
    this.close(connection, true);
    this.options.process.wakeAfter(RECONNECT_MS, () => this.connect());
  }

  private connect(): void {
    if (this.connection !== null) return;
    const { clock, network, nodeId, coordinatorId, process, server } = this.options;
    const toMs = network.link(nodeId, coordinatorId).arrivalMs(clock.nowMs());
    const backMs = toMs === Infinity ? Infinity : network.link(coordinatorId, nodeId).arrivalMs(toMs);
    if (backMs === Infinity || !server.isListening) {
      process.wakeAfter(RECONNECT_MS, () => this.connect());
      return;
    }
    process.wakeAfter(backMs - clock.nowMs(), () => this.open());
  }

  private open(): void {
    if (this.connection !== null) return;
    const { nodeId, server } = this.options;
    const connection = new Connection(this, nodeId, this.incarnation, this.options);
    this.connection = connection;
    this.awaitsAnswer = false;
    connection.up.send(() => server.opened(connection));
  }

  private close(connection: Connection, isNotified: boolean): void {
    this.connection = null;
    this.awaitsAnswer = false;
    connection.down.close();
    if (isNotified) connection.up.send(() => this.options.server.closed(connection));
    else connection.up.close();
  }
}
