/** Opens the database inside this process, through the same driver as a server. */
import { resolve } from 'node:path';
import { DataSource } from 'typeorm';
import type { PostgresDataSourceOptions } from 'typeorm/driver/postgres/PostgresDataSourceOptions.js';
import { migrate, SHARED_OPTIONS } from '../data-source.js';
import { OpenDatabase } from '../open-database.js';
import { REQUIRED_SETTINGS, setAll } from '../session.js';
import { refuseWithoutReserve } from './disk-reserve.js';
import { EngineSocket } from './engine-socket.js';
import { type Engine, type EngineOptions, openEngine } from './open-engine.js';
import { PreparingClient } from './preparing-client.js';

export interface EmbeddedSettings extends EngineOptions {
  /** `pglite://<folder>` */
  readonly url: string;
  readonly statementTimeoutMs: number;
  readonly whenMade?: string;
}

export async function openEmbedded({
  url,
  statementTimeoutMs,
  whenMade,
  ...options
}: EmbeddedSettings): Promise<OpenDatabase> {
  const folder = resolve(url.slice('pglite://'.length));
  const engine = await openEngine(folder, options);
  // One connection: a query that waits for the one in use fails in bounded time instead of waiting for ever. The
  // wait outlasts a search that runs into its timeout.
  const extra = {
    Client: PreparingClient,
    max: 1,
    idleTimeoutMillis: 0,
    connectionTimeoutMillis: 2 * statementTimeoutMs,
    stream: () => new EngineSocket(engine.pglite),
  };
  let dataSource: EmbeddedDataSource;
  try {
    dataSource = new EmbeddedDataSource(
      { ...SHARED_OPTIONS, username: 'postgres', database: 'postgres', extra },
      engine,
    );
    await dataSource.initialize();
  } catch (error) {
    await engine.close();
    throw error;
  }
  try {
    await dataSource.query(setAll('session', REQUIRED_SETTINGS));
    const layout = await migrate(dataSource, { whenMade });
    return new OpenDatabase(dataSource, {
      isPooled: false,
      localSettings: '',
      checkRoom: () => refuseWithoutReserve(folder),
      isEmbedded: true,
      layout,
    });
  } catch (error) {
    await dataSource.destroy();
    throw error;
  }
}

/** Closes the engine with the pool. An open engine would keep the process alive and the folder locked. */
class EmbeddedDataSource extends DataSource {
  constructor(
    options: PostgresDataSourceOptions,
    readonly engine: Engine,
  ) {
    super(options);
  }

  override async destroy(): Promise<void> {
    try {
      await super.destroy();
    } finally {
      await this.engine.close();
    }
  }
}
