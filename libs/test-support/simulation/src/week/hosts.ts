/** Other people's servers: a few get most calls, one in eight is dead, and the rest are away now and then. */
import type { Failure } from '../member/work.js';
import type { SeededRandom } from '../seeded-random.js';
import { DAY, MINUTE, type Period } from './calendar.js';
import { type Call, REFUSED, TIMEOUT, UNAVAILABLE } from './services.js';

interface Host {
  readonly to: string;
  readonly ms: number;
  readonly answer: Failure;
  readonly outages: readonly Period[];
}

const NO_NAME: Failure = { class: 'connect', code: 'ENOTFOUND', error: 'Error: getaddrinfo ENOTFOUND' };
const FAILED_SHARE = 0.005;

export class Hosts {
  private readonly byCall = new Map<Call, Host[]>();

  constructor(private readonly random: SeededRandom) {}

  /** Spreads calls over the hosts. `share` of a host's calls get its `answer`. */
  draw(call: Call, total: number, now: number): (Omit<Host, 'outages'> & { count: number; share: number })[] {
    const hosts = this.byCall.get(call) ?? this.hostsOf(call);
    const counts = new Map<Host, number>();
    for (let left = total; left > 0; left--) {
      const host = hosts[Math.floor(hosts.length * this.random.next() ** 2)]!;
      counts.set(host, (counts.get(host) ?? 0) + 1);
    }
    return Array.from(counts, ([{ to, ms, answer, outages }, count]) => {
      const share = outages.some(({ from, until }) => from <= now && now < until) ? 1 : FAILED_SHARE;
      return { to, ms, answer, count, share };
    });
  }

  private hostsOf(call: Call): Host[] {
    const random = this.random.fork(call.to);
    const outage = (): Period => {
      const from = random.nextInt(7 * DAY);
      return { from, until: from + random.exponential(30 * MINUTE) };
    };
    const hosts = Array.from({ length: call.hosts ?? 1 }, (_, at) => ({
      to: call.to.replace('*', String(at + 1)),
      ms: (call.ms ?? 1) * Math.exp(0.5 * random.normal()),
      answer: random.sample([REFUSED, NO_NAME, UNAVAILABLE, TIMEOUT], 1)[0]!,
      outages: at % 8 === 7 ? [{ from: 0, until: Infinity }] : Array.from({ length: random.poisson(1) }, outage),
    }));
    this.byCall.set(call, hosts);
    return hosts;
  }
}
