/** Feeds the trends from the live view, the proxy's counts and the consumer groups. It adds nothing to a request. */
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { systemTimers, withinMs } from '@muster/base';
import { consumerGroupsSchema, type Logger, type Trends } from '@muster/contracts';
import { countsPauseMs, type MemberOf, type RequestCounts, type Subject, TrendStore } from '@muster/trends';
import type { OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { ConsistentReads } from '../view/consistent-reads.js';
import type { MembershipView } from '../view/membership-view.js';

export interface TrendKeeperOptions {
  readonly view: Pick<MembershipView, 'listen' | 'member'>;
  readonly reads: Pick<ConsistentReads, 'ask'>;
  /** The totals of all proxy threads. */
  readonly counts: () => Promise<readonly RequestCounts[]>;
  /** The gateway's own token. */
  readonly token: () => string | undefined;
  readonly metrics: Registry;
  readonly logger: Logger;
}

type Source = 'counts' | 'groups';

const COUNTS_EVERY_MS = 2000;
/** Groups are read after a pulse, so only while a source answers. With this pause, that is every fifth pulse. */
const GROUPS_PAUSE_MS = 4500;
const READING_MS_MAX = 5000;

/** Monotonic, and near the wall clock, so that steps begin at round times. */
const nowMs = (): number => performance.timeOrigin + performance.now();

export class TrendKeeper implements OnModuleInit, OnModuleDestroy {
  private readonly store = new TrendStore(nowMs());
  private readonly memberOf: MemberOf = (nodeId) => this.options.view.member(nodeId);
  /** When each source may be read again; infinite while it is being read. */
  private readonly dueMs: Record<Source, number> = { counts: 0, groups: 0 };
  private readonly missed: Counter<'source'>;
  private timer: { cancel(): void } | null = null;

  constructor(private readonly options: TrendKeeperOptions) {
    this.missed = registerMetrics(options.metrics, this.store);
  }

  onModuleInit(): void {
    this.timer = systemTimers.every(COUNTS_EVERY_MS, () => void this.sample('counts'));
    this.options.view.listen((message) => {
      if (this.timer === null) return;
      this.store.noteMessage(message, this.memberOf, nowMs());
      if (message.kind === 'pulse') void this.sample('groups');
    });
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  read(subject: Subject): Trends {
    return this.store.read(subject, nowMs(), Date.now());
  }

  /** A reading that fails leaves a gap. */
  private async sample(source: Source): Promise<void> {
    const beganMs = nowMs();
    if (beganMs < this.dueMs[source]) return;
    this.dueMs[source] = Number.POSITIVE_INFINITY;
    let pauseMs: number | undefined;
    try {
      const reading = source === 'counts' ? this.readCounts() : this.readGroups();
      pauseMs = await withinMs(reading, READING_MS_MAX, { holdsProcess: false });
    } catch (error) {
      this.options.logger.debug({ err: error, source }, 'a reading for the trends failed');
    }
    if (pauseMs === undefined) this.missed.inc({ source });
    this.dueMs[source] = beganMs + (pauseMs ?? GROUPS_PAUSE_MS);
  }

  /** Like `readGroups`, returns the pause until the next reading. */
  private async readCounts(): Promise<number> {
    const counts = await this.options.counts();
    this.store.noteCounts(counts, nowMs());
    return countsPauseMs(counts.length);
  }

  private async readGroups(): Promise<number> {
    const token = this.options.token();
    const { statusCode, body } = await this.options.reads.ask('/cluster/groups', token && `Bearer ${token}`);
    const answer: unknown = body instanceof Readable ? await json(body) : body;
    if (statusCode !== 200) throw new Error(`/cluster/groups answered ${statusCode}`);
    this.store.noteGroups(consumerGroupsSchema.parse(answer).groups, this.memberOf, nowMs());
    return GROUPS_PAUSE_MS;
  }
}

/** Returns the counter of missed readings. */
function registerMetrics(registry: Registry, store: TrendStore): Counter<'source'> {
  const registers = [registry];
  new Gauge({
    name: 'gateway_trends_kept',
    help: 'Members, services, groups and events of which this gateway keeps the last hour',
    labelNames: ['kind'],
    registers,
    collect() {
      for (const [kind, { kept }] of Object.entries(store.usage())) this.set({ kind }, kept);
    },
  });
  new Counter({
    name: 'gateway_trends_dropped_total',
    help: 'Readings and events that were dropped because the limit of their kind was reached',
    labelNames: ['kind'],
    registers,
    collect() {
      this.reset();
      for (const [kind, { dropped }] of Object.entries(store.usage())) this.inc({ kind }, dropped);
    },
  });
  return new Counter({
    name: 'gateway_trends_missed_total',
    help: 'Readings that failed or came late: of the counts of the proxy, or of the consumer groups',
    labelNames: ['source'],
    registers,
  });
}
