/**
 * The consumer's side of `muster backup` and `muster restore`.
 *
 * A backup takes the positions first, and then pages through `/events` and `/logs`. It thus has every record before the
 * positions, without a long transaction. It may have later ones too, which are recognised by their ids.
 */
import { type BackupHead, EVENTS_TOPIC, type Imported, LOGS_TOPIC, type RestoreTarget } from '@muster/contracts';
import { Allow, AppError } from '@muster/service-host';
import { Body, Controller, Get, HttpCode, Inject, Post } from '@nestjs/common';
import type { z } from 'zod';
import type { Importer } from '../backup/importer.js';
import { restoreBodies } from '../backup/schemas.js';
import type { Database } from '../database/database.js';
import { saveHistory } from '../history/history-backup.js';
import { answered } from '../query/answers.js';
import type { Shards } from '../sharding/shards.js';
import type { StoredOffsets } from '../sink/stored-offsets.js';

/** The largest piece of a backup in one request. Bytes. */
const PIECE_BYTES_MAX = 16 * 1024 * 1024;

export const BACKUP_PARTS = Symbol('BACKUP_PARTS');
export interface BackupParts {
  readonly database: Database;
  readonly offsets: StoredOffsets;
  readonly importer: Importer;
  readonly shards: Shards | null;
  /** Makes the subscription continue at the stored positions. */
  readonly resubscribe: () => void;
}

@Controller()
export class BackupController {
  constructor(@Inject(BACKUP_PARTS) private readonly parts: BackupParts) {}

  @Get('backup')
  @Allow('reader')
  async head(): Promise<BackupHead> {
    const { database, offsets, shards } = this.parts;
    const logs = await answered(shards?.backupOffsets() ?? offsets.read(LOGS_TOPIC.name));
    const events = await answered(offsets.read(EVENTS_TOPIC.name));
    return { positions: { logs, events }, history: await answered(saveHistory(database)) };
  }

  /** Answers only if the database does, so that a restore can check all its targets before it begins. */
  @Get('restore')
  @Allow('operator')
  async target(): Promise<RestoreTarget> {
    const { offsets, shards } = this.parts;
    await answered(offsets.read(LOGS_TOPIC.name));
    if (shards === null) return { database: null, databases: [] };
    const { database, databases } = await answered(shards.holdings.read());
    return { database, databases };
  }

  @Post('restore/history')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  async history(@Body() body: unknown): Promise<object> {
    await answered(this.parts.importer.history(checked(restoreBodies.history, body)));
    return {};
  }

  @Post('restore/logs')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  logs(@Body() body: unknown): Promise<Imported> {
    return answered(this.parts.importer.logs(checked(restoreBodies.logs, body).items));
  }

  @Post('restore/events')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  events(@Body() body: unknown): Promise<Imported> {
    return answered(this.parts.importer.events(checked(restoreBodies.events, body).items));
  }

  @Post('restore/positions')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  async positions(@Body() body: unknown): Promise<object> {
    const { logs, events } = checked(restoreBodies.positions, body);
    await answered(this.parts.offsets.advance(LOGS_TOPIC.name, logs));
    await answered(this.parts.offsets.advance(EVENTS_TOPIC.name, events));
    this.parts.resubscribe();
    return {};
  }
}

/** Entries of a body, or of one of its lists. The schema would copy each of them, and describe each fault. */
const ENTRIES_MAX = 20_000;

const isWide = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (Array.isArray(value) ? value : Object.keys(value)).length > ENTRIES_MAX;

function checked<T>(schema: z.ZodType<T>, body: unknown): T {
  if (isWide(body) || (typeof body === 'object' && Object.values(body ?? {}).some(isWide)))
    throw new AppError('BAD_REQUEST', `body: has a list of more than ${ENTRIES_MAX} entries`, { statusCode: 400 });
  const parsed = schema.safeParse(body);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new AppError('BAD_REQUEST', `${issue?.path.join('.') || 'body'}: ${issue?.message}`, { statusCode: 400 });
}
