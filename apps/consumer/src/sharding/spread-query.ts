/** Carries out a query over several databases: sends the requests that `Scatter` asks for, and merges the answers. */
import { withinMsOrThrow } from '@muster/base';
import type { MissingParts } from '@muster/contracts';
import { ALL_PARTS, type PartQuery, mergePages, partsByHolders, Scatter } from '@muster/log-query';
import { AppError } from '@muster/service-host';
import { Counter, type Registry } from 'prom-client';
import { reasonOf } from '../database/error-facts.js';
import { QueryQueue, requireCaller } from '../database/query-queue.js';
import { decodeCursor, encodeCursor } from '../query/cursor.js';
import type { PartPage, PartReader } from './part-reader.js';
import type { QueryParameters } from './peer-http.js';
import type { Peer } from './peers.js';

export type Consistency = 'one' | 'quorum';

export interface SpreadQueryParts {
  readonly databases: readonly string[];
  readonly peers: () => Promise<readonly Peer[]>;
  readonly reader: Pick<PartReader, 'logs' | 'count'>;
  readonly statementMsMax: number;
  readonly registry: Registry;
}

interface Missing {
  readonly missing: readonly MissingParts[];
}
interface Gathered<T> extends Missing {
  readonly answers: readonly T[];
  readonly faults: readonly string[];
}
type Read<T> = (ask: PartQuery<Peer>, signal: AbortSignal) => Promise<T>;

/** After this time a second holder is queried too. A count reads much more than a page. Milliseconds. */
const LATE_AFTER_MS = { page: 200, count: 1000 };
/** The wait for a consumer that has already failed to report. Milliseconds. */
const LAST_RESORT_MS_MAX = 5000;
/** Maximum number of pages gathered at once. Each holds an answer from every queried database. */
const PAGES_MAX = 4;

export class SpreadQuery {
  private readonly requests: Counter;
  private readonly incomplete: Counter;
  private readonly pages: QueryQueue;

  constructor(private readonly parts: SpreadQueryParts) {
    this.pages = new QueryQueue(PAGES_MAX, parts.statementMsMax);
    const registers = [parts.registry];
    this.requests = new Counter({
      name: 'consumer_part_requests_total',
      help: 'Requests of queries to each database: answered, failed, or so late that another holder was due.',
      labelNames: ['database', 'outcome'],
      registers,
    });
    this.incomplete = new Counter({
      name: 'consumer_queries_incomplete_total',
      help: 'Queries over several databases for which parts were missing.',
      registers,
    });
  }

  logs(
    query: QueryParameters,
    limit: number,
    consistency: Consistency,
    callerGone: AbortSignal,
  ): Promise<PartPage & Missing> {
    return this.pages.run(() => this.page(query, limit, consistency, callerGone), callerGone);
  }

  private async page(
    query: QueryParameters,
    limit: number,
    consistency: Consistency,
    callerGone: AbortSignal,
  ): Promise<PartPage & Missing> {
    const scatter = new Scatter(await this.parts.peers(), ALL_PARTS, this.needed(consistency));
    const gathered = await this.gather(scatter, LATE_AFTER_MS.page, callerGone, (ask, signal) =>
      this.parts.reader.logs(ask, query, signal),
    );
    const missing = this.missingOf([gathered]);
    const pages = gathered.answers.map(({ items, nextCursor }) => ({
      items,
      next: nextCursor === null ? null : decodeCursor(nextCursor),
    }));
    const { items, next } = mergePages(pages, limit, ({ id, time }) => ({ id, timeUnixMs: Date.parse(time) }));
    return { items, nextCursor: next === null ? null : encodeCursor(next), missing };
  }

  async count(
    query: QueryParameters,
    consistency: Consistency,
    callerGone: AbortSignal,
  ): Promise<{ count: number } & Missing> {
    const peers = await this.parts.peers();
    const read: Read<number> = (ask, signal) => this.parts.reader.count(ask, query, signal);
    const groups = await Promise.all(
      partsByHolders(peers).map((parts) =>
        this.gather(new Scatter(peers, parts, this.needed(consistency)), LATE_AFTER_MS.count, callerGone, read),
      ),
    );
    return {
      count: groups.reduce((sum, { answers }) => sum + Math.max(0, ...answers), 0),
      missing: this.missingOf(groups),
    };
  }

  private needed(consistency: Consistency): number {
    return Math.min(consistency === 'quorum' ? 2 : 1, this.parts.databases.length);
  }

  /** Throws if nobody answered at all, because an empty list would look like a result. */
  private missingOf(all: readonly Gathered<unknown>[]): MissingParts[] {
    const missing = all.flatMap((one) => one.missing);
    if (missing.length === 0) return missing;
    this.incomplete.inc();
    const faults = [...new Set(all.flatMap((one) => one.faults))].join('; ');
    if (all.every(({ answers }) => answers.length === 0))
      throw new AppError(
        'DATABASE_DOWN',
        `no database answered: ${faults || 'none has reported yet; try again shortly'}`,
        { statusCode: 503 },
      );
    return faults === '' ? missing : missing.map((parts) => ({ ...parts, detail: faults }));
  }

  private async gather<T>(
    scatter: Scatter<Peer>,
    lateAfterMs: number,
    callerGone: AbortSignal,
    read: Read<T>,
  ): Promise<Gathered<T>> {
    const answers: T[] = [];
    const faults: string[] = [];
    const over = new AbortController();
    const signal = AbortSignal.any([over.signal, callerGone]);
    let changed = Promise.withResolvers<void>();
    const note: Scatter<Peer>['note'] = (ask, outcome) => {
      changed.resolve();
      if (signal.aborted) return;
      scatter.note(ask, outcome);
      this.requests.inc({ database: ask.holder.database, outcome });
    };
    const send = async (ask: PartQuery<Peer>): Promise<void> => {
      const late = setTimeout(() => note(ask, 'late'), lateAfterMs);
      const limitMs = ask.holder.fault === null ? this.parts.statementMsMax : LAST_RESORT_MS_MAX;
      try {
        answers.push(
          await withinMsOrThrow(read(ask, signal), limitMs, () => new Error(`no answer within ${limitMs} ms`)),
        );
        note(ask, 'answered');
      } catch (error) {
        faults.push(`${ask.holder.database}: ${reasonOf(error)}`);
        note(ask, 'failed');
      } finally {
        clearTimeout(late);
      }
    };
    for (;;) {
      requireCaller(callerGone);
      changed = Promise.withResolvers<void>();
      for (const ask of scatter.next()) void send(ask);
      if (scatter.isDone()) break;
      await changed.promise;
    }
    over.abort();
    return { answers, faults, missing: scatter.missing(this.parts.databases) };
  }
}
