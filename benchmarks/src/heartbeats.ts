/**
 * Feeds beats through real Kafka into a coordinator's bus, decoder, observer and membership. The log commits at once.
 *
 * The beats are written first, so that the writer takes no CPU from the reader. This measures how fast a backlog is
 * processed, and the cost of a beat while no member is late. The first fifth (joins and warm-up) does not count.
 */
import { randomUUID } from 'node:crypto';
import {
  type Beat,
  BeatDecoder,
  encodeBeat,
  encodeCompactBeat,
  HEARTBEATS_READING,
  HEARTBEATS_TOPIC,
  type MessageBus,
  type RecordBatch,
  type TopicSpec,
} from '@muster/contracts';
import { type Effect, newestBeats, Observer, TICK_MS } from '@muster/evidence';
import { detectorConfig } from '@muster/failure-detector';
import { SCORE_DEFAULTS } from '@muster/health-score';
import { changesOf, Membership, membershipRules, type SingleCommand } from '@muster/membership';
import { createMessageBus } from '@muster/messaging';
import { findServers } from '@muster/test-servers';
import { machineConditions } from './conditions.js';
import { printLine, printProgress } from './progress.js';
import type { BenchReport, BenchResult } from './report.js';
import { beatOf, nodeIdOf } from './sample-beat.js';

/** Long, so that no member becomes late while the backlog is read partition by partition. */
const INTERVAL_MS = 60_000;
const FAILURE_TIMEOUT_MS = 300_000;
const WARM_UP_SHARE = 0.2;
const PUBLISH_RECORDS = 2000;
/** Publications under way at once. Count. */
const PUBLISH_UNDERWAY = 4;
const READ_TIMEOUT_MS = 300_000;
/** Records taken at once. A whole batch of a backlog holds several beats of a node, and only the newest would cost. */
const SLICE_RECORDS = 500;
const FORMATS = { JSON: encodeBeat, compact: encodeCompactBeat };

export interface HeartbeatsOptions {
  readonly nodes: number;
  readonly beats: number;
}

/** A coordinator's state with a minimal shell: proposals apply at once, and probes are inconclusive. */
class State {
  readonly membership = new Membership(membershipRules({ stabilisationMs: 0 }));
  private readonly observer: Observer;
  private readonly ticker: NodeJS.Timeout;
  private alarm: NodeJS.Timeout | undefined;
  private index = 0;
  /** Time spent on ticks, alarms and probes rather than on beats. */
  aroundMs = 0;

  constructor() {
    const rules = {
      failureTimeoutMs: FAILURE_TIMEOUT_MS,
      hungTimeoutMs: 60_000,
      brakeFraction: 0.3,
      brakeHoldMs: 60_000,
      probeTimeLimitMs: 500,
    };
    this.observer = new Observer(
      {
        nodeId: 'coordinator-1',
        membership: this.membership,
        detector: detectorConfig({ phiThreshold: 8, failureTimeoutMs: FAILURE_TIMEOUT_MS }),
        score: SCORE_DEFAULTS,
        intervalMs: INTERVAL_MS,
        rules,
      },
      this.now(),
    );
    this.give({ kind: 'role', isLeader: true, term: 1 });
    this.give({ kind: 'bus', isUp: true });
    this.ticker = setInterval(() => this.around({ kind: 'tick' }), TICK_MS);
  }

  give(input: Parameters<Observer['step']>[0]): void {
    for (const effect of this.observer.step(input, this.now())) this.perform(effect);
  }

  healthy(): number {
    let count = 0;
    for (const { record } of this.membership.all()) if (record.status === 'HEALTHY') count += 1;
    return count;
  }

  close(): void {
    clearInterval(this.ticker);
    clearTimeout(this.alarm);
  }

  private around(input: Parameters<Observer['step']>[0]): void {
    const fromMs = ownCpuMs();
    this.give(input);
    this.aroundMs += ownCpuMs() - fromMs;
  }

  private now(): { ms: number; unixMs: number } {
    return { ms: performance.now(), unixMs: Date.now() };
  }

  private perform(effect: Effect): void {
    switch (effect.kind) {
      case 'arm':
        clearTimeout(this.alarm);
        if (effect.atMs !== null)
          this.alarm = setTimeout(() => this.around({ kind: 'alarm' }), Math.max(1, effect.atMs - performance.now()));
        break;
      case 'probe':
        setImmediate(() =>
          this.around({
            kind: 'probed',
            nodeId: effect.target.nodeId,
            incarnation: effect.target.incarnation,
            by: effect.by,
            result: null,
            mainLagMs: 0,
            requestedAtMs: effect.requestedAtMs,
            lateMs: 0,
          }),
        );
        break;
      case 'propose':
        this.apply(effect.ticket, this.observer.stillHolds(effect.ticket, this.now()));
        break;
      case 'check-entry':
      case 'report':
        break;
    }
  }

  private apply(ticket: number, commands: readonly SingleCommand[]): void {
    if (commands.length === 0) return this.give({ kind: 'settled', ticket, result: 'withdrawn', outcome: null });
    const outcome = this.membership.apply({
      index: (this.index += 1),
      term: 1,
      command: { kind: 'many', term: 1, atUnixMs: Date.now(), commands },
    });
    // The outbox is emptied as a publisher would.
    this.membership.apply({
      index: this.index + 1,
      term: 1,
      command: { kind: 'published', term: 1, upToIndex: this.index },
    });
    this.index += 1;
    this.give({ kind: 'changes', changes: changesOf(outcome) });
    this.give({ kind: 'settled', ticket, result: 'applied', outcome });
  }
}

interface Read {
  readonly beats: number;
  readonly unreadable: number;
  readonly elapsedMs: number;
  readonly cpuMs: number;
  readonly decodeMs: number;
  readonly stateMs: number;
  readonly aroundMs: number;
}

/** CPU time of the main thread. On a busy machine, wall time mostly measures other processes. */
function ownCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Consumes the backlog. With `isBare` the records are only counted, which shows the limit that the client sets. */
async function read(bus: MessageBus, topic: TopicSpec, total: number, state: State, isBare: boolean): Promise<Read> {
  const decoder = new BeatDecoder();
  const warmUp = Math.floor(total * WARM_UP_SHARE);
  let [read, unreadable, decodeMs, stateMs, startedMs] = [0, 0, 0, 0, 0];
  let cpu = process.cpuUsage();
  const { promise: done, resolve, reject } = Promise.withResolvers<Read>();
  const limit = setTimeout(
    () => reject(new Error(`only ${read} of ${total} beats were read within ${READ_TIMEOUT_MS / 1000} s`)),
    READ_TIMEOUT_MS,
  );
  const take = (batch: Pick<RecordBatch, 'records' | 'partition'>): void => {
    const fromMs = ownCpuMs();
    const beats: Beat[] = [];
    for (const { value } of isBare ? [] : batch.records) {
      const decoded = value === null ? null : decoder.decode(value);
      if (decoded?.kind === 'ok') beats.push(decoded.value);
      else unreadable += 1;
    }
    const decodedMs = ownCpuMs();
    state.give({ kind: 'beats', beats: newestBeats(beats).values(), lane: 'bus', partition: batch.partition });
    const takenMs = ownCpuMs();
    const endedMs = performance.now();
    const before = read;
    read += batch.records.length;
    if (before < warmUp && read >= warmUp) {
      [decodeMs, stateMs, state.aroundMs, startedMs] = [0, 0, 0, endedMs];
      cpu = process.cpuUsage();
      return;
    }
    decodeMs += decodedMs - fromMs;
    stateMs += takenMs - decodedMs;
    printProgress(`heartbeats: ${read} of ${total} beats read`);
    if (read < total) return;
    const spent = process.cpuUsage(cpu);
    resolve({
      beats: total - warmUp,
      unreadable,
      elapsedMs: endedMs - startedMs,
      cpuMs: (spent.user + spent.system) / 1000,
      decodeMs,
      stateMs,
      aroundMs: state.aroundMs,
    });
  };
  const subscription = await bus.subscribe({
    topics: [topic.name],
    group: `bench-${randomUUID()}`,
    from: 'earliest',
    positions: () => Promise.resolve(new Map()),
    ...HEARTBEATS_READING,
    onBatch: async ({ records, partition }) => {
      for (let at = 0; at < records.length; at += SLICE_RECORDS)
        take({ records: records.slice(at, at + SLICE_RECORDS), partition });
    },
  });
  try {
    return await done;
  } finally {
    clearTimeout(limit);
    await subscription.close();
  }
}

async function publish(
  bus: MessageBus,
  topic: TopicSpec,
  { nodes, beats }: HeartbeatsOptions,
  encode: typeof encodeBeat,
): Promise<number> {
  const underway = new Set<Promise<void>>();
  let bytes = 0;
  for (let from = 0; from < beats; from += PUBLISH_RECORDS) {
    const records = Array.from({ length: Math.min(PUBLISH_RECORDS, beats - from) }, (_, offset) => {
      const value = encode(beatOf((from + offset) % nodes, Math.floor((from + offset) / nodes) + 1, INTERVAL_MS));
      bytes += value.byteLength;
      return { key: nodeIdOf((from + offset) % nodes), value };
    });
    const published = bus.publish(topic.name, records).finally(() => underway.delete(published));
    underway.add(published);
    if (underway.size >= PUBLISH_UNDERWAY) await Promise.race(underway);
    printProgress(`heartbeats: ${from + records.length} of ${beats} beats put into Kafka`);
  }
  await Promise.all(underway);
  return bytes / beats;
}

export async function heartbeats(options: HeartbeatsOptions): Promise<BenchReport> {
  const machine = machineConditions();
  printLine('heartbeats: looking for Kafka');
  const servers = await findServers({ needed: ['kafka'] });
  const bus = createMessageBus(`kafka://${servers.kafka.url}`, { clientId: 'bench-heartbeats' });
  const conditions = {
    ...machine,
    kafka: servers.kafka.foundBy,
    nodes: options.nodes,
    'interval of a node': `${INTERVAL_MS / 1000} s`,
    beats: options.beats,
    partitions: HEARTBEATS_TOPIC.partitionCount,
  };
  try {
    const results = [...(await measure(bus, 'compact', options)), ...(await measure(bus, 'JSON', options))];
    return { bench: 'heartbeats', conditions, results };
  } finally {
    await bus.close();
    await servers.stop();
  }
}

async function measure(
  bus: MessageBus,
  format: keyof typeof FORMATS,
  options: HeartbeatsOptions,
): Promise<BenchResult[]> {
  const topic: TopicSpec = { ...HEARTBEATS_TOPIC, name: `bench.heartbeats.${randomUUID().slice(0, 8)}` };
  await bus.ensureTopics([topic]);
  const bytesPerBeat = await publish(bus, topic, options, FORMATS[format]);
  const state = new State();
  try {
    const bare = await read(bus, topic, options.beats, state, true);
    const whole = await read(bus, topic, options.beats, state, false);
    const { beats, cpuMs, decodeMs, stateMs, aroundMs } = whole;
    const row = (metric: string, unit: string, value: number) => ({ case: format, metric, unit, n: beats, value });
    const each = (metric: string, ms: number) => row(metric, 'us', (ms * 1000) / beats);
    return [
      row('Kafka to state', 'beats/s', (beats * 1000) / whole.elapsedMs),
      row('Kafka to state, by CPU of the reader', 'beats/CPU s', (beats * 1000) / cpuMs),
      row('the Kafka client alone', 'beats/CPU s', (beats * 1000) / bare.cpuMs),
      row('Kafka to state / the client alone', 'ratio', bare.cpuMs / cpuMs),
      each('CPU of one beat, all threads', cpuMs),
      each('  decoding', decodeMs),
      each('  detector, score, rules', stateMs),
      each('  looking at late members', aroundMs),
      each('  Kafka client and the rest', cpuMs - decodeMs - stateMs - aroundMs),
      row('size of one beat', 'bytes', bytesPerBeat),
      row('members HEALTHY', 'members', state.healthy()),
      row('beats that could not be read', 'beats', whole.unreadable),
    ];
  } finally {
    state.close();
  }
}
