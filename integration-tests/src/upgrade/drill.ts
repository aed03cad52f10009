/**
 * Takes the steps of an upgrade while clients write and read. Reports for each step how
 * long writes paused, which requests failed, and which members were suspected.
 */
import { type ClusterEvent, isMemberEvent } from '@muster/contracts';
import { type HistoryPiece, ActionHistory, type Seat, until } from '@muster/test-cluster';
import { HistoryCheck } from '@muster/testing';
import { upgradeMember } from '@muster/upgrade';
import type { Fleet } from './fleet.js';
import { Place } from './place.js';
import { Traffic } from './traffic.js';

const LIMIT_MS = 90_000;
const ORDERING = 3;
const ACTION_INTERVAL_MS = 20;
const ORDER_MS_MAX = 10_000;

export interface Step {
  readonly title: string;
  readonly tookMs: number;
  /** Longest time without a completed operator action. */
  readonly pauseMs: number;
  /** Carried out. Count. */
  readonly orders: number;
  /** Answered with success. Count. */
  readonly requests: number;
  /** Members that said themselves that their main loop stood still, as happens on a busy machine. Count. */
  readonly stalls: number;
  /** Broken promises: failed requests, suspected members, lost or repeated operator actions, stale reads. */
  readonly broken: readonly string[];
}

export class Drill {
  readonly steps: Step[] = [];
  private readonly history: ActionHistory;
  readonly traffic: Traffic;
  /** Members were not cordoned when it began. Null since an answer did not fit: what comes after it proves nothing. */
  private check: HistoryCheck | null = new HistoryCheck('false');
  private readonly broken: string[] = [];
  private stalls = 0;

  constructor(
    readonly fleet: Fleet,
    /** Of the log records; no others have it. */
    service: string,
  ) {
    this.history = new ActionHistory({
      urls: () => fleet.group.urls,
      keys: fleet.agents.map(({ nodeId }) => nodeId),
      clients: ORDERING,
      intervalMs: ACTION_INTERVAL_MS,
      timeoutMs: ORDER_MS_MAX,
      onEvent: (event) => this.heed(event),
    });
    this.traffic = new Traffic(
      fleet.gateways.map(({ url }) => url),
      { service, areLogsRead: fleet.consumers.length > 1 },
    );
  }

  /** Whoever is stopped leaves by itself, so that no doubt about anybody is right. */
  async step(title: string, run: () => Promise<unknown>): Promise<Step> {
    const { history, traffic } = this;
    const sinceMs = performance.now();
    const [orders, requests, stalls] = [history.done.length, traffic.answered, this.stalls];
    await run();
    const doneMs = performance.now();
    await until('an order to be carried out', LIMIT_MS, async () =>
      (history.done.at(-1)?.atMs ?? 0) > doneMs ? true : undefined,
    );
    const times = history.done.slice(orders).map(({ atMs }) => atMs);
    this.take(await history.cut(() => this.leaderUrl()));
    const step = {
      title,
      tookMs: doneMs - sinceMs,
      pauseMs: longestGapMs([sinceMs, ...times]),
      orders: times.length,
      requests: traffic.answered - requests,
      stalls: this.stalls - stalls,
      broken: [...this.broken.splice(0), ...traffic.failures.splice(0)],
    };
    this.steps.push(step);
    return step;
  }

  /** As the manual says: who serves others is drained, stopped when it has finished what it had, and started. */
  async restart(node: Place | Seat, build: string): Promise<void> {
    const { fleet, traffic } = this;
    if (node instanceof Place && !fleet.agents.includes(node)) {
      await fleet.drain(node);
      await traffic.leaves(node.url);
    }
    await fleet.restart(node, build);
  }

  /** Ends what clients do; resolves with what became wrong since the last step. */
  async stop(): Promise<readonly string[]> {
    await this.traffic.stop();
    this.take(await this.history.stop(() => this.leaderUrl()));
    return [...this.broken.splice(0), ...this.traffic.failures.splice(0)];
  }

  private async leaderUrl(): Promise<string> {
    return (await this.fleet.group.leader(LIMIT_MS)).url;
  }

  private heed(event: ClusterEvent): void {
    if (!isMemberEvent(event)) return void this.broken.push(`a brake engaged: ${JSON.stringify(event.data)}`);
    const { nodeId, status, reason, reasonFacts } = upgradeMember(event.data.member);
    if (status === 'SUSPECT' && reasonFacts?.kind === 'blocked') this.stalls += 1;
    else if (status === 'SUSPECT' || status === 'DOWN') this.broken.push(`${nodeId} ${status}: ${reason}`);
  }

  private take({ operations, contradictions }: HistoryPiece): void {
    this.broken.push(...contradictions);
    const verdict = this.check?.take(operations);
    if (verdict?.kind !== 'violation') return;
    this.check = null;
    this.broken.push(`${verdict.key}: ${verdict.reason}`);
  }
}

const longestGapMs = (times: readonly number[]): number =>
  times.reduce((longest, atMs, at) => Math.max(longest, atMs - (times[at - 1] ?? atMs)), 0);

const COLUMNS = ['step', 'took', 'writes paused', 'orders', 'requests', 'stalls', 'broken'] as const;

/** The table of what was seen. */
export function tableOf(steps: readonly Step[]): string {
  const rows = steps.map(({ title, tookMs, pauseMs, orders, requests, stalls, broken }) => [
    title,
    `${(tookMs / 1000).toFixed(1)} s`,
    `${pauseMs.toFixed(0)} ms`,
    String(orders),
    String(requests),
    String(stalls),
    String(broken.length),
  ]);
  const widths = COLUMNS.map((name, at) => Math.max(name.length, ...rows.map((row) => row[at]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    cells.map((cell, at) => (at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0))).join('  ');
  return [COLUMNS, ...rows].map((row) => `  ${line(row)}\n`).join('');
}
