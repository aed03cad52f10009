/** The calls between the main thread and a proxy thread. */
import type { Socket } from 'node:net';
import type { Brake, CallReport, Logger, MemberStatusView, Shed } from '@muster/contracts';
import type { Finding, Places } from '@muster/routing';
import type { Relayed, ServiceHost } from '@muster/service-host';
import type { CookieRequest, ReadOptions } from '@muster/sessions';
import type { Caller } from '../access/caller.js';
import type { GatewayConfig } from '../config.js';
import type { CallCount } from '../proxy/call-tally.js';
import type { SharedCounts } from '../proxy/occupancy.js';
import type { Reachability, ReachedMember } from '../proxy/reachability.js';
import type { MemberView } from '../proxy/routes-view.js';
import type { Route } from '../routes/route.js';

export interface ThreadSetup {
  readonly config: GatewayConfig;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly identity: Pick<ServiceHost, 'service' | 'version' | 'nodeId'>;
  readonly shared: SharedCounts;
  readonly places: Places;
}

export interface ProxyThread {
  adopt(socket: Socket): void;
  setRoutes(routes: readonly Route[]): void;
  setView(view: { readonly members: readonly MemberStatusView[]; readonly brakes: readonly Brake[] }): void;
  setViewAge(ageMs: number): void;
  metricNames(): readonly string[];
  metric(name: string): Promise<object> | undefined;
  members(): readonly MemberView[];
  callCounts(): readonly CallCount[];
  drain(): void;
  closeUpgrades(): Promise<void>;
  close(): Promise<void>;
}

export interface MainThread {
  relay(relayed: Relayed): void;
  /** The person whose session the request's cookie names. */
  signedIn(lookup: {
    readonly request: CookieRequest;
    readonly options: ReadOptions | undefined;
  }): Promise<Caller | undefined>;
  reportReachability(report: { readonly member: ReachedMember; readonly way: Reachability }): void;
  reportFindings(found: ThreadFindings): void;
  log(entry: { readonly level: keyof Logger; readonly facts: object; readonly message: string }): void;
}

export interface ThreadFindings {
  readonly findings: readonly Finding[];
  readonly unserved: readonly CallReport[];
  readonly shed: readonly Shed[];
}
