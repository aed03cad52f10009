/** The targets that a process calls, and their figures for its heartbeat. */
import { urlHost } from '@muster/base';
import { CALL_TARGETS_MAX, type CallReport, type RouteReport } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { Call, type CallRule } from './call.js';
import { hasContext } from './context.js';
import { Target } from './target.js';

export interface CallTableOptions {
  readonly nowMs: () => number;
  readonly hasMessages: boolean;
  /** Called once for each target, such as `https://hooks.example.com:443`. */
  readonly isWanted: (target: string) => boolean;
}

/** The limit is per scheme, so that a crawler's many hosts do not displace its database. */
const TARGETS_MAX = 64;
const BROKERS_MAX = 1000;
const ADDRESS = /^[\w.:[\]/-]{1,260}$/;
const IP_ADDRESS = /^(?:[\d.]+|\[.*\]):\d+$/;
const ANSWERED: CallRule = {};
/** The scheme of exporters of telemetry. Neither they nor their connections are reported. */
export const TELEMETRY = 'otlp';

export const addressOf = (host: unknown, port: unknown): string =>
  `${urlHost(typeof host === 'string' && host !== '' ? host.toLowerCase() : 'localhost')}:${Number(port)}`;

export class CallTable {
  /** The table in which the library hooks count. Hooks stay installed for good, and do nothing without a table. */
  static current: CallTable | null = null;
  private readonly schemes = new Map<string, Map<string, Target>>();
  private readonly brokers = new Set<string>();
  private brokerAnsweredAtMs = -Infinity;

  constructor(private readonly options: CallTableOptions) {}

  begin(scheme: string, address: string, rule = ANSWERED): Call {
    return new Call(this.target(scheme, address), rule, this.options.nowMs);
  }

  target(scheme: string, address: string): Target {
    return this.schemes.get(scheme)?.get(address) ?? this.addTarget(scheme, address);
  }

  has(scheme: string, address: string): boolean {
    return this.schemes.get(scheme)?.has(address) === true;
  }

  addBroker(address: string): void {
    if (this.brokers.size < BROKERS_MAX) this.brokers.add(address);
  }

  brokerAnswered(address: string): void {
    this.addBroker(address);
    this.brokerAnsweredAtMs = this.options.nowMs();
  }

  report(): CallReport[] {
    const nowMs = this.options.nowMs();
    const all = [...this.schemes.values()].flatMap((targets) => [...targets.values()]);
    const drivers = all.filter(({ scheme }) => scheme !== 'tcp');
    return all
      .filter((target) => !target.isIgnored && target.isInUse(nowMs))
      .flatMap((one) => (one.scheme === 'tcp' ? this.ofSockets(one, drivers, nowMs) : this.ofDriver(one, nowMs)))
      .sort((a, b) => rankOf(b) - rankOf(a) || troubleIn(b) - troubleIn(a) || b.n - a.n)
      .slice(0, CALL_TARGETS_MAX);
  }

  /** A driver that retries or queues has no error yet, so the error of its sockets explains why its calls wait. */
  private ofDriver(target: Target, nowMs: number): CallReport {
    const report = target.report(nowMs);
    const isTroubled = (report.failures ?? report.slow) !== undefined;
    if (isTroubled && hasContext() && !target.isUsedByWork) report.isBackground = true;
    if ((report.overdue ?? report.slow) === undefined || report.failures !== undefined) return report;
    const failures = this.schemes.get('tcp')?.get(target.address)?.report(nowMs).failures;
    if (failures === undefined || failures.streak === 0) return report;
    const topic = target.topic === undefined ? {} : { topic: target.topic };
    return { ...report, failures: { ...failures, failed: 0, streak: 0, streakMs: 0, ...topic } };
  }

  /** Connections are reported only if the calls on them are not observed. */
  private ofSockets(target: Target, drivers: readonly Target[], nowMs: number): CallReport[] {
    const { address } = target;
    if (drivers.some((driver) => driver.address === address || isResolved(driver, address))) return [];
    const { failures, ...report } = target.report(nowMs);
    if (!this.brokers.has(address)) return [{ ...report, ...(failures && { failures }) }];
    // The first broker stands for its cluster, which has not failed while another broker answers.
    const [first] = this.brokers;
    if (address !== first) return [];
    const isAway = failures !== undefined && nowMs - failures.streakMs > this.brokerAnsweredAtMs;
    return [{ ...report, to: `kafka://${address}`, ...(isAway && failures.streak > 0 && { failures }) }];
  }

  private addTarget(scheme: string, address: string): Target {
    const { isWanted, hasMessages, nowMs } = this.options;
    const targets = this.schemes.get(scheme) ?? new Map<string, Target>();
    if (targets.size >= TARGETS_MAX) {
      const oldest = [...targets.values()].reduce((a, b) => (b.usedAtMs < a.usedAtMs ? b : a));
      targets.delete(oldest.address);
      this.schemes.get('tcp')?.delete(oldest.address);
    }
    const isIgnored =
      scheme === TELEMETRY || !ADDRESS.test(address) || safely(() => isWanted(`${scheme}://${address}`)) === false;
    const target = new Target(scheme, address, isIgnored, hasMessages);
    target.usedAtMs = nowMs();
    this.schemes.set(scheme, targets.set(address, target));
    return target;
  }
}

/** gRPC resolves a name itself, and connects to its addresses. */
const isResolved = (driver: Target, address: string): boolean =>
  (driver.scheme === 'grpc' || driver.scheme === TELEMETRY) &&
  IP_ADDRESS.test(address) &&
  driver.address.endsWith(address.slice(address.lastIndexOf(':')));

/** Ranks targets, so that a crawler's failing hosts do not push its database out of the report. */
const rankOf = (report: CallReport): number => (/^(?:postgres|kafka)/.test(report.to) ? 1 : 0);

const troubleIn = ({ overdue = 0, failures, local }: Partial<CallReport>): number =>
  overdue + Math.max(failures?.failed ?? 0, failures?.streak ?? 0) + (local ? troubleIn(local) : 0);

/** `via` may name the socket below a driver, or a target that the heartbeat leaves out. */
export function withReportedVia(route: RouteReport, calls: readonly CallReport[]): RouteReport {
  const { via, ...failures } = route.failures;
  if (!via) return route;
  const call = calls.find(({ to }) => to.endsWith(via.slice(via.indexOf('://'))));
  return { ...route, failures: { ...failures, ...(call && { via: call.to }) } };
}
