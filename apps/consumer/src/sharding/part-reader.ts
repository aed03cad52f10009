/** Reads some parts from one database: the own one directly, any other through one of its consumers. */
import { type PartQuery, PART_COUNT } from '@muster/log-query';
import type { z } from 'zod';
import { accepted, answered } from '../query/answers.js';
import { parseLogFilter, parseLogPage } from '../query/filters.js';
import type { ListOf, LogItem, LogReader } from '../query/log-reader.js';
import type { Holdings } from '../sink/holdings.js';
import type { PeerHttp, QueryParameters } from './peer-http.js';
import type { Peer } from './peers.js';
import { partCountSchema, partLogsSchema } from './schemas.js';

interface Claim {
  readonly complete: readonly number[];
}
export type PartPage = ListOf<Pick<LogItem, 'id' | 'time'>>;

export class PartReader {
  constructor(
    private readonly reader: LogReader,
    private readonly holdings: Holdings,
    private readonly http: PeerHttp,
  ) {}

  async ownLogs(query: unknown, parts: readonly number[], callerGone: AbortSignal): Promise<PartPage & Claim> {
    const page = accepted(parseLogPage(query));
    const { complete } = await answered(this.holdings.read());
    return { ...(await answered(this.reader.logs({ ...page, ...only(parts) }, callerGone))), complete };
  }

  async ownCount(
    query: unknown,
    parts: readonly number[],
    callerGone: AbortSignal,
  ): Promise<{ count: number } & Claim> {
    const filter = accepted(parseLogFilter(query));
    const { complete } = await answered(this.holdings.read());
    return { count: await answered(this.reader.count({ ...filter, ...only(parts) }, callerGone)), complete };
  }

  logs(ask: PartQuery<Peer>, query: QueryParameters, signal: AbortSignal): Promise<PartPage> {
    const own = () => this.ownLogs(query, ask.parts, signal);
    return this.read<PartPage & Claim>(ask, { path: '/parts/logs', schema: partLogsSchema, own }, query, signal);
  }

  async count(ask: PartQuery<Peer>, query: QueryParameters, signal: AbortSignal): Promise<number> {
    const own = () => this.ownCount(query, ask.parts, signal);
    return (await this.read(ask, { path: '/parts/count', schema: partCountSchema, own }, query, signal)).count;
  }

  private async read<T extends Claim>(
    { holder, parts }: PartQuery<Peer>,
    { path, schema, own }: { path: string; schema: z.ZodType<NoInfer<T>>; own: () => Promise<T> },
    query: QueryParameters,
    signal: AbortSignal,
  ): Promise<T> {
    const request = { query: { ...query, parts: parts.join() }, signal };
    const answer = holder.url === null ? await own() : schema.parse(await this.http.get(holder.url, path, request));
    // The database may have been replaced since its last report.
    if (parts.some((part) => holder.complete.includes(part) && !answer.complete.includes(part)))
      throw new Error('it no longer has these parts');
    return answer;
  }
}

const only = (parts: readonly number[]) => (new Set(parts).size === PART_COUNT ? {} : { parts });
