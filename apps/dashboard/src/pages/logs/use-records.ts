/** Loads log records page by page, and adds those of the live tail. */
import type { StoredLog } from '@muster/contracts';
import { useEffect, useMemo, useState, useSyncExternalStore } from 'react';
import { nowUnixMs } from '../../data/clock.js';
import { ask, type Fault } from '../../data/requests.js';
import { iso } from '../history/address.js';
import { type LogPage, NO_RECORDS, type Query, type Records, TAIL_ROWS_MAX, withPage, withTail } from './records.js';
import { pageAfter } from './page-after.js';
import { followTail } from './tail.js';

const PAGE = 100;
/** Few, so that the marked moment is on the first screen. */
const AFTER_FIRST = 10;
const SLOW_MS = 3000;
const DRAW_EVERY_MS = 300;

export interface Loaded extends Records {
  readonly fault: Fault | null;
  readonly asking: 'no' | 'yes' | 'slow';
  /** When the newest records were last read, by the gateway's clock. Null before that. */
  readonly readAtUnixMs: number | null;
}

/** The records of one search. */
class Search {
  state: Loaded = { ...NO_RECORDS, fault: null, asking: 'yes', readAtUnixMs: null };
  private listener: (() => void) | null = null;
  private controller = new AbortController();

  constructor(
    private readonly filter: string,
    private readonly aroundUnixMs: number | null,
    private readonly range: Query,
  ) {}

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listener = listener;
    return () => this.controller.abort();
  };

  /** Begins anew. Rows of the tail that arrive meanwhile are kept. */
  first(): void {
    const { aroundUnixMs } = this;
    const stale = new Set(this.state.rows);
    this.run(async () => {
      const page = await this.get(aroundUnixMs === null ? {} : { to: iso(aroundUnixMs + 1) });
      if (page === null) return;
      this.set({ readAtUnixMs: nowUnixMs(), lacking: [], rows: this.state.rows.filter((row) => !stale.has(row)) });
      this.addOlder(page);
      if (aroundUnixMs !== null) await this.addNewer(aroundUnixMs + 1, AFTER_FIRST);
    });
  }

  older(): void {
    this.run(async () => {
      const page = await this.get(this.state.older ?? {});
      if (page !== null) this.addOlder(page);
    });
  }

  newer(): void {
    this.run(() => this.addNewer(this.state.newerUnixMs ?? 0, PAGE));
  }

  addLive(items: readonly StoredLog[]): void {
    if (items.length > 0) this.set(withTail(this.state, items));
  }

  private addOlder(page: LogPage): void {
    this.set({ ...withPage(this.state, page), older: page.nextCursor === null ? null : { cursor: page.nextCursor } });
  }

  private async addNewer(fromUnixMs: number, limit: number): Promise<void> {
    const found = await pageAfter(fromUnixMs, limit, (query, count) => this.get(query, count));
    if (found !== null) this.set({ ...withPage(this.state, found.page), newerUnixMs: found.endUnixMs });
  }

  /** Null after a fault, and if a later request has replaced this one. */
  private async get(query: Query, limit = PAGE): Promise<LogPage | null> {
    const { signal } = this.controller;
    const all = new URLSearchParams([
      ...new URLSearchParams(this.filter),
      ...Object.entries({ ...this.range, ...query }),
      ['limit', String(limit)],
    ]);
    const answer = await ask<LogPage>(`/api/logs?${all}`, { signal });
    if (signal.aborted) return null;
    if (answer.kind === 'ok') return answer.value;
    this.set({ fault: answer });
    return null;
  }

  private run(work: () => Promise<void>): void {
    this.controller.abort();
    this.controller = new AbortController();
    const { signal } = this.controller;
    this.set({ asking: 'yes', fault: null });
    const timer = setTimeout(() => signal.aborted || this.set({ asking: 'slow' }), SLOW_MS);
    void work().finally(() => {
      clearTimeout(timer);
      if (!signal.aborted) this.set({ asking: 'no' });
    });
  }

  private set(change: Partial<Loaded>): void {
    this.state = { ...this.state, ...change };
    this.listener?.();
  }
}

function onVisibility(listener: () => void): () => void {
  document.addEventListener('visibilitychange', listener);
  return () => document.removeEventListener('visibilitychange', listener);
}

export interface Found extends Loaded {
  readonly search: Pick<Search, 'first' | 'older' | 'newer'>;
  /** Why the tail brings no records; empty while it does. */
  readonly trouble: string;
  /** The tail of this search was followed, and is not now. */
  readonly isPaused: boolean;
}

export function useRecords(filter: string, aroundUnixMs: number | null, { from, to }: Query, isLive: boolean): Found {
  const search = useMemo(
    () => new Search(filter, aroundUnixMs, { ...(from && { from }), ...(to && { to }) }),
    [filter, aroundUnixMs, from, to],
  );
  const state = useSyncExternalStore(search.subscribe, () => search.state);
  // A consumer serves only a few tails at once, so a hidden tab closes its tail.
  const isVisible = useSyncExternalStore(onVisibility, () => !document.hidden);
  const [trouble, setTrouble] = useState('');
  const [followed, setFollowed] = useState<Search | null>(null);
  useEffect(() => search.first(), [search]);
  useEffect(() => {
    if (!isLive || !isVisible) return undefined;
    setTrouble('Connecting…');
    setFollowed(search);
    const waiting: StoredLog[] = [];
    const draw = (): void => search.addLive(waiting.splice(0));
    const timer = setInterval(draw, DRAW_EVERY_MS);
    const stop = followTail(filter, {
      // The tail begins where the stored records end, so a query after its start leaves no gap.
      onStart: () => search.first(),
      onRecord: (record) => void (waiting.push(record) > 4 * TAIL_ROWS_MAX && draw()),
      onTrouble: setTrouble,
    });
    return () => {
      clearInterval(timer);
      stop();
    };
  }, [search, filter, isLive, isVisible]);
  return { ...state, search, trouble, isPaused: !isLive && followed === search };
}
