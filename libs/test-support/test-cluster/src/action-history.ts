/**
 * Clients that continuously send operator actions to coordinators, read the results, and record the replies.
 *
 * Each member is a register: cordoned or not. Requests also go to coordinators that are paused or cut off.
 */
import { setTimeout as pause } from 'node:timers/promises';
import {
  type ClusterEvent,
  clusterStatusSchema,
  memberStatusViewSchema,
  operatorResultSchema,
  READ_HEADERS,
} from '@muster/contracts';
import type { Operation } from '@muster/testing';
import { ActionLedger } from './action-ledger.js';
import { ActionLog } from './action-log.js';
import { until } from './service.js';

/** Refusals after which an action has certainly not been carried out. */
const NOTHING_DONE = new Set(['NO_QUORUM', 'NO_LEADER', 'NOT_LEADER', 'MEMBER_UNKNOWN']);
const FOLLOW_EVERY_MS = 500;
const READ_MS_MAX = 30_000;

export interface ActionHistoryOptions {
  /** Coordinator URLs, evaluated before each request. */
  readonly urls: () => readonly string[];
  /** Members to be cordoned and uncordoned. */
  readonly keys: readonly string[];
  readonly clients: number;
  /** Pause between two operations of a client. Milliseconds. */
  readonly intervalMs: number;
  /** Must be longer than any fault, because late replies are the ones that may be stale. */
  readonly timeoutMs: number;
  /** Called for every change in the log, once and in order. */
  readonly onEvent?: (event: ClusterEvent) => void;
}

/** A part of the history with no request in flight at its start or end. */
export interface HistoryPiece {
  readonly operations: readonly Operation[];
  /** Actions whose reply contradicts the log. */
  readonly contradictions: readonly string[];
}

export class ActionHistory {
  /** What was answered since the last cut. */
  private answered: Operation[] = [];
  /** When actions were carried out, and how long each took. Milliseconds. */
  readonly done: { readonly atMs: number; readonly tookMs: number }[] = [];
  private readonly ledger = new ActionLedger();
  private readonly log: ActionLog;
  private readonly asking = new Set<Promise<void>>();
  private held: PromiseWithResolvers<void> | null = null;
  private marks = 0;
  private readonly stopping = new AbortController();
  private readonly running: Promise<unknown>;

  constructor(private readonly options: ActionHistoryOptions) {
    this.log = new ActionLog(this.ledger, options.onEvent ?? (() => undefined));
    const clients = Array.from({ length: options.clients }, (_, at) => this.work(`client-${at + 1}`, at));
    this.running = Promise.all([...clients, this.follow()]);
  }

  /** Log index of the last action since the last cut; 0 if there is none. */
  get index(): number {
    return this.answered.findLast(({ kind }) => kind === 'write')?.index ?? 0;
  }

  /**
   * Pauses the clients, waits for open requests, and resolves with the history since the last cut. An action whose
   * reply was lost counts as answered now if it is in the log. Otherwise it has had no effect so far.
   */
  async cut(leaderUrl: () => Promise<string>): Promise<HistoryPiece> {
    this.held = Promise.withResolvers();
    try {
      await Promise.all(this.asking);
      await until('the log to be read to its end', READ_MS_MAX, () =>
        leaderUrl()
          .then((url) => this.log.read(url, 'linearizable'))
          .then(() => true),
      );
      const { found, contradictions } = this.ledger.settle(performance.now());
      const operations = [...this.answered, ...found];
      this.answered = [];
      return { operations, contradictions };
    } finally {
      this.held.resolve();
      this.held = null;
    }
  }

  /** Stops the clients and returns the last piece. */
  async stop(leaderUrl: () => Promise<string>): Promise<HistoryPiece> {
    this.stopping.abort();
    await this.running;
    return this.cut(leaderUrl);
  }

  /** Reads the log continuously from any coordinator, because old changes are dropped. */
  private async follow(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      for (const url of this.options.urls()) await this.log.read(url, 'stale').catch(() => undefined);
      await pause(FOLLOW_EVERY_MS);
    }
  }

  private async work(client: string, seat: number): Promise<void> {
    const { urls, keys, intervalMs } = this.options;
    for (let count = seat; !this.stopping.signal.aborted; count++) {
      while (this.held !== null) await this.held.promise;
      // Each client keeps to one coordinator. If they rotated, all would soon wait for the unresponsive one.
      const url = urls()[seat % urls().length] ?? '';
      const key = keys[Math.floor(count / 3) % keys.length] ?? '';
      const turn =
        count % 2 === 0 ? this.write(client, url, key, Math.floor(count / 2) % 2 === 0) : this.read(client, url, key);
      this.asking.add(turn);
      await turn;
      this.asking.delete(turn);
      await pause(intervalMs);
    }
  }

  private async write(client: string, url: string, key: string, isCordoned: boolean): Promise<void> {
    const startMs = performance.now();
    const operation = { client, key, kind: 'write', value: String(isCordoned), startMs } as const;
    const mark = `${client}-${(this.marks += 1)}`;
    const answer = await this.ask(`${url}/cluster/members/${key}/${isCordoned ? 'cordon' : 'uncordon'}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ by: mark }),
    });
    if (answer === 'refused') return this.ledger.refused(mark);
    const endMs = performance.now();
    if (answer === null) return this.ledger.unanswered(mark, { ...operation, endMs: null, index: null });
    const { index, changed } = operatorResultSchema.parse(answer.body);
    this.ledger.acknowledged(mark, changed ? index : null);
    this.answered.push({ ...operation, endMs, index });
    this.done.push({ atMs: endMs, tookMs: endMs - startMs });
  }

  private async read(client: string, url: string, key: string): Promise<void> {
    const startMs = performance.now();
    const answer = await this.ask(`${url}/cluster/members/${key}?consistency=linearizable`, {});
    if (answer === null || answer === 'refused') return;
    const { value, index } = readingOf(answer);
    this.answered.push({ client, key, kind: 'read', value, startMs, endMs: performance.now(), index });
  }

  /** Null if the outcome is unknown. */
  private async ask(
    url: string,
    init: RequestInit,
  ): Promise<{ readonly body: unknown; readonly headers: Headers } | 'refused' | null> {
    try {
      const response = await fetch(url, { ...init, signal: AbortSignal.timeout(this.options.timeoutMs) });
      const body: unknown = await response.json();
      if (response.ok) return { body, headers: response.headers };
      return NOTHING_DONE.has(String((body as { code?: unknown }).code)) ? 'refused' : null;
    } catch {
      return null;
    }
  }
}

function readingOf({ body, headers }: { readonly body: unknown; readonly headers: Headers }): {
  readonly value: string;
  readonly index: number | null;
} {
  const { marks } = memberStatusViewSchema.parse(body);
  const index = headers.get(READ_HEADERS.index);
  return { value: String(marks.includes('cordoned')), index: index === null ? null : Number(index) };
}

/** Members that a coordinator knows now, as the registers of a history. */
export async function membersOf(url: string): Promise<readonly string[]> {
  const answer = await fetch(`${url}/cluster/status`);
  return Object.keys(clusterStatusSchema.parse(await answer.json()).membership).toSorted();
}
