/** Simulates pods that each have their own IP address, and whose agents report their peers. */
import type { CallReport, Failures, Outbound } from '@muster/contracts';
import { World } from './world.js';

export type Call = Omit<CallReport, 'n' | 'ms'> & Partial<CallReport> & Outbound;

export interface Pod {
  readonly calls?: readonly Call[];
  /** Maps each `Host` header that the pod receives to the IP addresses from which those requests come. */
  readonly inbound?: Readonly<Record<string, readonly string[]>>;
  /** The failures of the pod's only route. By default, they are the failures of the pod's first failing call. */
  readonly failure?: Failures;
}

export const failures = (code: string, more: Partial<Failures> = {}): Failures => ({
  failed: 20,
  streak: 20,
  streakMs: 5000,
  lastMs: 0,
  class: code.startsWith('E') ? 'connect' : code === 'timeout' ? 'timeout' : 'remote',
  code,
  ...more,
});

export class NetworkedWorld extends World {
  private readonly pods = new Map<string, Pod>();
  private count = 0;

  /** Starts one pod of the service, and returns the IP address of that pod. */
  start(service: string, namespace = 'shop'): string {
    const ip = `10.1.0.${this.members.size + 1}`;
    this.add(service, 1, { httpUrl: `http://${ip}:3000`, tags: namespace ? { namespace } : {} });
    return ip;
  }

  change(nodeId: string, pod: Pod): void {
    this.pods.set(nodeId, { ...this.pods.get(nodeId), ...pod });
  }

  /** Advances virtual time, during which each pod gets two requests a second. */
  override run(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      const count = (this.count += 2);
      for (const [nodeId, { calls = [], inbound = {}, failure }] of this.pods) {
        const failed = calls.find((call) => call.failures?.failed);
        const own = failure ?? (failed && { ...failed.failures!, via: failed.to });
        const results = {
          count,
          failed: 0,
          calls: calls.map((call) => ({ n: 20, ms: 5, ...call })),
          routes: own ? [{ route: 'GET /a', n: Math.max(20, own.failed), failures: own }] : [],
          peers: {
            outbound: calls.map((call) => ({ host: /\/\/([^:]+)/.exec(call.to)?.[1], ...call })),
            inbound: Object.entries(inbound).map(([host, ips]) => ({ host, ips: [...ips], n: count })),
          },
        };
        // A member that is not HEALTHY is made silent by giving its heartbeats an old sequence number, so that they are ignored.
        this.report(nodeId, this.members.get(nodeId)?.status === 'HEALTHY' ? { results } : { seq: 0 });
      }
      super.run(1);
    }
  }

  get names() {
    return this.stepState.carried.learned.names;
  }

  /** One line for each open problem, with its key followed by the names of the services that it affects. */
  get chains(): string[] {
    return this.open.map(({ key, affected = [] }) => [key, ...affected.map(({ name }) => name)].join(' > '));
  }
}
