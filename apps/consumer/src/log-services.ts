/** Wires what builds on the stored log records: queries over one or several databases, live tail, backup and restore. */
import { LOGS_TOPIC } from '@muster/contracts';
import { serviceBus } from '@muster/messaging';
import type { Provider, Type } from '@nestjs/common';
import { Importer } from './backup/importer.js';
import { Database } from './database/database.js';
import { BACKUP_PARTS, BackupController, type BackupParts } from './http/backup.controller.js';
import { LogsController } from './http/logs.controller.js';
import { PartsController } from './http/parts.controller.js';
import { LogReader } from './query/log-reader.js';
import { Holdings } from './sharding/holdings.js';
import { Shards, type ShardsParts } from './sharding/shards.js';
import type { PositionStore } from './sink/position-store.js';
import type { SinkTable } from './sink/sink-table.js';
import { StoredOffsets } from './sink/stored-offsets.js';
import { TAIL_PARTS, TailController, type TailParts } from './tail/tail.controller.js';

export interface LogServicesParts extends Pick<ShardsParts, 'config' | 'host' | 'bus' | 'strategy'> {
  readonly database: Database;
  readonly positions: PositionStore;
  readonly table: SinkTable;
}

export interface LogServices {
  readonly controllers: Type[];
  readonly providers: Provider[];
  /** The given table, restricted to the parts of this database. */
  readonly table: SinkTable;
  readonly assign: PositionStore['assign'];
}

export function logServices(parts: LogServicesParts): LogServices {
  const { config, host, strategy, database, positions } = parts;
  const { logger, metrics: registry } = host;
  const { name, names = [], statementTimeoutMs: statementMsMax } = config.database;
  const holdings = name === undefined ? null : new Holdings(database, positions, name, names.toSorted());
  const table = holdings?.filtered(parts.table) ?? parts.table;
  const reader = new LogReader(database);
  const offsets = new StoredOffsets(database, positions);
  const importer = new Importer({ database, logTable: table, statementMsMax, logger });
  const shards = holdings === null ? null : new Shards({ ...parts, holdings, reader, offsets, importer });
  const backup: BackupParts = { database, offsets, importer, shards, resubscribe: () => strategy.restart() };
  const tail: TailParts = {
    connect: () => serviceBus({ config, host: { nodeId: `${host.nodeId}-tail`, logger } }),
    groupPrefix: `${config.consumer.group}.tail`,
    tailsMax: config.consumer.tailsMax,
    start: () => shards?.settledOffsets() ?? offsets.read(LOGS_TOPIC.name),
    registry,
    logger,
  };
  return {
    controllers: [LogsController, TailController, BackupController, ...(shards === null ? [] : [PartsController])],
    providers: [
      { provide: Database, useValue: database },
      { provide: LogReader, useValue: reader },
      { provide: Shards, useValue: shards },
      { provide: BACKUP_PARTS, useValue: backup },
      { provide: TAIL_PARTS, useValue: tail },
    ],
    table,
    assign: async (assigned) => {
      // The first reading checks the name. The second learns of all parts that were gained before the new epoch.
      await holdings?.read();
      const start = await positions.assign(assigned);
      await holdings?.read();
      return start;
    },
  };
}
