/**
 * Copies the older records of gained parts from other databases, page by page, together with the events.
 *
 * The own database stores a gained part from its offsets at that moment on. A source is used only once it has passed
 * those offsets, so no record falls between the copy and the bus.
 */
import { type Imported, type Logger, LOGS_TOPIC } from '@muster/contracts';
import { copiesFor, furthest, hasReached, type Offsets } from '@muster/log-query';
import { LIMIT_MAX } from '../query/filters.js';
import type { Holdings } from '../sink/holdings.js';
import type { Importer } from '../sink/importer.js';
import type { StoredOffsets } from '../sink/stored-offsets.js';
import type { PartPage, PartReader } from './part-reader.js';
import type { PeerHttp, QueryParameters } from './peer-http.js';
import type { Peer, Peers } from './peers.js';
import { partLogsSchema } from './schemas.js';

export interface FillerParts {
  readonly holdings: Holdings;
  readonly peers: Peers;
  readonly reader: PartReader;
  readonly http: PeerHttp;
  readonly importer: Importer;
  readonly offsets: StoredOffsets;
  readonly statementMsMax: number;
  readonly stopped: AbortSignal;
  readonly logger: Logger;
}

export class Filler {
  private revision = '';
  private target: Offsets = {};
  /** Where each copy continues after a failure; null once it is finished. */
  private readonly cursors = new Map<string, string | null>();

  constructor(private readonly parts: FillerParts) {}

  /** Makes the copies that are possible now. One call at a time. */
  async fill(own: Peer): Promise<void> {
    const { holdings, peers, offsets, logger } = this.parts;
    if (own.revision !== this.revision) {
      this.revision = own.revision;
      this.target = furthest([own.offsets, peers.expected]);
      this.cursors.clear();
    }
    const ready = peers.answering
      .filter((peer) => hasReached(peer, this.target))
      .toSorted((a, b) => b.healthScore - a.healthScore);
    const copies = copiesFor(own, ready);
    for (const { parts, sources } of copies) {
      for (const source of sources.flatMap((name) => ready.find(({ database }) => database === name) ?? []))
        await this.copy(source, parts);
      await holdings.complete(parts, own.revision);
      logger.info({ parts: parts.length, sources }, 'parts were copied from other databases and are complete');
    }
    // With all parts copied, the database has everything before the target, even what the bus has deleted since.
    const isAllCopied = own.complete.length === 0 && copies.flatMap(({ parts }) => parts).length === own.filling.length;
    if (isAllCopied && (await holdings.read()).revision === own.revision)
      await offsets.advance(LOGS_TOPIC.name, this.target);
  }

  private async copy(holder: Peer, parts: readonly number[]): Promise<void> {
    const { http, reader, importer } = this.parts;
    const url = holder.url ?? '';
    await importer.history((await http.get(url, '/parts/history', { signal: this.timeLimit() })) as object);
    const eventsSchema = partLogsSchema.omit({ complete: true });
    await this.pageThrough(
      `${holder.id} events`,
      async (query, signal) => eventsSchema.parse(await http.get(url, '/events', { query, signal })),
      (items) => importer.events(items),
    );
    await this.pageThrough(
      // Pages that were read while the source was itself filling do not count once it is complete.
      `${holder.id} ${parts.join()} ${parts.every((part) => holder.complete.includes(part))}`,
      (query, signal) => reader.logs({ holder, parts }, query, signal),
      (items) => importer.logs(items),
    );
  }

  private timeLimit(): AbortSignal {
    return AbortSignal.any([this.parts.stopped, AbortSignal.timeout(this.parts.statementMsMax)]);
  }

  private async pageThrough(
    key: string,
    read: (query: QueryParameters, signal: AbortSignal) => Promise<PartPage>,
    store: (items: PartPage['items']) => Promise<Imported>,
  ): Promise<void> {
    const { logger } = this.parts;
    for (let cursor = this.cursors.get(key); cursor !== null; cursor = this.cursors.get(key)) {
      const query = { limit: String(LIMIT_MAX), ...(cursor === undefined ? {} : { cursor }) };
      const page = await read(query, this.timeLimit());
      const { rejected } = await store(page.items);
      if (rejected.length > 0)
        logger.warn(
          { count: rejected.length, reason: rejected[0] },
          'records of another database cannot be stored here',
        );
      this.cursors.set(key, page.nextCursor);
    }
  }
}
