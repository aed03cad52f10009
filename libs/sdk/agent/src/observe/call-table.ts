/** The targets that a process calls, and their figures for its heartbeat. */
import { urlHost } from '@muster/base';
import { CALL_TARGETS_MAX, type CallReport, DESTINATION, type Outbound, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { isEnabled } from '../hooks/disabled.js';
import { safely } from '../hooks/guards.js';
import { selectBusiest, sumByName } from './busiest.js';
import { Call, type CallRule } from './call.js';
import { clusters } from './clusters.js';
import { hasContext } from './context.js';
import { Histograms } from './histograms.js';
import { digestOfHost } from './hosts.js';
import { KafkaBrokers, mayShareCluster } from './kafka-brokers.js';
import type { Refusal } from './kafka-refusals.js';
import { KafkaTopics } from './kafka-topics.js';
import { OperationTable } from './operation-table.js';
import type { Origin } from './origins.js';
import { Sockets } from './sockets.js';
import { digestOf } from './subscriptions.js';
import { Target, type Transport } from './target.js';

export interface CallTableOptions {
  readonly nowMs: () => number;
  readonly hasMessages: boolean;
  /** Called once for each target, such as `https://hooks.example.com:443`. */
  readonly isWanted: (target: string) => boolean;
}

/** The limit is per scheme, so that a crawler's many hosts do not displace its database. */
const TARGETS_MAX = 64;
/** Of those without trouble, in a heartbeat. */
const DESTINATIONS_MAX = 8;
/** An idle consumer gets an answer this often. */
const BROKER_IDLE_MS = 5000;
/** A client retries for about this long before a send fails. */
const BROKER_RETRIES_MS = 30_000;
const KAFKA = 'kafka://';
const BROKERS_MAX = 1000;
const COVERED_MAX = 1000;
const DIALLED_MAX = 512;
const WITH_HOST = /^(?:https?|grpc)$/;
const WITH_OPERATIONS = /^(?:postgres|mysql|mongodb|redis)$/;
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
  readonly durations = new Histograms({ countMax: TARGETS_MAX, others: 'other targets', everyMs: 10_000 });
  private readonly schemes = new Map<string, Map<string, Target>>();
  private readonly sockets = new Map<string, Sockets>();
  private readonly brokers = new Set<string>();
  private readonly covered = new Set<string>();
  private readonly blamed = new WeakSet<Target>();
  /** When no send last failed or waited. */
  private readonly calmAtMs = new WeakMap<Target, number>();
  private readonly kafkaBrokers = new KafkaBrokers();
  private readonly kafkaTopics = new WeakMap<Target, KafkaTopics>();
  private brokerAnsweredAtMs = -Infinity;
  /** These targets were the busiest of their scheme at the last review, and are not forgotten for new ones. */
  private busiest = new Set<Target>();
  private reviewedAtMs = -Infinity;

  constructor(private readonly options: CallTableOptions) {}

  begin(scheme: string, address: string, rule = ANSWERED): Call {
    return new Call(this.target(scheme, address), rule, this.options.nowMs);
  }

  /** A message to a pattern or queue, as `noteSubscription` names it. */
  send(destination: string, transport: Transport, rule = ANSWERED): Call {
    const peer = transport.peer === undefined ? undefined : this.target('tcp', transport.peer);
    if (peer?.isIgnored) return new Call(peer, rule, this.options.nowMs);
    const target = this.target(DESTINATION, digestOf(destination));
    target.transport = transport;
    target.troubledBroker ??= (sinceMs) => this.troubledAmong(target.transport?.brokers ?? [], sinceMs);
    return new Call(target, rule, this.options.nowMs);
  }

  /** Work has timed out on no call that is observed. Counts that against a server that has stopped answering. */
  blameSilent(nowMs: number): Origin | undefined {
    const silent = [...(this.schemes.get('tcp')?.values() ?? [])].filter(
      (one) => one.silence.isSilent(nowMs) && !this.brokers.has(one.address) && !this.isCovered(one.address, true),
    );
    const [target] = silent;
    if (target === undefined || silent.length > 1) return undefined;
    const failure = { class: 'timeout', code: 'silent' } as const;
    target.add(nowMs, 0, failure);
    this.blamed.add(target);
    return { target, failure };
  }

  target(scheme: string, address: string): Target {
    return this.schemes.get(scheme)?.get(address) ?? this.addTarget(scheme, address);
  }

  has(scheme: string, address: string): boolean {
    return this.schemes.get(scheme)?.has(address) === true;
  }

  /** The calls to this host count under another address, as for a member of a replica set. */
  cover(address: string): void {
    if (this.covered.size < COVERED_MAX) this.covered.add(address);
  }

  socketsTo(address: string): Sockets {
    const known = this.sockets.get(address);
    if (known !== undefined) return known;
    if (this.sockets.size >= DIALLED_MAX) {
      const used = new Set(this.all().map(dialledFor));
      for (const one of this.sockets.keys()) if (!used.has(one)) this.sockets.delete(one);
    }
    const sockets = new Sockets();
    this.sockets.set(address, sockets);
    return sockets;
  }

  noteProxy(target: Target, proxy: string): void {
    if (target.proxy === proxy || !ADDRESS.test(proxy)) return;
    target.proxy = proxy;
    this.cover(proxy);
  }

  /** A socket connects to that address itself, so it is no longer called through a proxy. */
  noteDirect(address: string): void {
    for (const scheme of ['http', 'https'])
      if (this.has(scheme, address)) this.target(scheme, address).proxy = undefined;
  }

  forget(scheme: string, address: string): void {
    this.schemes.get(scheme)?.delete(address);
  }

  addBroker(address: string): void {
    if (this.brokers.size < BROKERS_MAX) this.brokers.add(address);
  }

  brokerAnswered(address: string): void {
    this.addBroker(address);
    this.brokerAnsweredAtMs = this.options.nowMs();
  }

  /** A request behind a send has gone to this broker. */
  brokerAsked(address: string): void {
    if (ADDRESS.test(address)) this.kafkaBrokers.noteRequest(address, this.options.nowMs());
  }

  /** A response has arrived. `brokerAnswered` also counts a new connection, which even a frozen broker accepts. */
  brokerResponded(address: string): void {
    this.kafkaBrokers.noteAnswer(address, this.options.nowMs());
  }

  brokerRefused(address: string, topic: string, refusal: Refusal): void {
    for (const sends of this.schemes.get('kafka')?.values() ?? [])
      if (mayShareCluster(address, sends.address)) this.kafkaTopics.get(sends)?.noteRefusal(topic, refusal);
  }

  /** Returns the topics of the Kafka cluster whose sends count under this target. */
  topicsOf(sends: Target): KafkaTopics {
    const known = this.kafkaTopics.get(sends);
    if (known !== undefined) return known;
    const topics = new KafkaTopics(
      sends,
      this.kafkaBrokers,
      () => this.listLostBrokers(sends).length > 0,
      this.options.nowMs,
    );
    this.kafkaTopics.set(sends, topics);
    return topics;
  }

  report(): CallReport[] {
    const nowMs = this.options.nowMs();
    this.forgetSpareNodes(nowMs);
    this.keepBusiest(nowMs);
    let destinations = 0;
    return this.all()
      .filter((target) => !target.isIgnored && target.isInUse(nowMs) && !target.troubledBroker?.(nowMs))
      .flatMap((one) => (one.scheme === 'tcp' ? this.ofSockets(one, nowMs) : this.ofDriver(one, nowMs)))
      .flatMap((one) => [one, ...this.lostBrokersBehind(one, nowMs)])
      .sort((a, b) => rankOf(b) - rankOf(a) || troubleIn(b) - troubleIn(a) || b.n - a.n)
      .filter((one, at, all) => !one.to.startsWith(KAFKA) || all.findIndex(({ to }) => to === one.to) === at)
      .filter(
        (one) => !one.to.startsWith(DESTINATION) || one.slow || one.failures || ++destinations <= DESTINATIONS_MAX,
      )
      .slice(0, CALL_TARGETS_MAX);
  }

  /** What is known of the other ends of these calls. */
  outbound(calls: readonly CallReport[]): Outbound[] {
    return calls.flatMap(({ to }) => {
      const [scheme = '', address = ''] = to.split('://');
      const target = this.schemes.get(scheme)?.get(address);
      const proxy = target?.proxy;
      const ips = proxy === undefined ? this.sockets.get(target ? dialledFor(target) : address)?.ips() : undefined;
      const cluster = clusters.idOf(address);
      const facts = {
        ...(ips?.[0] && { ips }),
        ...(WITH_HOST.test(scheme) && { host: digestOfHost(address) }),
        ...(cluster && { cluster }),
        ...(proxy && !this.target('tcp', proxy).isIgnored && { proxy }),
      };
      return Object.keys(facts).length > 0 ? { to, ...facts } : [];
    });
  }

  /** Once in each window, gives the busiest targets the places of idle ones. */
  private keepBusiest(nowMs: number): void {
    if (nowMs - this.reviewedAtMs < TRAFFIC_WINDOW_MS) return;
    this.reviewedAtMs = nowMs;
    const countsOf = (targets: Iterable<Target>): Map<Target, number> =>
      new Map(Array.from(targets, (target) => [target, target.countAt(nowMs)]));
    this.busiest = new Set(
      [...this.schemes.values()].flatMap((targets) => selectBusiest(countsOf(targets.values()), TARGETS_MAX)),
    );
    const timed = this.all().filter(({ durations }) => durations !== undefined);
    if (!this.durations.keepBusiest(sumByName(countsOf(timed), ({ url }) => url))) return;
    for (const target of timed) target.durations = this.durations.of(target.url);
  }

  /** A primary that was replaced stays as long as the window holds work that has failed on it. */
  private forgetSpareNodes(nowMs: number): void {
    const views = clusters.refresh();
    if (views.length === 0) return;
    for (const one of this.all().filter(({ address }) => clusters.isSpare(address)))
      if (
        !one.isUsedByWork ||
        !one.hasFailedSince(nowMs - TRAFFIC_WINDOW_MS) ||
        views.some(({ entry }) => entry === one.address)
      )
        this.forget(one.scheme, one.address);
    for (const { entry } of views) if (entry !== undefined) this.target('redis', entry);
  }

  all(): Target[] {
    return [...this.schemes.values()].flatMap((targets) => [...targets.values()]);
  }

  /** Whether the calls on the connections to that address are observed. */
  private isCovered(address: string, orMessages = false): boolean {
    if (this.covered.has(address)) return true;
    for (const [scheme, targets] of this.schemes)
      for (const one of scheme === 'tcp' ? [] : targets.values()) {
        if (one.address === address || isResolved(one, address)) return true;
        if (orMessages && (one.transport?.peer === address || one.transport?.brokers?.includes(address))) return true;
      }
    return false;
  }

  private troubledAmong(addresses: readonly string[], sinceMs: number): Target | undefined {
    const all = [...this.schemes.values()].flatMap((targets) => addresses.flatMap((one) => targets.get(one) ?? []));
    const sockets = all.filter(({ scheme }) => scheme === 'tcp');
    const isAway = sockets.every((one) => isDisconnected(one) || one.hasFailedSince(sinceMs));
    const driver = all.find((one) => one.scheme !== 'tcp' && one.isTroubledSince(sinceMs, this.options.nowMs()));
    // Another broker of a Kafka cluster may stand in.
    const isReplaced =
      this.brokers.has(sockets[0]?.address ?? '') && this.brokerAnsweredAtMs >= sinceMs - BROKER_IDLE_MS;
    if (driver !== undefined || isReplaced) return driver;
    if (isAway) return sockets[0];
    // A broker that shuts down closes its sockets without an error, and the driver pauses before it connects again.
    const isClosed = sockets.every((one) => one.sockets()?.hasOpen === false);
    return isClosed ? all.find((one) => one.scheme !== 'tcp' && one.isFailing) : undefined;
  }

  /** A driver that retries or queues has no error yet, so the error of its sockets explains why its calls wait. */
  private ofDriver(target: Target, nowMs: number): CallReport {
    const figures = target.report(nowMs);
    const report = this.kafkaTopics.get(target)?.explainReport(figures) ?? figures;
    const isTroubled = (report.failures ?? report.slow) !== undefined;
    if (isTroubled && hasContext() && !target.isUsedByWork) report.isBackground = true;
    const sockets = this.schemes.get('tcp')?.get(target.address);
    if (report.slow !== undefined && target.sockets()?.lacksDescriptors) {
      const { slow: _slow, overdue: _overdue, queued: _queued, ...rest } = report;
      return { ...rest, local: report.local ?? sockets?.report(nowMs).local };
    }
    if (!sockets?.isFailing || report.failures !== undefined) return report;
    const { failures, step } = sockets.report(nowMs);
    if (failures === undefined) return report;
    // A program may make no call while its client is disconnected. Kafka and replica sets have other hosts.
    if ((report.overdue ?? report.slow) === undefined)
      return isDisconnected(sockets) &&
        target.scheme !== 'kafka' &&
        !this.covered.has(target.address) &&
        !target.hasAnsweredSince(nowMs - failures.streakMs)
        ? { ...(step && { step }), ...report, failures: { ...failures, failed: 0 } }
        : report;
    const topic = target.topic === undefined ? {} : { topic: target.topic };
    return { ...report, failures: { ...failures, failed: 0, streak: 0, streakMs: 0, ...topic } };
  }

  /** Sends count under the first broker. While they suffer, the others that were lost since then are reported too. */
  private lostBrokersBehind({ to, failures, slow }: CallReport, nowMs: number): CallReport[] {
    const sends = to.startsWith(KAFKA) ? this.schemes.get('kafka')?.get(to.slice(KAFKA.length)) : undefined;
    if (sends === undefined) return [];
    const isCalm = (failures ?? slow) === undefined;
    if (isCalm) this.calmAtMs.set(sends, nowMs);
    if (isCalm || sends.sockets()?.isUnreachable) return [];
    return this.listLostBrokers(sends)
      .filter((one) => !one.isIgnored && !this.has('kafka', one.address))
      .map((one) => ({ ...one.report(nowMs), to: KAFKA + one.address }));
  }

  /** Lists the sockets of the brokers in this cluster that were lost around the time when its sends began to suffer. */
  private listLostBrokers(sends: Target): Target[] {
    const id = clusters.idOf(sends.address);
    const sinceMs = (this.calmAtMs.get(sends) ?? 0) - BROKER_RETRIES_MS;
    return [...(this.schemes.get('tcp')?.values() ?? [])]
      .filter(({ address }) => address === sends.address || (id !== undefined && clusters.idOf(address) === id))
      .filter((one) => isDisconnected(one) && one.hasFailedSince(sinceMs));
  }

  /** Connections are reported only if the calls on them are not observed. */
  private ofSockets(target: Target, nowMs: number): CallReport[] {
    const { address } = target;
    if (this.isCovered(address)) return [];
    if (target.silence.sample(nowMs) && this.blamed.delete(target)) target.addUntimed(nowMs);
    const { failures, step, ...report } = target.report(nowMs);
    const trouble = { ...(failures && { failures }), ...(step && { step }) };
    if (!this.brokers.has(address)) return [{ ...report, ...trouble }];
    // The first broker stands for its cluster, which has not failed while another broker answers.
    const [first] = this.brokers;
    if (address !== first) return [];
    const isAway = failures !== undefined && nowMs - failures.streakMs > this.brokerAnsweredAtMs;
    return [{ ...report, to: `kafka://${address}`, ...(isAway && failures.streak > 0 && trouble) }];
  }

  private addTarget(scheme: string, address: string): Target {
    const { isWanted, hasMessages, nowMs } = this.options;
    const targets = this.schemes.get(scheme) ?? new Map<string, Target>();
    if (targets.size >= TARGETS_MAX) {
      const oldest = [...targets.values()]
        .filter((target) => !this.busiest.has(target))
        .reduce((a, b) => (b.usedAtMs < a.usedAtMs ? b : a));
      targets.delete(oldest.address);
      this.schemes.get('tcp')?.delete(oldest.address);
    }
    const isIgnored =
      scheme === TELEMETRY || !ADDRESS.test(address) || safely(() => isWanted(`${scheme}://${address}`)) === false;
    const target = new Target(scheme, address, isIgnored, hasMessages);
    target.usedAtMs = nowMs();
    target.sockets = () => this.sockets.get(dialledFor(target));
    if (!isIgnored && scheme !== 'tcp' && scheme !== DESTINATION) target.durations = this.durations.of(target.url);
    if (!isIgnored && WITH_OPERATIONS.test(scheme) && isEnabled('operations')) target.operations = new OperationTable();
    this.schemes.set(scheme, targets.set(address, target));
    return target;
  }
}

const dialledFor = ({ proxy, dialled, transport, address }: Target): string =>
  proxy ?? dialled ?? transport?.peer ?? address;

const isDisconnected = (sockets: Target): boolean => sockets.isUnreachable && !sockets.silence.hasOpenSocket();

/** gRPC and nodemailer resolve a name themselves, and connect to its addresses. */
const isResolved = (driver: Target, address: string): boolean =>
  (driver.scheme === 'grpc' || driver.scheme === 'smtp' || driver.scheme === TELEMETRY) &&
  IP_ADDRESS.test(address) &&
  driver.address.endsWith(address.slice(address.lastIndexOf(':')));

/** Ranks targets, so that a crawler's failing hosts do not push its database out of the report. */
const rankOf = (report: CallReport): number => (/^(?:postgres|mysql|mongodb|amqp|kafka)/.test(report.to) ? 1 : 0);

const troubleIn = ({ overdue = 0, failures, local }: Partial<CallReport>): number =>
  overdue + Math.max(failures?.failed ?? 0, failures?.streak ?? 0) + (local ? troubleIn(local) : 0);

/** `via` may name the socket below a driver, or a target that the heartbeat leaves out. */
export function withReportedVia<T extends { via?: string | undefined }>(given: T, calls: readonly CallReport[]): T {
  const { via, ...rest } = given;
  if (!via) return given;
  const call = calls.find(({ to }) => to.endsWith(via.slice(via.indexOf('://'))));
  return { ...rest, ...(call && { via: call.to }) } as T;
}
