/** What the gateway needs from its source of membership: coordinators or a shared backend, as the settings say. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { AgentOptions } from '@muster/agent';
import type { BeatReceiver } from '@muster/cluster-api';
import type { ClusterStatus, MessageBus } from '@muster/contracts';
import type { HttpAnswer } from '@muster/net';
import type { ConsistentReads } from './consistent-reads.js';
import type { Fleet } from './fleet.js';
import type { MembershipView } from './membership-view.js';

export interface Lanes {
  /** Whether a request to upgrade is one for a lane. */
  takes(request: IncomingMessage): boolean;
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void;
}

export interface StoredReads {
  /** Asks a consumer among the members of `status`. `path` includes the query. */
  read(path: string, status: ClusterStatus): Promise<unknown>;
}

export interface RelayedRequest {
  readonly method: 'GET' | 'POST';
  /** Relative to the coordinator's base URL. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal: AbortSignal;
}

export interface Relay {
  /** Returns the coordinator's answer, whatever its status. Throws an `AppError` if there is none. */
  pass(coordinatorId: string, request: RelayedRequest): Promise<HttpAnswer>;
}

export interface MembershipSource {
  readonly view: MembershipView;
  readonly reads: ConsistentReads;
  readonly fleet: Fleet;
  /** Options of this gateway's own agent. */
  readonly agent: AgentOptions;
  /** With coordinators: the bus of the agent, gossip if it is on, and what consumers have stored. */
  readonly bus?: MessageBus;
  readonly gossip?: object | null;
  readonly stored?: StoredReads;
  readonly relay?: Relay;
  /** Without coordinators: agents come to the gateways. */
  readonly lanes?: Lanes;
  readonly beats?: BeatReceiver;
}

export const MEMBERSHIP_SOURCE = Symbol('MEMBERSHIP_SOURCE');
