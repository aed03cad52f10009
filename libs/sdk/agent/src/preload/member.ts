/** The agent of a preloaded process, from its first heartbeat to its leave. */
import cluster from 'node:cluster';
import { bindHostFor } from '@muster/net';
import { Agent } from '../agent.js';
import { holdNodeId } from '../identity/held-node-id.js';
import { fieldsOf, safely, type Undo } from '../hooks/guards.js';
import { formatLine } from '../runtime/logger.js';
import { EARLY_CALLS } from '../identity/preloaded.js';
import type { CallTable } from '../observe/call-table.js';
import { agentOptionsOf } from './agent-options.js';
import type { Settings } from './settings.js';
import { observeSignals } from './signals.js';

export interface MemberOptions {
  readonly settings: Settings;
  readonly calls: CallTable | undefined;
  readonly url: () => string | undefined;
  /** Called whenever heartbeats begin to arrive. */
  readonly onJoined: (nodeId: string) => void;
  readonly onFault: (reason: string) => void;
}

/** On a busy machine the first attempt may time out. This leaves time for a second one. */
const SECOND_ATTEMPT_MS = 4000;

export class Member {
  readonly agent: Agent;
  private readonly probe: { host?: string; advertiseHost?: string; port: number | undefined };
  /** Null until a heartbeat has reached the cluster. Before that, no leave needs to be sent. */
  private signals: Undo[] | null = null;
  /** Undefined until the first search for coordinators has ended. */
  private lookupFault: string | null | undefined;
  private isDelivering = false;
  private isStopping = false;

  constructor(private readonly options: MemberOptions) {
    const { settings, url } = options;
    const { nodeId } = settings;
    const log = (facts: object, message: string): void => safely(() => this.logged(facts, message));
    const urlOf = (scheme: string): string | undefined => (url()?.startsWith(scheme) === true ? url() : undefined);
    this.probe = { port: settings.probePort };
    this.agent = new Agent({
      ...agentOptionsOf(settings, (fault) => (this.lookupFault = fault)),
      // All workers inherit the same variable.
      ...(nodeId !== undefined && cluster.isWorker && { nodeId: holdNodeId(nodeId, 'worker').nodeId }),
      httpUrl: () => urlOf('http'),
      rpcUrl: urlOf('tcp'),
      ...(options.calls && { [EARLY_CALLS]: options.calls }),
      probe: this.probe,
      logger: { debug: log, info: log, warn: log, error: log },
    });
  }

  /** `host`: where coordinators reach this process. */
  start(host: string): Promise<void> {
    Object.assign(this.probe, { host: bindHostFor(host), advertiseHost: host });
    return this.agent.start();
  }

  /** Any other exit is a crash, for which the agent sends last words. */
  exiting(code: number): void {
    if (code === 0 || this.isStopping) this.leave();
  }

  leave(): void {
    this.agent.leaveSync();
    for (const undo of this.signals?.toReversed() ?? []) undo();
  }

  private stopping(): void {
    this.isStopping = true;
    // The wait for an answer that cannot come would delay the exit.
    if (this.isDelivering) this.agent.announceLeaving().catch(() => undefined);
  }

  /** The output belongs to the application, so only the agent's log lines about lane changes are passed on. */
  private logged(facts: object, message: string): void {
    const { lane, reason } = fieldsOf(facts);
    if (lane === undefined) return;
    this.isDelivering = lane !== 'none';
    if (this.isDelivering) {
      this.signals ??= observeSignals({ onStopping: () => this.stopping(), onFatal: () => this.leave() });
      return this.options.onJoined(this.agent.nodeId);
    }
    // The first part says why the bus was not used.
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
