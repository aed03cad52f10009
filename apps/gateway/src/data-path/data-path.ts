/** Keeps the proxy informed of the members, reports its findings through the agent, and closes it last. */
import type { Socket } from 'node:net';
import { Agent } from '@muster/agent';
import { type FrontHandlers, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationShutdown,
  type OnModuleInit,
} from '@nestjs/common';
import { Proxy } from '../proxy/proxy.js';
import { shedTotals } from '../proxy/shed-tally.js';
import { ReachabilityWatch } from '../reachability/reachability-watch.js';
import { ProxyThreads } from '../threads/proxy-threads.js';
import { strongestFindings } from '../threads/totals.js';
import { MEMBERSHIP_SOURCE, type MembershipSource } from '../view/membership-source.js';
import { throttled } from '../view/throttled.js';

@Injectable()
export class DataPath implements OnModuleInit, BeforeApplicationShutdown, OnApplicationShutdown {
  constructor(
    private readonly proxy: Proxy,
    private readonly threads: ProxyThreads,
    private readonly reachability: ReachabilityWatch,
    private readonly agent: Agent,
    @Inject(MEMBERSHIP_SOURCE) private readonly source: MembershipSource,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
  ) {}

  /** Requests that arrive before the view get 503 and a hint. They are not queued. */
  handlers(): FrontHandlers {
    const { proxy, threads } = this;
    const { lanes } = this.source;
    return {
      threads,
      raw: (request, response) => proxy.handle(request, response),
      takes: (request) => proxy.takes(request),
      admitsForeign: (request) => proxy.admitsForeign(request),
      takesUpgrade: (request) => lanes?.takes(request) === true || proxy.takes(request),
      upgrade: (request, stream, head) => {
        if (lanes?.takes(request) === true) lanes.upgrade(request, stream, head);
        else proxy.upgrade(request, stream as Socket, head);
      },
    };
  }

  onModuleInit(): void {
    const { proxy, threads, reachability, agent } = this;
    const { view } = this.source;
    view.subscribe(
      throttled((members, brakes) => {
        proxy.update(members, brakes);
        reachability.update(members);
      }),
    );
    agent.registerCheck('view', () => view.readiness(), { verbatim: true });
    agent.reportUnreached(() => reachability.unreached());
    agent.reportCalls(() => [...proxy.unserved.reports(performance.now()), ...threads.unserved()]);
    agent.reportRefusals({
      turnedAway: () => this.host.joinRefusals.reports(),
      shed: () => shedTotals([...proxy.shed.reports(performance.now()), ...threads.shed()]),
    });
    agent.reportFaulted(() => strongestFindings([...proxy.findings(), ...threads.findings()]));
  }

  /** The HTTP server does not wait for upgraded connections, so they are closed here. */
  async beforeApplicationShutdown(): Promise<void> {
    await Promise.all([this.proxy.closeUpgrades(), this.threads.closeUpgrades()]);
  }

  /** Runs after the proxied requests in flight have ended or were cut. */
  async onApplicationShutdown(): Promise<void> {
    await this.proxy.close();
    await this.threads.terminate();
    this.reachability.close();
  }
}
