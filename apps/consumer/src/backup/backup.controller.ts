/**
 * The consumer's side of `muster backup` and `muster restore`.
 *
 * A backup takes the positions first, and then pages through `/events` and `/logs`. It thus has every record before the
 * positions, without a long transaction. It may have later ones too, which are recognised by their ids.
 */
import { type BackupHead, EVENTS_TOPIC, type Imported, LOGS_TOPIC, type RestoreTarget } from '@muster/contracts';
import { MessageBusStrategy } from '@muster/messaging';
import { Allow, ApiJsonBody, ApiRefusals, AppError } from '@muster/service-host';
import { Body, Controller, Get, HttpCode, Inject, Post, UseGuards } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { Database } from '../database/database.js';
import { saveHistory } from '../history/history-backup.js';
import { answered } from '../query/answers.js';
import { Shards } from '../sharding/shards.js';
import { Importer } from '../sink/importer.js';
import { StoredOffsets } from '../sink/stored-offsets.js';
import { GroupDatabaseGuard } from '../group/group-database.guard.js';
import { backupHeadSchema, importedSchema, restoreBodies, restoreTargetSchema } from './schemas.js';

/** The largest piece of a backup in one request. Bytes. */
const PIECE_BYTES_MAX = 16 * 1024 * 1024;

@Controller()
@ApiRefusals({ 503: 'The database is unavailable.' })
export class BackupController {
  constructor(
    private readonly database: Database,
    private readonly offsets: StoredOffsets,
    private readonly importer: Importer,
    private readonly strategy: MessageBusStrategy,
    @Inject(Shards) private readonly shards: Shards | null,
  ) {}

  @Get('backup')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({ operationId: 'beginBackup', summary: 'What a backup holds beside records and events.' })
  @ApiOkResponse({ description: 'positions and history', standardSchema: backupHeadSchema })
  async head(): Promise<BackupHead> {
    const { database, offsets, shards } = this;
    const logs = await answered(shards?.backupOffsets() ?? offsets.read(LOGS_TOPIC.name));
    const events = await answered(offsets.read(EVENTS_TOPIC.name));
    return { positions: { logs, events }, history: await answered(saveHistory(database)) };
  }

  /** Answers only if the database does, so that a restore can check all its targets before it begins. */
  @Get('restore')
  @Allow('operator')
  @ApiOperation({ operationId: 'getRestoreTarget', summary: 'The database that a restore would write to.' })
  @ApiOkResponse({ description: 'its name, and those of all databases', standardSchema: restoreTargetSchema })
  async target(): Promise<RestoreTarget> {
    const { offsets, shards } = this;
    await answered(offsets.read(LOGS_TOPIC.name));
    if (shards === null) return { database: null, databases: [] };
    const { database, databases } = await answered(shards.holdings.read());
    return { database, databases };
  }

  @Post('restore/history')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({ operationId: 'restoreHistory', summary: 'Merges the history that does not follow from events.' })
  @ApiJsonBody(restoreBodies.history)
  @ApiOkResponse({ description: 'done', standardSchema: z.object({}) })
  async history(@Body() body: unknown): Promise<object> {
    await answered(this.importer.history(checked(restoreBodies.history, body)));
    return {};
  }

  @Post('restore/logs')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({ operationId: 'restoreLogs', summary: 'Stores the log records that are not there yet.' })
  @ApiJsonBody(restoreBodies.logs)
  @ApiOkResponse({ description: 'done', standardSchema: importedSchema })
  logs(@Body() body: unknown): Promise<Imported> {
    return answered(this.importer.logs(checked(restoreBodies.logs, body).items));
  }

  @Post('restore/events')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({ operationId: 'restoreEvents', summary: 'Stores the events that are not there yet.' })
  @ApiJsonBody(restoreBodies.events)
  @ApiOkResponse({ description: 'done', standardSchema: importedSchema })
  events(@Body() body: unknown): Promise<Imported> {
    return answered(this.importer.events(checked(restoreBodies.events, body).items));
  }

  @Post('restore/positions')
  @Allow('operator', PIECE_BYTES_MAX)
  @HttpCode(200)
  @ApiOperation({ operationId: 'restorePositions', summary: 'Advances the positions on the bus.' })
  @ApiJsonBody(restoreBodies.positions)
  @ApiOkResponse({ description: 'done', standardSchema: z.object({}) })
  async positions(@Body() body: unknown): Promise<object> {
    const { logs, events } = checked(restoreBodies.positions, body);
    await answered(this.offsets.advance(LOGS_TOPIC.name, logs));
    await answered(this.offsets.advance(EVENTS_TOPIC.name, events));
    // The subscription continues at the stored positions.
    this.strategy.restart();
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
