/**
 * The worker threads that proxy requests beside the main thread (`gateway.threads`). By default there are none.
 *
 * The main thread accepts all connections and deals them out in turn. It alone has the agent, the view, the sessions
 * and the application, so the gateway stays one member. An uncaught error in any thread ends the process.
 */
import type { Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { Finding } from '@muster/routing';
import type { FrontThreads, Relayed, ServiceHost } from '@muster/service-host';
import { limitsOfBusyThread } from '@muster/service-host/memory';
import type { CallCount } from '../proxy/call-tally.js';
import { ownPlaces } from '../proxy/gate.js';
import { sharedCount, type SharedCounts } from '../proxy/occupancy.js';
import { threadCountOf } from '../proxy/proxy-settings.js';
import type { OnReachability } from '../proxy/reachability.js';
import type { RoutesView } from '../proxy/routes-view.js';
import type { RouteSource } from '../routes/route-source.js';
import type { People } from '../sign-in/people.js';
import type { MembershipView } from '../view/membership-view.js';
import { throttled } from '../view/throttled.js';
import { Calls } from './calls.js';
import type { MainThread, ProxyThread, ThreadSetup, ThreadFindings } from './protocol.js';
import { SEMI_SPACE_MIB } from './semi-space.js';
import { includeInMetric, memberTotals } from './totals.js';

/** A worker runs compiled code, also when tests run the sources. */
const WORKER_ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? '../../dist/threads/worker-entry.js' : './worker-entry.js',
  import.meta.url,
);

export interface ProxyThreadsOptions extends Pick<ThreadSetup, 'config' | 'env'> {
  readonly host: ServiceHost;
  readonly view: MembershipView;
  readonly routes: RouteSource;
  readonly people: People;
  readonly onReachability: OnReachability;
}

export class ProxyThreads implements FrontThreads {
  readonly shared: SharedCounts = { requests: sharedCount(), streams: sharedCount(), upgrades: sharedCount() };
  readonly places = ownPlaces();
  private readonly workers: Worker[] = [];
  private readonly threads: Calls<ProxyThread, MainThread>[] = [];
  /** The latest findings of each worker. */
  private readonly found = new Map<Worker, ThreadFindings>();
  private turn = 0;
  private isDealing = true;

  constructor(private readonly options: ProxyThreadsOptions) {}

  async start(relay: (relayed: Relayed) => void): Promise<void> {
    const { config, host } = this.options;
    for (let count = 1; count < threadCountOf(config.gateway); count++) this.startThread(relay);
    if (this.threads.length === 0) return;
    this.keepInformed();
    const [names = []] = await Promise.all(this.threads.map((thread) => thread.ask('metricNames')));
    for (const name of names)
      includeInMetric(host.metrics, name, () => this.threads.map((thread) => thread.ask('metric', name)));
    host.logger.info({ threads: this.threads.length + 1 }, 'requests are proxied by several threads');
  }

  take(socket: Socket): boolean {
    // Round robin: the index after the last worker stands for the main thread.
    const thread = this.threads[this.turn];
    this.turn = (this.turn + 1) % (this.threads.length + 1);
    if (thread === undefined || !this.isDealing) return false;
    try {
      thread.notify('adopt', socket, socket);
      return true;
    } catch (error) {
      // The transfer began, and failed for this connection only: the process may be out of file descriptors.
      if (socket.destroyed) return true;
      this.isDealing = false;
      this.options.host.logger.error(
        { err: error, node: process.version },
        'gateway.threads has no effect, because this Node cannot pass connections to threads: use Node 24.21 or later on Linux',
      );
      return false;
    }
  }

  /** Adds the statistics of the workers to those of the main thread. */
  async addTo({ routes, members }: RoutesView): Promise<RoutesView> {
    const others = await Promise.all(this.threads.map((thread) => thread.ask('members')));
    return { routes, members: memberTotals([...members, ...others.flat()]) };
  }

  async callCounts(): Promise<readonly CallCount[]> {
    return (await Promise.all(this.threads.map((thread) => thread.ask('callCounts')))).flat();
  }

  findings(): readonly Finding[] {
    return [...this.found.values()].flatMap(({ findings }) => findings);
  }

  unserved(): ThreadFindings['unserved'] {
    return [...this.found.values()].flatMap(({ unserved }) => unserved);
  }

  shed(): ThreadFindings['shed'] {
    return [...this.found.values()].flatMap(({ shed }) => shed);
  }

  drain(): void {
    this.isDealing = false;
    this.notifyAll('drain', undefined);
  }

  async closeUpgrades(): Promise<void> {
    await Promise.all(this.threads.map((thread) => thread.ask('closeUpgrades')));
  }

  async close(): Promise<void> {
    await Promise.all(this.threads.map((thread) => thread.ask('close')));
  }

  /** Ends the threads. Until then they answer scrapes. */
  async terminate(): Promise<void> {
    this.threads.length = 0;
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  private startThread(relay: MainThread['relay']): void {
    const { config, env, host, people, onReachability } = this.options;
    const { service, version, nodeId, logger } = host;
    const workerData: ThreadSetup = {
      config,
      env: { ...env },
      identity: { service, version, nodeId },
      shared: this.shared,
      places: this.places,
    };
    const resourceLimits = limitsOfBusyThread(SEMI_SPACE_MIB);
    const worker = new Worker(WORKER_ENTRY, { workerData, name: 'muster-proxy', execArgv: [], resourceLimits });
    const thread = new Calls<ProxyThread, MainThread>(worker);
    thread.serve({
      relay,
      signedIn: ({ request, options }) => people.caller(request, options),
      reportReachability: ({ member, way }) => onReachability(member, way),
      reportFindings: (findings) => void this.found.set(worker, findings),
      log: ({ level, facts, message }) => logger[level](facts, message),
    });
    this.workers.push(worker);
    this.threads.push(thread);
  }

  private keepInformed(): void {
    const { routes, view } = this.options;
    routes.subscribe((table) => this.notifyAll('setRoutes', table.routes));
    view.listen(({ kind }) => kind === 'pulse' && this.notifyAll('setViewAge', view.ageMs()));
    view.subscribe(
      throttled((all, brakes) => {
        // Routing needs no readings besides the score, and they are most of what would be copied.
        const members = all.map((member) => ({ ...member, healthTerms: [], vitals: null }));
        this.notifyAll('setView', { members, brakes });
        this.notifyAll('setViewAge', view.ageMs());
      }),
    );
  }

  private notifyAll<Name extends keyof ProxyThread>(name: Name, argument: Parameters<ProxyThread[Name]>[0]): void {
    for (const thread of this.threads) thread.notify(name, argument);
  }
}
