/** Runs the agent of a preloaded process, from its first heartbeat to its leave. */
import cluster from 'node:cluster';
import { bindHostFor, isProbePortReachable } from '@muster/net';
import { Agent } from '../agent.js';
import { type HeldNodeId, heldOrGiven, holdNodeId } from '../identity/held-node-id.js';
import { fieldsOf, safely, type Undo } from '../hooks/guards.js';
import { formatLine } from '../runtime/logger.js';
import { EARLY_CALLS, IGNORED_STOP, LATE_IDENTITY } from '../identity/preloaded.js';
import type { CallTable } from '../observe/call-table.js';
import { agentOptionsOf } from './agent-options.js';
import type { Settings } from './settings.js';
import { observeSignals } from './signals.js';

export interface MemberOptions {
  readonly settings: Settings;
  readonly calls: CallTable | undefined;
  readonly httpUrl: () => string | undefined;
  readonly rpcUrl: () => string | undefined;
  /** True if the process itself listens at the addresses that it announces. */
  readonly holdsPort: boolean;
  /** This function is called whenever heartbeats begin to reach the cluster. */
  readonly onJoined: (nodeId: string) => void;
  readonly onFault: (reason: string) => void;
}

/** A first failure to join is reported only after this long, because a busy machine may need a second attempt. */
const SECOND_ATTEMPT_MS = 4000;

function heldOnDemand(hold: () => HeldNodeId): HeldNodeId {
  let held: HeldNodeId | undefined;
  return {
    get nodeId() {
      return (held ??= hold()).nodeId;
    },
    release: () => held?.release(),
  };
}

export class Member {
  readonly agent: Agent;
  /** Holds the cluster's warning that this service also has members of another environment or program. */
  mixture: string | undefined;
  /** Names the gateway that relays this member's lanes, if one does. */
  via: string | undefined;
  private readonly probe: { host?: string; advertiseHost?: string; port: number | undefined };
  private readonly ignoredStop = new AbortController();
  /** The signal hooks are null until a heartbeat has reached the cluster, because no leave is needed before that. */
  private signals: Undo[] | null = null;
  /**
   * Says why the search for coordinators failed. It is null after a success, and undefined until a search has ended.
   */
  private lookupFault: string | null | undefined;
  private isDelivering = false;
  private isStopping = false;
  private isWorker = false;

  constructor(private readonly options: MemberOptions) {
    const { settings, httpUrl, rpcUrl, holdsPort } = options;
    const ofPreload = {
      [LATE_IDENTITY]: {
        id: heldOnDemand(() => this.holdId()),
        rpcUrl,
        holdsPort,
      },
      [IGNORED_STOP]: this.ignoredStop.signal,
    };
    const log = (facts: object, message: string): void => safely(() => this.onLogLine(facts, message));
    this.probe = { port: settings.probePort };
    this.agent = new Agent({
      ...agentOptionsOf(settings, (fault) => (this.lookupFault = fault)),
      httpUrl,
      ...ofPreload,
      ...(options.calls && { [EARLY_CALLS]: options.calls }),
      probe: isProbePortReachable(settings) && this.probe,
      logger: { debug: log, info: log, warn: log, error: log },
    });
  }

  /** Starts the agent. Coordinators reach this process at `host`. `isWorker` is true if the process has no server. */
  start(host: string, isWorker: boolean): Promise<void> {
    this.isWorker = isWorker;
    Object.assign(this.probe, { host: bindHostFor(host), advertiseHost: host });
    return this.agent.start();
  }

  /** Leaves the cluster on an orderly exit. Any other exit is a crash, for which the agent sends an exit report. */
  exiting(code: number): void {
    if (code === 0 || this.isStopping) this.leave();
  }

  leave(): void {
    this.agent.leaveSync();
    for (const undo of this.signals?.toReversed() ?? []) undo();
  }

  private holdId(): HeldNodeId {
    const { nodeId, service } = this.options.settings;
    // A worker of node:cluster derives an id of its own, because all workers inherit the same `MUSTER_NODE_ID`.
    if (nodeId !== undefined && cluster.isWorker) return holdNodeId(nodeId, 'worker');
    return heldOrGiven(nodeId, this.isWorker && !service.includes('worker') ? `${service}-worker` : service);
  }

  private onStopping(): void {
    this.isStopping = true;
    // The leave is announced only while heartbeats arrive, because a vain wait for the answer would delay the exit.
    if (this.isDelivering) this.agent.announceLeaving().catch(() => undefined);
  }

  /** Takes the agent's log lines, and passes on only changes of lane, because the output belongs to the application. */
  private onLogLine(facts: object, message: string): void {
    const { lane, reason, isMixed, via } = fieldsOf(facts);
    if (via !== undefined) this.via = typeof via === 'string' ? via : undefined;
    if (isMixed === true) this.mixture = message;
    if (lane === undefined) return;
    this.isDelivering = lane !== 'none';
    if (this.isDelivering) {
      this.signals ??= observeSignals({
        onStopping: () => this.onStopping(),
        onIgnored: () => this.ignoredStop.abort(),
        onFatal: () => this.leave(),
      });
      return this.options.onJoined(this.agent.nodeId);
    }
    // The first part of the reason is cut off, because it only says why the bus was not used.
    const ofLanes = typeof reason === 'string' ? reason.replace(/^[^;]*; /, '') : formatLine(facts, message);
    if (this.signals !== null) return this.reportFault(ofLanes);
    const reportIfOut = (): void => {
      if (!this.agent.isAdmitted) this.reportFault(ofLanes);
    };
    setTimeout(() => safely(reportIfOut), SECOND_ATTEMPT_MS).unref();
  }

  private reportFault(ofLanes: string): void {
    const { lookupFault = 'the address of the cluster does not answer' } = this;
    this.options.onFault(lookupFault ?? ofLanes);
  }
}
