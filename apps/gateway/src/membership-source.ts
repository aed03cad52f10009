/** What the gateway needs from its source of membership: coordinators or a shared backend, as the settings say. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { AgentOptions } from '@muster/agent';
import type { DynamicModule, Provider, Type } from '@nestjs/common';
import type { Fleet } from './fleet/fleet.js';
import type { ConsistentReads } from './view/consistent-reads.js';
import type { MembershipView } from './view/membership-view.js';

export interface Lanes {
  /** Whether a request to upgrade is one for a lane. */
  takes(request: IncomingMessage): boolean;
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void;
  /** Checks the open lanes again after the tokens changed. */
  judgeAgain(): void;
}

export interface MembershipSource {
  readonly view: MembershipView;
  readonly reads: ConsistentReads;
  readonly fleet: Fleet;
  /** Options of this gateway's own agent. */
  readonly agent: AgentOptions;
  /** What the source adds to the Nest module. */
  readonly imports: readonly DynamicModule[];
  readonly controllers: readonly Type[];
  readonly providers: readonly Provider[];
  /** Takes connections of agents. Absent where coordinators take them. */
  readonly lanes?: Lanes;
}
