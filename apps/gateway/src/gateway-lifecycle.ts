/** Starts the view with the application and closes connections after the last request. */
import type { Agent } from '@muster/agent';
import type { HealthRegistry } from '@muster/telemetry';
import type { BeforeApplicationShutdown, OnApplicationBootstrap, OnApplicationShutdown } from '@nestjs/common';
import type { Discovery } from './discovery/discovery.js';
import type { HealthChecks } from './fleet/health-checks.js';
import type { Proxy } from './proxy/proxy.js';
import type { ReachabilityWatch } from './reachability/reachability-watch.js';
import type { ProxyThreads } from './threads/proxy-threads.js';
import { strongestFindings } from './threads/totals.js';
import type { ConsistentReads } from './view/consistent-reads.js';
import type { MembershipView } from './view/membership-view.js';

export interface GatewayLifecycleParts {
  readonly view: MembershipView;
  readonly proxy: Proxy;
  readonly threads: ProxyThreads;
  readonly reads: ConsistentReads;
  readonly checks: HealthChecks;
  readonly reachability: ReachabilityWatch;
  readonly discovery: Discovery;
  readonly health: HealthRegistry;
  readonly agent: Agent;
}

export class GatewayLifecycle implements OnApplicationBootstrap, BeforeApplicationShutdown, OnApplicationShutdown {
  constructor(private readonly parts: GatewayLifecycleParts) {}

  onApplicationBootstrap(): void {
    const { view, health, agent } = this.parts;
    health.register('view', () => view.readiness());
    agent.registerCheck('view', () => view.readiness());
    agent.reportUnreached(() => this.parts.reachability.unreached());
    agent.reportFaulted(() => strongestFindings([...this.parts.proxy.findings(), ...this.parts.threads.findings()]));
    void view.start();
  }

  /** The HTTP server does not wait for upgraded connections, so they are closed here. */
  async beforeApplicationShutdown(): Promise<void> {
    this.parts.discovery.close();
    await Promise.all([this.parts.proxy.closeUpgrades(), this.parts.threads.closeUpgrades()]);
  }

  /** Runs after the proxied requests in flight have ended or were cut. */
  async onApplicationShutdown(): Promise<void> {
    await this.parts.proxy.close();
    await this.parts.threads.terminate();
    this.parts.reachability.close();
    await this.parts.checks.close();
    await this.parts.reads.close();
    await this.parts.view.close();
  }
}
